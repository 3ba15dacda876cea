import type { UpdatesDocument } from "../schemas.ts";

/** The rollout's version. Other Pis may have stopped at one that this Pi does not take yet. */
export function rolloutVersion({ state, version, pis }: UpdatesDocument): string | null {
  const failed = pis.flatMap(({ stops }) => stops?.version ?? []);
  if (state !== "stopped" || failed.some((one) => one === version)) return version;
  return failed[0] ?? version;
}
