// A valve measures the temperature next to its radiator, and an air conditioner at its air intake.
// We add a "shift" to their setpoints, so that they follow the room's thermometer instead.

import { MINUTE_MS, type Millis } from "#base/time/time";
import type { ClimateJob } from "#firmware-bridge/actuators/driver";

/** In °C. */
const SHIFT_MAX = 6;
/** For an air conditioner that reports no temperature. Each warm morning would add to it. */
const BLIND_SHIFT_MAX = 2;
const STEP = 0.5;
/** Many valves open only this far below their setpoint, in °C. */
const SLACK = 1;
/** Each change costs battery, and a radiator needs this long to follow it. */
const HOLD_MS = 30 * MINUTE_MS;
/** An air conditioner beeps at each change. This allows 16 in a day. */
const UNIT_HOLD_MS = 90 * MINUTE_MS;

/** A room with a radiator valve. Temperatures are in °C. Undefined: there is no fresh value. */
export interface ValveRoom {
  /** Undefined: the thermostat does not ask the valve to keep a temperature. */
  readonly target: number | undefined;
  readonly temperature: number | undefined;
  /** Undefined: the valve has not reported. */
  readonly valve:
    | { readonly temperature: number | undefined; readonly isHeating: boolean | undefined }
    | undefined;
}

export interface Shift {
  /** From -6 to 6, in steps of 0.5. */
  readonly degC: number;
  readonly changedMs: Millis;
  /** When an air conditioner's room last had a fresh temperature. */
  readonly measuredMs: Millis;
}

export const NO_SHIFT: Shift = { degC: 0, changedMs: -Infinity, measuredMs: -Infinity };

/** Returns a valve's shift after a check. Without the room's temperature, it ends immediately. */
export function adjustValveShift(shift: Shift, room: ValveRoom, nowMs: Millis): Shift {
  const { target, temperature, valve } = room;
  if (temperature === undefined) return changeShift(shift, 0, nowMs);
  if (target === undefined || valve === undefined) return shift;
  if (nowMs - shift.changedMs <= HOLD_MS) return shift;

  const missing = target - temperature;
  if (valve.temperature !== undefined) {
    return changeShift(shift, valve.temperature - temperature + within(missing, 0, SLACK), nowMs);
  }

  // A closed valve can't cool the room. Lowering it further would only delay the next morning.
  const lowest = valve.isHeating ? -SHIFT_MAX : Math.min(shift.degC, 0);
  return changeShift(shift, Math.max(shift.degC + within(missing, -SLACK, SLACK), lowest), nowMs);
}

/** Returns a unit's shift after a check. It outlasts a short silence of the room's thermometer. */
export function adjustUnitShift(
  before: Shift,
  room: ValveRoom,
  job: ClimateJob,
  nowMs: Millis,
): Shift {
  const { target, temperature, valve } = room;
  const shift = temperature === undefined ? before : { ...before, measuredMs: nowMs };
  if (nowMs - shift.changedMs <= UNIT_HOLD_MS) return shift;
  if (nowMs - shift.measuredMs > UNIT_HOLD_MS) return changeShift(shift, 0, nowMs);
  if (target === undefined || temperature === undefined || valve === undefined) return shift;

  const missing = within(target - temperature, -SLACK, SLACK);
  if (valve.temperature === undefined) {
    const wanted = within(shift.degC + missing, -BLIND_SHIFT_MAX, BLIND_SHIFT_MAX);
    return changeShift(shift, wanted, nowMs);
  }

  const push = job === "cooling" ? Math.min(missing, 0) : Math.max(missing, 0);
  return changeShift(shift, valve.temperature - temperature + push / 2, nowMs);
}

/** Moves the shift to `wanted` °C, within its limits. A change of less than one step is ignored. */
export function changeShift(shift: Shift, wanted: number, nowMs: Millis): Shift {
  const degC = within(wanted, -SHIFT_MAX, SHIFT_MAX);
  if (Math.abs(degC - shift.degC) < STEP) return shift;
  return { ...shift, degC: Math.round(degC / STEP) * STEP, changedMs: nowMs };
}

function within(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
