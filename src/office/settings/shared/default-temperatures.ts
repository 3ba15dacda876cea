// Rounds the default temperatures for an office that uses Fahrenheit, so that it heats its rooms to
// 70 °F instead of 69.8 °F. Temperatures that someone has set are never rounded.

import { fromCelsius, toCelsius } from "#base/language/degrees";
import { kindOfSetting } from "./setting-names.ts";

/**
 * Returns the default of a setting such as `thermostat.eco`, given its default in the schema and
 * the value of `office.temperature_unit`. A temperature is always in °C.
 */
export function adaptDefault<T>(key: string, value: T, unit: unknown): T | number {
  if (unit !== "F" || typeof value !== "number" || kindOfSetting(key) !== "temperature")
    return value;
  return toCelsius(Math.round(fromCelsius(value, unit)), unit);
}
