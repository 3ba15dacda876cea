// Tells apart the devices that have had the same ID, one after another. The first is generation 0.
//
// Suppose that someone removes `fan`, and later adds another device as `fan`. The old device's rules
// are still there, and after a network partition its manual override can be too. They must not
// switch the new device, so each names the generation that it is meant for.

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
