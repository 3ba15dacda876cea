// Builds the changes that resume and cancel updates, and restart Pis.

import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { ONLY } from "#mesh/tables/keys";
import { restartTable } from "../nodes/restarts.ts";
import type { PiUpdateDocument, UpdatesDocument } from "./schemas.ts";
import { cancelTable, skipTable, updateTable } from "./tables.ts";

/** Returns the changes that resume a rollout by skipping the Pis that stopped it, if any did. */
export function resumeChanges({ nodes: pis }: Pick<UpdatesDocument, "nodes">): Change[] {
  // `stops` is the rollout that a Pi has caused to stop, or null.
  return pis.flatMap(({ id, stops }) => (stops ? skipTable.change(id as NodeId, stops) : []));
}

/**
 * Returns the changes that cancel the rollout of a version. Pis that already have the version keep
 * it, and health checks that are in progress continue.
 */
export function cancelChanges(updates: UpdatesDocument, version: string): Change[] {
  const wasStartedByAdministrator = updates.started_by !== null && updates.version === version;
  const changes = [cancelTable.change(ONLY, { version })];
  // A change without a value deletes the administrator's choice of version.
  if (wasStartedByAdministrator) changes.push(updateTable.change(ONLY));
  return changes;
}

/**
 * Returns a change that reboots a Pi, or undefined if the Pi has no updater to do that, in which
 * case `boot` is null. `boot` identifies the Pi's current run, so the request no longer applies
 * once the Pi has restarted.
 */
export function restartChange({ id, boot }: Pick<PiUpdateDocument, "id" | "boot">) {
  return boot === null ? undefined : restartTable.change(id as NodeId, { boot });
}
