// Formats times and values for CSV downloads, in the office's time zone and temperature unit.

import { type Degrees, fromCelsius } from "#base/language/degrees";
import { type Kind, unitOf } from "#base/readings/kind";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { localDate } from "#base/time/week";
import type { Caller } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { instant } from "#feature/fields";
import { settingsFeature } from "../settings/feature.ts";
import { officeWeek } from "../settings/week.ts";

export interface CsvFormat {
  readonly zone: string;
  readonly degrees: Degrees;
}

/** Whether a request asks for CSV instead of JSON. */
export function wantsCsv({ accepts }: Caller): boolean {
  // Matches an Accept header such as "text/csv" or "application/json, text/csv".
  return /(^|,)\s*text\/csv\b/.test(accepts);
}

/** Returns the office's format. Pass `requestedDegrees` to override its temperature unit. */
export function csvFormat({ replica, use }: FeatureContext, requestedDegrees?: Degrees): CsvFormat {
  const degrees = requestedDegrees ?? use(settingsFeature).now.office.temperature_unit;
  return { zone: officeWeek(replica).zone, degrees };
}

/**
 * Formats a time as RFC 3339 in the office's time zone. The offset keeps the hour that is repeated
 * in autumn unambiguous.
 */
export function csvTime(wallMs: Millis, { zone }: CsvFormat): string {
  const localMs = localDate(zone, wallMs).getTime();
  const offsetMinutes = Math.round((localMs - wallMs) / MINUTE_MS);
  if (offsetMinutes === 0) return instant(wallMs);

  // Format the offset as a time, and take "05:30" from "1970-01-01T05:30:00Z".
  const hoursAndMinutes = instant(Math.abs(offsetMinutes) * MINUTE_MS).slice(11, 16);
  return instant(localMs).replace("Z", `${offsetMinutes < 0 ? "-" : "+"}${hoursAndMinutes}`);
}

export function csvUnit(kind: Kind, { degrees }: CsvFormat): string {
  return unitOf(kind) === "degC" ? `deg${degrees}` : unitOf(kind);
}

/** Converts a value from the unit of its kind to `csvUnit`. It is not rounded. */
export function csvValue(kind: Kind, value: number, { degrees }: CsvFormat): number {
  return unitOf(kind) === "degC" ? fromCelsius(value, degrees) : value;
}
