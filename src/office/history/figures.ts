// Combines the lowest, mean and highest values of several periods or rooms. Every figure of the
// history, the report and the answers is combined here, so they all weight their means by time.

import type { Millis } from "#base/time/time";

export interface Figures {
  readonly min: number;
  readonly mean: number;
  readonly max: number;
  /** The time that has valid readings. This is greater than 0. */
  readonly coveredMs: Millis;
}

/** Adds the figures of a part to a total. */
export function addFigures(
  total: { -readonly [Key in keyof Figures]: number },
  part: Figures,
): void {
  total.coveredMs += part.coveredMs;
  total.mean += ((part.mean - total.mean) * part.coveredMs) / total.coveredMs;
  total.min = Math.min(total.min, part.min);
  total.max = Math.max(total.max, part.max);
}

/** Returns the figures of all parts together, or undefined if there are none. */
export function combineFigures(parts: Iterable<Figures>): Figures | undefined {
  const total = { min: Infinity, mean: 0, max: -Infinity, coveredMs: 0 };
  for (const part of parts) addFigures(total, part);
  return total.coveredMs > 0 ? total : undefined;
}
