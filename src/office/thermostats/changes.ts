// Builds the changes that set a thermostat's comfort temperature or preset.

import type { Change } from "#base/change";
import type { Preset } from "#config/shared/thermostat-modes";
import { targetTable } from "../rooms/tables.ts";
import { thermostatTable } from "../rooms/targets/tables.ts";
import type { ThermostatDocument } from "./schemas.ts";

/**
 * Returns the changes that set the comfort temperature, in °C. `today` is the target that someone
 * has set for today, if any. It is replaced with the comfort preset until midnight.
 */
export function comfortChanges(room: string, degC: number, today: number | null = null): Change[] {
  const comfort = thermostatTable.change({ room, field: "comfort" }, degC);
  return today === null ? [comfort] : [comfort, presetChange(room, "comfort", today)];
}

/**
 * Works like `comfortChanges`, but sets the temperature for cooling if the thermostat shows that.
 */
export function shownComfortChanges(
  { room, mode, modes }: ThermostatDocument,
  degC: number,
  today: number | null,
): Change[] {
  if (mode === "cool" || !modes.includes("heat")) {
    const ended = today === null ? [] : [presetChange(room, "comfort", today)];
    return [thermostatTable.change({ room, field: "comfort_cooling" }, degC), ...ended];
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
