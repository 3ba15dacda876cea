// Builds the changes of thermostats.

import type { Change } from "#base/change";
import type { Preset } from "#config/shared/thermostat-modes";
import { targetTable } from "../rooms/tables.ts";
import { thermostatTable } from "../rooms/targets/tables.ts";
import type { ThermostatDocument } from "./schemas.ts";

/** Sets the comfort temperature in °C. It replaces a person's target for `today` until midnight. */
export function comfortChanges(room: string, degC: number, today: number | null = null): Change[] {
  const comfort = thermostatTable.change({ room, field: "comfort" }, degC);
  return today === null ? [comfort] : [comfort, presetChange(room, "comfort", today)];
}

/** Like `comfortChanges`, for the comfort temperature that a thermostat shows in its mode. */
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
 * Chooses the comfort or the eco temperature until midnight. Without a preset, the schedule counts
 * again. `before` is the target that undoing this change restores.
 */
export function presetChange(
  room: string,
  preset: Preset | undefined,
  before: number | null,
): Change {
  return targetTable.change({ room, kind: "temperature" }, { value: null, before, preset });
}
