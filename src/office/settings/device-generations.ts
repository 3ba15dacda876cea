// Tells apart the devices that have had the same ID, one after another. The first is generation 0.
//
// Deleting a device also deletes its rules and manual overrides, but only those that this Pi knows.
// Suppose that someone deletes `heater` and adds a new `heater` during a network partition. A rule
// for the old device can still arrive from the other side, and must not switch the new one. Each
// rule and override therefore names the generation that it is meant for.

import * as v from "valibot";
import { ACTUATOR_KINDS } from "#base/readings/actuator";
import { mappingOf } from "#base/settings/values";
import type { Replica } from "#mesh/protocol/replica/replica";
import { nameKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";

export const generationSchema = v.pipe(v.number(), v.integer(), v.minValue(1));

/** How often each device ID has been used again. The first device with an ID has no row. */
export const generationTable = lwwMap({
  name: "device-generation",
  key: nameKey,
  schema: generationSchema,
  log: "never",
  example: { key: "heater", value: 1 },
});

/** Whether something that names this generation is meant for an earlier device with this ID. */
export function isForFormerDevice(replica: Replica, id: string, generation = 0): boolean {
  return generation < (generationTable.get(replica, id) ?? 0);
}

/** Returns the ID of the device that a rule switches, unless the rule is for a kind of device. */
export function switchedDevice(rule: unknown): string | undefined {
  const id = mappingOf(rule).switch;
  return typeof id === "string" && !ACTUATOR_KINDS.some((kind) => kind === id) ? id : undefined;
}
