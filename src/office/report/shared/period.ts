// The periods that a report can cover, which are weeks and months in the office's time zone.

import { Temporal } from "temporal-polyfill";
import type { Millis } from "#base/time/time";
import { localTime, timeOnDay } from "#base/time/week";

/** Matches "last-week", "this-month", "2026-W51" or "2026-12", for example. */
export const PERIOD_PATTERN = "^((last|this)-(week|month)|(19[7-9]|20\\d)\\d-W?\\d\\d)$";

/** An ISO 8601 week or a calendar month. It begins and ends at local midnight. */
export interface ReportPeriod {
  readonly name: string;
  readonly previous: string;
  readonly next: string;
  readonly fromMs: Millis;
  readonly toMs: Millis;
}

/** `start` returns the first day of the date's period, moved by a number of periods. */
const WEEK = {
  start: (date: Temporal.PlainDate, weeks: number) =>
    date.subtract({ days: date.dayOfWeek - 1 }).add({ weeks }),
  nameOf: ({ yearOfWeek, weekOfYear }: Temporal.PlainDate) =>
    `${yearOfWeek}-W${String(weekOfYear).padStart(2, "0")}`,
};
const MONTH: typeof WEEK = {
  start: (date, months) => date.with({ day: 1 }).add({ months }),
  nameOf: (date) => date.toPlainYearMonth().toString(),
};

/**
 * Parses a period such as `2026-W51`, `2026-12` or `last-week`. Returns undefined if there is no
 * such period.
 */
export function parsePeriod(text: string, zone: string, nowMs: Millis): ReportPeriod | undefined {
  if (!new RegExp(PERIOD_PATTERN).test(text)) return undefined;

  const unit = /W|week/.test(text) ? WEEK : MONTH;
  const today = Temporal.PlainDate.from(localTime(zone, nowMs).date);
  // "2026-W51" gives 2026 and 51. A relative period such as "last-week" has no year.
  const [year, number = 0] = text.match(/\d+/g)?.map(Number) ?? [];
  const offset = text.startsWith("last") ? -1 : 0;

  // Count from 4 January, which is always in both the first ISO week and the first month.
  const first = year
    ? unit.start(new Temporal.PlainDate(year, 1, 4), number - 1)
    : unit.start(today, offset);
  const name = unit.nameOf(first);
  // A number that is out of range, as in `2026-13`, rolls over to a period with another name.
  if (year && name !== text) return undefined;

  const next = unit.start(first, 1);
  return {
    name,
    previous: unit.nameOf(unit.start(first, -1)),
    next: unit.nameOf(next),
    // `timeOnDay` returns local midnight on the day that is this many days from today.
    fromMs: timeOnDay(zone, nowMs, today.until(first).days),
    toMs: timeOnDay(zone, nowMs, today.until(next).days),
  };
}

/** A room's chart only shows targets, heating, cooling and use for up to this many days. */
export const ACTIVITY_DAYS_MAX = 32;
