// Builds the changes that set a thermostat's comfort temperature or preset.

import type { Change } from "#base/change";
import type { Preset } from "#config/shared/thermostat-modes";
import { targetTable } from "../rooms/tables.ts";
import { thermostatTable } from "../rooms/targets/tables.ts";
import type { ThermostatDocument } from "./schemas.ts";

/**
 * Returns the changes that set the comfort temperature, in °C. `today` is the target that someone
 * has set for today, if any. It would hide the new comfort temperature, so it is replaced with the
 * comfort preset until midnight.
 */
export function comfortChanges(room: string, degC: number, today: number | null = null): Change[] {
  const comfort = thermostatTable.change({ room, field: "comfort" }, degC);
  return today === null ? [comfort] : [comfort, presetChange(room, "comfort", today)];
}

/**
 * Works like `comfortChanges`, but sets the comfort temperature that the thermostat is showing. In
 * "cool" mode, or in a room that can't heat, that is the separate one for cooling.
 */
export function shownComfortChanges(
  { room, mode, modes }: ThermostatDocument,
  degC: number,
  today: number | null,
): Change[] {
  if (mode === "cool" || !modes.includes("heat")) {
    const presetChanges = today === null ? [] : [presetChange(room, "comfort", today)];
    return [thermostatTable.change({ room, field: "comfort_cooling" }, degC), ...presetChanges];
  }

  return comfortChanges(room, degC, today);
}

/**
 * Returns a change that selects the comfort or eco temperature until midnight. Without a preset,
 * the room returns to its schedule. `before` is the target that undoing this change restores.
 */
export function presetChange(
  room: string,
  preset: Preset | undefined,
  before: number | null,
): Change {
  return targetTable.change({ room, kind: "temperature" }, { value: null, before, preset });
}
