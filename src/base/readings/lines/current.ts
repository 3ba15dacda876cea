// Parses a line of text for a sensor driver, such as a line from a board on a serial port.

import { ok, type Result } from "../../result.ts";
import type { Millis } from "../../time/time.ts";
import { isTooOld, valueAndAge } from "../measurement.ts";
import { type LineError, refuse } from "./line-error.ts";
import { type LineOptions, type LineReading, readLine } from "./read-line.ts";

export interface CurrentReading {
  /** The reading as it appeared in the line, before its unit was converted. */
  readonly written: LineReading;
  /** The value in the standard unit of its kind. A state is 1 or 0. */
  readonly value: number;
  /** The time since the measurement, or 0 if the line has no time of its own. */
  readonly ageMs: Millis;
}

/**
 * Returns a line's readings in standard units. Drivers only report current values, so it leaves out
 * those that are too old, and fails if none remain.
 */
export function readCurrentLine(
  line: string,
  options: LineOptions,
  nowWallMs: Millis,
): Result<readonly CurrentReading[], LineError> {
  const parsed = readLine(line, options, nowWallMs);
  if (!parsed.ok) return parsed;

  const readings: CurrentReading[] = [];
  for (const written of parsed.value) {
    const measured = valueAndAge(written, nowWallMs);
    if (!measured.ok) return refuse("line-bad-time");

    const { value, ageMs = 0 } = measured.value;
    if (!isTooOld(written.kind, ageMs)) readings.push({ written, value: Number(value), ageMs });
  }
  return readings.length > 0 ? ok(readings) : refuse("line-bad-time");
}
