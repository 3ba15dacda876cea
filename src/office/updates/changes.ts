// Builds the changes that resume and cancel updates, and restart Pis.

import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { ONLY } from "#mesh/tables/keys";
import { restartTable } from "../nodes/restarts.ts";
import type { PiUpdateDocument, UpdatesDocument } from "./schemas.ts";
import { cancelTable, skipTable, updateTable } from "./tables.ts";

/** Resumes a stopped rollout without the Pis that stopped it. Empty if none did. */
export function resumeChanges({ pis }: Pick<UpdatesDocument, "pis">): Change[] {
  return pis.flatMap(({ id, stops }) => (stops ? skipTable.change(id as NodeId, stops) : []));
}

/** Cancels the rollout of a version. Pis that have it keep it, and running health checks go on. */
export function cancelChanges(updates: UpdatesDocument, version: string): Change[] {
  const isChosen = updates.started_by !== null && updates.version === version;
  return [cancelTable.change(ONLY, { version }), ...(isChosen ? [updateTable.change(ONLY)] : [])];
}

/** Restarts a Pi's machine once. Undefined if the Pi has no updater, which would do that. */
export function restartChange({ id, boot }: Pick<PiUpdateDocument, "id" | "boot">) {
  return boot === null ? undefined : restartTable.change(id as NodeId, { boot });
}
