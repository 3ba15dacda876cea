// Builds the changes of thermostats that people sign. The page, the commands and the demo share it.

import type { Change } from "../../base/change.ts";
import type { Preset, ThermostatMode } from "../../base/readings/thermostat.ts";
import type { WrittenHours } from "../../base/time/week.ts";

export function modeChange(room: string, mode: ThermostatMode): Change {
  return { key: `thermostat/${room}/mode`, value: mode };
}

/** Sets the usual temperature in °C. It replaces a person's target for `today` until midnight. */
export function usualChanges(room: string, degC: number, today: number | null = null): Change[] {
  const usual = { key: `thermostat/${room}/usual`, value: degC };
  return today === null ? [usual] : [usual, presetChange(room, "usual", today)];
}

/** Gives a room its own working hours. Without them, it has those of the office again. */
export function hoursChange(room: string, hours: WrittenHours | undefined): Change {
  return { key: `thermostat/${room}/hours`, value: hours };
}

/**
 * Chooses the usual or the saving temperature until midnight. Without a preset, the schedule counts
 * again. `before` is the target that undoing this change restores.
 */
export function presetChange(
  room: string,
  preset: Preset | undefined,
  before: number | null,
): Change {
  return { key: `target/${room}/temperature`, value: { value: null, before, preset } };
}
