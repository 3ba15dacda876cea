// Checks a store without starting a node on it, for example before a backup is restored.

import { connect, Damage, NewerSchema } from "./connection.ts";

/**
 * Returns why a node couldn't use the store at `path`, or undefined if it could. As a side effect,
 * the write-ahead log is merged into the database file.
 */
export function unusable(path: string): string | undefined {
  try {
    // Opening the file as an existing ("old") database runs all checks.
    connect(path, "old").db.close();
    return undefined;
  } catch (error) {
    if (error instanceof NewerSchema)
      return "The database was written by a newer version. Update Watercooler first.";
    if (error instanceof Damage) return `The database is damaged (${error.message}).`;
    return `The database can't be opened (${(error as Error).message}).`;
  }
}
