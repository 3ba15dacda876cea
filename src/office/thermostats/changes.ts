// Builds the changes of thermostats.

import type { Change } from "#base/change";
import type { WrittenHours } from "#base/time/week";
import type { Preset, ThermostatMode } from "#config/shared/thermostat-modes";
import type { ThermostatDocument } from "./schemas.ts";

export function modeChange(room: string, mode: ThermostatMode): Change {
  return { key: `thermostat/${room}/mode`, value: mode };
}

/** Sets the usual temperature in °C. It replaces a person's target for `today` until midnight. */
export function usualChanges(room: string, degC: number, today: number | null = null): Change[] {
  const usual = { key: `thermostat/${room}/usual`, value: degC };
  return today === null ? [usual] : [usual, presetChange(room, "usual", today)];
}

/** Sets the usual temperature for cooling, in °C. */
export function usualCoolingChange(room: string, degC: number): Change {
  return { key: `thermostat/${room}/usual_cooling`, value: degC };
}

/** Like `usualChanges`, for the usual temperature that a thermostat shows in its mode. */
export function shownUsualChanges(
  { room, mode, modes }: ThermostatDocument,
  degC: number,
  today: number | null,
): Change[] {
  if (mode === "cool" || !modes.includes("heat")) {
    const ended = today === null ? [] : [presetChange(room, "usual", today)];
    return [usualCoolingChange(room, degC), ...ended];
  }

  return usualChanges(room, degC, today);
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
