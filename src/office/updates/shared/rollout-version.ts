// Works out which version is meant when a rollout is shown or cancelled.

import type { UpdatesDocument } from "../schemas.ts";

/**
 * Returns the rollout's version, or null if there is none. A stopped rollout may be for a version
 * that other Pis have failed with, but that this Pi doesn't plan to install yet.
 */
export function rolloutVersion({ state, version, nodes: pis }: UpdatesDocument): string | null {
  const failed = pis.flatMap(({ stops }) => stops?.version ?? []);
  if (state !== "stopped" || failed.some((failedVersion) => failedVersion === version))
    return version;
  return failed[0] ?? version;
}
