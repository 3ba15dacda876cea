// Parses a line of text for a sensor driver, such as a line from a board on a serial port.

import { err, ok, type Result } from "../../result.ts";
import type { Millis } from "../../time/time.ts";
import { isTooOld, valueAndAge } from "../measurement.ts";
import { type LineError, refuse } from "./line-error.ts";
import { type HasDelivered, isHarmless, type LineReading, type LineValue } from "./parsed-line.ts";
import { type LineOptions, readLine } from "./read-line.ts";

export interface CurrentReading {
  /** The reading as it appeared in the line, before its unit was converted. */
  readonly written: LineReading;
  /** The value in the standard unit of its kind. A state is 1 or 0. */
  readonly value: number;
  /** The time since the measurement, or 0 if the line has no time of its own. */
  readonly ageMs: Millis;
  /** The Unix time that the line gives for a leak state. */
  readonly ownTimeMs?: Millis;
}

export interface CurrentLine {
  /** The sensor that a line of JSON names. It is unchecked. */
  readonly sensor: unknown;
  readonly readings: readonly CurrentReading[];
  /** Why the other values can't be used. Harmless errors come last. */
  readonly errors: readonly LineError[];
}

/** Returns a line's current readings in standard units, and an error for each of the others. */
export function readCurrentLine(
  line: string,
  options: LineOptions,
  nowWallMs: Millis,
  hasDelivered: HasDelivered = () => false,
): CurrentLine {
  const { sensor, results } = readLine(line, options, nowWallMs);
  const readings: CurrentReading[] = [];
  const errors: LineError[] = [];
  for (const read of results) {
    const judged = read.ok ? judgeValue(read.value, nowWallMs, hasDelivered) : read;
    if (judged.ok) readings.push(judged.value);
    else errors.push(judged.error);
  }

  errors.sort((left, right) => Number(isHarmless(left)) - Number(isHarmless(right)));
  return { sensor, readings, errors };
}

function judgeValue(
  { reading: written, doubt }: LineValue,
  nowWallMs: Millis,
  hasDelivered: HasDelivered,
): Result<CurrentReading, LineError> {
  const { kind } = written;
  if (doubt && !hasDelivered(kind)) return err(doubt);

  const measured = valueAndAge(written, nowWallMs);
  if (!measured.ok || isTooOld(kind, measured.value.ageMs))
    return refuse("line-bad-time", "", kind);

  const { value, ageMs = 0, ownTimeMs } = measured.value;
  return ok({ written, value: Number(value), ageMs, ...(ownTimeMs && { ownTimeMs }) });
}
