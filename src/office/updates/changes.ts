// Builds the changes that an administrator signs for updates. The page and the commands share it.

import type { Change } from "#base/change";
import type { PiUpdateDocument, UpdatesDocument } from "./schemas.ts";

/**
 * Starts a rollout. Starting the same version again lets the Pis that went back try once more.
 * `round` tells this start from earlier ones: 1 to 32 random letters, digits, "-" or "_".
 */
export function updateChange(version: string, round: string): Change {
  return { key: "update", value: { version, round } };
}

/** Resumes a stopped rollout without the Pis that stopped it. Empty if none did. */
export function resumeChanges({ pis }: Pick<UpdatesDocument, "pis">): Change[] {
  return pis.flatMap(({ id, stops }) => (stops ? { key: `update-skip/${id}`, value: stops } : []));
}

/** The rollout's version. Other Pis may have stopped at one that this Pi does not take yet. */
export function rolloutVersion({ state, version, pis }: UpdatesDocument): string | null {
  const failed = pis.flatMap(({ stops }) => stops?.version ?? []);
  if (state !== "stopped" || failed.some((one) => one === version)) return version;
  return failed[0] ?? version;
}

/** Cancels the rollout of a version. Pis that have it keep it, and running trials go on. */
export function cancelChanges(updates: UpdatesDocument, version: string): Change[] {
  const isSigned = updates.started_by !== null && updates.version === version;
  return [{ key: "update-cancel", value: { version } }, ...(isSigned ? [{ key: "update" }] : [])];
}

/** Restarts a Pi's machine once. Undefined if the Pi has no updater, which would do that. */
export function restartChange({ id, boot }: Pick<PiUpdateDocument, "id" | "boot">) {
  return boot === null ? undefined : ({ key: `restart/${id}`, value: { boot } } satisfies Change);
}

/** Sets whether the office takes releases by itself. */
export function automaticChange(wish: "on" | "off"): Change {
  return { key: "setting/updates.automatic", value: { value: wish === "on" } };
}
