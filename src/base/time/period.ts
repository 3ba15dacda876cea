// The office's calendar, which turns the name of a day, week, month or year into a period. Everything
// that offers such a name uses it, so that "last month" means the same everywhere.

import { Temporal } from "#temporal";
import { MINUTE_MS, type Millis } from "./time.ts";
import { localTime, timeOnDay } from "./week.ts";

type CalendarUnit = "day" | "week" | "month" | "year";

/** A day, an ISO 8601 week, a month or a year. It begins and ends at local midnight. */
export interface CalendarPeriod {
  readonly unit: CalendarUnit;
  /** `2026-12-24`, `2026-W52`, `2026-12` or `2026`, even if the text was `last-month`. */
  readonly name: string;
  readonly previous: string;
  readonly next: string;
  readonly fromMs: Millis;
  /** The start of the next period. For the current period, this is in the future. */
  readonly toMs: Millis;
}

interface UnitRules {
  /** The names of the current and the previous period. */
  readonly relative: readonly [current: string, previous: string];
  /** Matches what follows the year in a period's name. */
  readonly suffix: RegExp;
  /** Returns the first day of the date's period, moved by a number of periods. */
  start(date: Temporal.PlainDate, count: number): Temporal.PlainDate;
  /** Returns a day in the period with these numbers. Numbers that are too high roll over. */
  find(year: number, first: number, second: number): Temporal.PlainDate;
  nameOf(date: Temporal.PlainDate): string;
}

const newYear = (year: number) => new Temporal.PlainDate(year, 1, 1);

const UNITS: Readonly<Record<CalendarUnit, UnitRules>> = {
  day: {
    relative: ["today", "yesterday"],
    suffix: /^-\d\d-\d\d$/,
    start: (date, days) => date.add({ days }),
    find: (year, month, day) =>
      newYear(year)
        .add({ months: month - 1 })
        .add({ days: day - 1 }),
    nameOf: (date) => date.toString(),
  },
  week: {
    relative: ["this-week", "last-week"],
    suffix: /^-W\d\d$/,
    start: (date, weeks) => date.subtract({ days: date.dayOfWeek - 1 }).add({ weeks }),
    // 4 January is always in the first ISO week.
    find: (year, week) => new Temporal.PlainDate(year, 1, 4).add({ weeks: week - 1 }),
    nameOf: ({ yearOfWeek, weekOfYear }) => `${yearOfWeek}-W${String(weekOfYear).padStart(2, "0")}`,
  },
  month: {
    relative: ["this-month", "last-month"],
    suffix: /^-\d\d$/,
    start: (date, months) => date.with({ day: 1 }).add({ months }),
    find: (year, month) => newYear(year).add({ months: month - 1 }),
    nameOf: (date) => date.toPlainYearMonth().toString(),
  },
  year: {
    relative: ["this-year", "last-year"],
    suffix: /^$/,
    start: (date, years) => newYear(date.year + years),
    find: newYear,
    nameOf: ({ year }) => String(year),
  },
};

/**
 * Returns the period with a name, or undefined if there is no such period. These names exist:
 * - `today`, `yesterday` and `2026-12-24`
 * - `this-week`, `last-week` and `2026-W52`
 * - `this-month`, `last-month` and `2026-12`
 * - `this-year`, `last-year` and `2026`
 */
export function parsePeriod(text: string, zone: string, nowMs: Millis): CalendarPeriod | undefined {
  const today = Temporal.PlainDate.from(localTime(zone, nowMs).date);
  // `timeOnDay` returns local midnight on the day that is this many days from today.
  const midnightMs = (date: Temporal.PlainDate) => timeOnDay(zone, nowMs, today.until(date).days);

  for (const unit of Object.keys(UNITS) as CalendarUnit[]) {
    const { start, nameOf } = UNITS[unit];
    const first = findFirstDay(UNITS[unit], text, today);
    if (first === undefined) continue;

    const next = start(first, 1);
    return {
      unit,
      name: nameOf(first),
      previous: nameOf(start(first, -1)),
      next: nameOf(next),
      fromMs: midnightMs(first),
      toMs: midnightMs(next),
    };
  }
  return undefined;
}

/**
 * Rounds both ends of a span down to a whole minute, which is the unit in which reports count. Each
 * minute then belongs to exactly one of two spans that follow each other.
 */
export function toWholeMinutes(fromMs: Millis, toMs: Millis): readonly [Millis, Millis] {
  const roundDown = (atMs: Millis) => Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
  return [roundDown(fromMs), roundDown(toMs)];
}

/** Returns the first day of a period, or undefined if the text names no period of this unit. */
function findFirstDay(rules: UnitRules, text: string, today: Temporal.PlainDate) {
  const periodsAgo = rules.relative.indexOf(text);
  if (periodsAgo >= 0) return rules.start(today, -periodsAgo);
  if (!/^\d{4}/.test(text) || !rules.suffix.test(text.slice(4))) return undefined;

  const [year = 0, first = 0, second = 0] = text.match(/\d+/g)?.map(Number) ?? [];
  const day = rules.start(rules.find(year, first, second), 0);
  // A number that is out of range, as in `2026-13`, rolls over to a period with another name.
  return rules.nameOf(day) === text ? day : undefined;
}
