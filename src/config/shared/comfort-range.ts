// The limits of the comfort range. The office has all of them, and a room can override each one.

import { propertiesOf } from "#base/readings/kind";

/** The kind of reading that each limit is for. A limit has the unit of its kind, such as °C. */
export const COMFORT_KINDS = {
  temperature_low: "temperature",
  temperature_high: "temperature",
  humidity_low: "humidity",
  humidity_high: "humidity",
  co2_high: "co2",
} as const;

export type ComfortField = keyof typeof COMFORT_KINDS;
export const COMFORT_FIELDS = Object.keys(COMFORT_KINDS) as readonly ComfortField[];

export type ComfortSettings = Readonly<Record<ComfortField, number>>;

/** Builds an object that has one value for each limit. */
export function mapComfortFields<T>(build: (field: ComfortField) => T): Record<ComfortField, T> {
  const entries = COMFORT_FIELDS.map((field) => [field, build(field)]);
  return Object.fromEntries(entries);
}

export const DEFAULT_COMFORT: ComfortSettings = mapComfortFields((field) => {
  const side = field.endsWith("_low") ? "low" : "high";
  return Number(propertiesOf(COMFORT_KINDS[field]).comfort?.[side]);
});

/** A working thermostat keeps its room this close to the setpoint. */
const SWING_DEGC = 1;

/** Returns the comfortable temperatures in °C, widened to include a thermostat's `setpoints`. */
export function findComfortableTemperatures(range: ComfortSettings, setpoints: readonly number[]) {
  const limits = [range.temperature_low, range.temperature_high];
  for (const degC of setpoints) {
    limits.push(+(degC - SWING_DEGC).toFixed(2), +(degC + SWING_DEGC).toFixed(2));
  }

  return { low: Math.min(...limits), high: Math.max(...limits) };
}

/** The ways in which a room can be out of range. A view with space for one shows the first. */
export const DISCOMFORTS = ["stuffy", "warm", "cold"] as const;
export type Discomfort = (typeof DISCOMFORTS)[number];
