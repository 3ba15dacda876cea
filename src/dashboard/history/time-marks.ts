// Places the marks on the time axis that the rooms' history charts share.
//
// `atMs` is always a real Unix time. `localMs` comes from `format.inOffice`, which shifts a time so
// that its UTC fields show the office's clock. Local midnight is then a multiple of `DAY_MS`.

import { DAY_MS, HOUR_MS, MINUTE_MS } from "#base/time/time";
import type { LocaleFormat } from "../texts/format.ts";

export interface TimeMark {
  readonly atMs: number;
  /** The mark's position on the axis, from 0 to 1. */
  readonly share: number;
  /** The part of the time that the mark's label should show. */
  readonly names: "time" | "weekday" | "date";
}

const QUARTER_HOUR_MS = 15 * MINUTE_MS;

/** Returns about four to seven marks between two times, aligned to the office's time zone. */
export function timeMarks(fromMs: number, toMs: number, format: LocaleFormat): TimeMark[] {
  const spanMs = toMs - fromMs;
  const markAt = (atMs: number, names: TimeMark["names"]): TimeMark => ({
    atMs,
    share: (atMs - fromMs) / spanMs,
    names,
  });

  // Mark every quarter of an hour for up to two hours, and every six hours for up to two days.
  if (spanMs <= 2 * DAY_MS) {
    const everyMs = spanMs <= 2 * HOUR_MS ? QUARTER_HOUR_MS : 6 * HOUR_MS;
    // A time zone can be offset by 30 or 45 minutes, so test every quarter of an hour.
    return multiples(QUARTER_HOUR_MS, fromMs, toMs).flatMap((atMs) => {
      const localMs = format.inOffice(atMs).getTime();
      if (localMs % everyMs !== 0) return [];
      return markAt(atMs, localMs % DAY_MS === 0 ? "weekday" : "time");
    });
  }

  const isWeek = spanMs <= 10 * DAY_MS;

  // Mark every day for up to 10 days, and every Monday for up to 60 days. Beyond that, mark the
  // first day of every other month.
  const isMarked = (day: Date) => {
    if (isWeek) return true;
    if (spanMs <= 60 * DAY_MS) return day.getUTCDay() === 1;
    return day.getUTCDate() === 1 && day.getUTCMonth() % 2 === 0;
  };
  return multiples(DAY_MS, format.inOffice(fromMs).getTime(), format.inOffice(toMs).getTime())
    .filter((localMs) => isMarked(new Date(localMs)))
    .map((localMs) => {
      // Convert the local midnight to an instant, which is the end of the previous day.
      const [dayBefore = ""] = new Date(localMs - DAY_MS).toISOString().split("T");
      return markAt(format.endOfDay(dayBefore), isWeek ? "weekday" : "date");
    });
}

/** Returns the multiples of `stepMs` from `fromMs` up to, but not including, `toMs`. */
function multiples(stepMs: number, fromMs: number, toMs: number): number[] {
  const first = Math.ceil(fromMs / stepMs);
  return Array.from(
    { length: Math.ceil(toMs / stepMs) - first },
    (_, index) => (first + index) * stepMs,
  );
}
