// The table of thermostat settings. It is part of the `rooms` feature, because a thermostat's
// comfort temperature serves as its room's target.

import * as v from "valibot";
import type { WrittenHours } from "#base/time/week";
import { roomTemperature, standbyOffset } from "#config/office-schema";
import { THERMOSTAT_MODES, type ThermostatMode } from "#config/shared/thermostat-modes";
import { writtenHours } from "#config/week-schema";
import { keyOfParts, nameKey, wordKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";

const SCHEMAS = {
  mode: v.picklist(THERMOSTAT_MODES, `Use one of these modes: ${THERMOSTAT_MODES.join(", ")}.`),
  comfort: roomTemperature,
  comfort_cooling: roomTemperature,
  standby_offset: standbyOffset,
  hours: writtenHours,
};
export type Field = keyof typeof SCHEMAS;
export const THERMOSTAT_FIELDS = Object.keys(SCHEMAS) as readonly Field[];
export type ThermostatValue = ThermostatMode | number | WrittenHours;
type FieldKey = { readonly room: string; readonly field: Field };

/**
 * The permanent settings of a room's thermostat: its mode, its working hours, and its comfort
 * temperatures and standby offset in °C. Each has its own row, such as `thermostat/lab/mode`. A
 * target for today is stored in `targetTable` instead.
 */
export const thermostatTable = lwwMap<FieldKey, ThermostatValue>({
  name: "thermostat",
  key: keyOfParts<FieldKey>({
    room: nameKey,
    field: wordKey(THERMOSTAT_FIELDS),
  }),
  schema: ({ field }) => SCHEMAS[field],
  log: "with value",
  // If two people edit the hours of different days at the same time, both edits are kept.
  hasFields: ({ field }) => field === "hours",
  example: { key: { room: "lab", field: "mode" }, value: "heat" },
  // A change updates these lists on open dashboards.
  lists: ["thermostats", "rooms"],
});
