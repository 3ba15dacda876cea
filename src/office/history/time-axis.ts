// Divides the period of a chart or an export into steps. Steps are counted from 1970, so that they
// begin at the same times on all Pis, and for all periods.

import { DAY_MS, type Millis } from "#base/time/time";
import { countLocalDays, timeOnDay } from "#base/time/week";

/** A period and its steps, in Unix time. The first step begins at `fromMs`. */
export interface TimeAxis {
  readonly fromMs: Millis;
  /** The end of the period, exclusive. */
  readonly toMs: Millis;
  readonly stepMs: Millis;
  /**
   * For steps of whole days, the time zone at whose midnight they begin. When the clocks change,
   * such a step is shorter or longer than `stepMs`.
   */
  readonly zone?: string | undefined;
}

/** Returns the start of the step that contains a time, for an axis that doesn't exist yet. */
export function roundDownToStep(
  { stepMs, zone }: Pick<TimeAxis, "stepMs" | "zone">,
  atMs: Millis,
): Millis {
  if (zone === undefined) return Math.floor(atMs / stepMs) * stepMs;

  const daysIntoStep = countLocalDays(zone, atMs) % (stepMs / DAY_MS);
  return timeOnDay(zone, atMs, -daysIntoStep);
}

/** Returns the index of the step that contains a time. It is negative before the period. */
export function findStep({ fromMs, stepMs, zone }: TimeAxis, atMs: Millis): number {
  if (zone === undefined) return Math.floor((atMs - fromMs) / stepMs);

  const days = countLocalDays(zone, atMs) - countLocalDays(zone, fromMs);
  return Math.floor((days * DAY_MS) / stepMs);
}

/** Returns the time at which the step with this index begins. */
export function startOfStep({ fromMs, stepMs, zone }: TimeAxis, step: number): Millis {
  if (zone === undefined) return fromMs + step * stepMs;
  return timeOnDay(zone, fromMs, (step * stepMs) / DAY_MS);
}

/** Returns the number of steps, of which the last may be cut short by the end of the period. */
export function countSteps(axis: TimeAxis): number {
  return Math.max(0, findStep(axis, Math.ceil(axis.toMs) - 1) + 1);
}
