// Keeps the manual overrides (`switchTable`) and rules (in `settingsTable`) of a deleted actuator
// from switching another device that later gets the same ID.
//
// The known ones are deleted with the device. Others can still arrive later from another Pi, so
// each also names its device's "generation", a counter that grows whenever the ID is reused.

import type { Change } from "#base/change";
import { mappingOf } from "#base/settings/values";
import type { Replica } from "#mesh/protocol/replica/replica";
import { endedDevices } from "../devices/changes.ts";
import { isDeletedDevice } from "../devices/devices.ts";
import { deviceTable } from "../devices/tables.ts";
import { settingRemoval } from "../settings/changes.ts";
import { generationTable, switchedDevice } from "../settings/device-generations.ts";
import { settingsTable } from "../settings/tables.ts";
import { switchTable } from "./tables.ts";

/**
 * Returns the changes that delete the manual overrides and rules of the devices that `changes`
 * remove, so that they can't switch another device later. A rule that also raises an alert keeps
 * raising it. If `changes` reuse the ID of a deleted device, that ID gets a new generation.
 */
export function releaseDevices(changes: readonly Change[], replica: Replica): Change[] {
  // These are the IDs of removed devices, and also the IDs of deleted devices that are being
  // reused.
  const ended = endedDevices(changes, replica);
  if (ended.length === 0) return [];

  // A change without a value deletes the row.
  const overrides = switchTable
    .rows(replica)
    .filter(({ key }) => ended.includes(key.actuator))
    .map(({ key }) => switchTable.change(key));

  const rules = settingsTable.rows(replica).flatMap(({ key, value }) => {
    const id = switchedDevice(value.value);
    if (id === undefined || !ended.includes(id)) return [];

    // Remove the rule's `switch` action. If it has no alert text (`say`), remove the whole rule.
    const { switch: _, ...alerting } = mappingOf(value.value);
    if (alerting.say === undefined) return settingRemoval(key);
    return settingsTable.change(key, { value: alerting });
  });

  const generations = [...findNewGenerations(changes, replica)].map(([id, generation]) =>
    generationTable.change(id, generation),
  );
  return [...overrides, ...rules, ...generations];
}

/**
 * Records in each manual override and rule which generation of its device it is meant for. Nothing
 * is recorded for an ID that has never been reused.
 */
export function addGenerations(changes: readonly Change[], replica: Replica): Change[] {
  const renewed = findNewGenerations(changes, replica);

  return changes.map((change) => {
    const row = mappingOf(change.value);
    const id = settingsTable.has(change.key)
      ? switchedDevice(row.value)
      : switchTable.keyOf(change.key)?.actuator;
    if (id === undefined || change.value === undefined) return change;

    const generation = renewed.get(id) ?? generationTable.get(replica, id);
    return generation === undefined ? change : { ...change, value: { ...row, generation } };
  });
}

/** Returns the generations of the devices that `changes` add under the IDs of deleted ones. */
function findNewGenerations(changes: readonly Change[], replica: Replica): Map<string, number> {
  const reused = changes
    .filter(({ value }) => value !== undefined)
    .flatMap(({ key }) => deviceTable.keyOf(key) ?? [])
    .filter((id) => isDeletedDevice(replica, id));
  return new Map(reused.map((id) => [id, (generationTable.get(replica, id) ?? 0) + 1]));
}
