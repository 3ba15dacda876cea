import { connect, Damage, NewerSchema } from "./connection.ts";

/** Why a node can't use the store at `path`, if so. Merges its log into the file. */
export function unusable(path: string): string | undefined {
  try {
    connect(path, "old").db.close();
    return undefined;
  } catch (error) {
    if (error instanceof NewerSchema)
      return "it was written by a newer watercooler: upgrade this one first";
    if (error instanceof Damage) return `its store is damaged (${error.message})`;
    return `its store can't be opened (${(error as Error).message})`;
  }
}
