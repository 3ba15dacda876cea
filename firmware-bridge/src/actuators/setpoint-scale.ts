// Converts between our setpoints (target temperatures) in °C and those that a valve or air
// conditioner accepts.

import { convertUnit } from "#base/readings/convert-unit";
import { rounded } from "../sensors/filters/filter-stages.ts";

/** A setpoint's unit, "C" or "F", and its range and step in that unit. */
export interface SetpointScale {
  readonly unit?: string;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  readonly step?: number | undefined;
}

/** The range of plausible setpoints, in °C. */
const PLAUSIBLE_SETPOINT = { min: 1, max: 50 };
/** The range of a device that doesn't state its own, in °C. */
const DEFAULT_RANGE = { min: 7, max: 35 };

/**
 * Returns the closest setpoint that a device accepts, in the device's own unit. The default range
 * and step are the same as in Home Assistant.
 */
export function allowedSetpoint({ unit, min, max, step }: SetpointScale, degC: number): number {
  const inUnit = (value: number) => (unit === "F" ? value * 1.8 + 32 : value);
  const stepped = Math.round(inUnit(degC) / (step || 1)) * (step || 1);
  const clamped = Math.min(
    Math.max(stepped, min ?? inUnit(DEFAULT_RANGE.min)),
    max ?? inUnit(DEFAULT_RANGE.max),
  );
  return rounded(clamped, 2);
}

/** Converts a value from the device's unit to °C. Returns NaN if the unit is unknown. */
export function toCelsius({ unit = "C" }: SetpointScale, value: number): number {
  return convertUnit("temperature", value, unit) ?? Number.NaN;
}

/** Returns the closest setpoint that a device accepts, in °C. */
export function nearestSetpoint(scale: SetpointScale, degC: number): number {
  return rounded(toCelsius(scale, allowedSetpoint(scale, degC)), 2);
}

/**
 * Rounds a reported setpoint so that it can be compared with the result of `nearestSetpoint`.
 * Returns undefined if the value is missing or implausible.
 */
export function reportedSetpoint(degC = 0): number | undefined {
  return degC >= PLAUSIBLE_SETPOINT.min && degC <= PLAUSIBLE_SETPOINT.max
    ? rounded(degC, 2)
    : undefined;
}
