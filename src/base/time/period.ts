import { DAY_MS, type Millis } from "./time.ts";
import { localTime, timeOnDay } from "./week.ts";

export const PERIOD_PATTERN = "^((last|this)-(week|month)|20\\d\\d-W?\\d\\d)$";
const WEEK_MS = 7 * DAY_MS;

/** A week of ISO 8601 or a month, from local midnight to local midnight. */
export interface ReportPeriod {
  readonly name: string;
  readonly previous: string;
  readonly next: string;
  readonly fromMs: Millis;
  readonly toMs: Millis;
}

/** Both work on dates, written as their midnight in UTC. */
const WEEK = {
  start: (dateMs: Millis, ahead = 0) =>
    dateMs - localTime("UTC", dateMs).weekday * DAY_MS + ahead * WEEK_MS,
  nameOf(mondayMs: Millis) {
    // A week belongs to the year of its Thursday.
    const year = new Date(mondayMs + 3 * DAY_MS).getUTCFullYear();
    const week = 1 + (mondayMs - WEEK.inYear(year, 1)) / WEEK_MS;
    return `${year}-W${String(week).padStart(2, "0")}`;
  },
  inYear: (year: number, week: number): Millis => WEEK.start(Date.UTC(year, 0, 4), week - 1),
};
const MONTH: typeof WEEK = {
  start(dateMs, ahead = 0) {
    const date = new Date(dateMs);
    return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + ahead);
  },
  nameOf: (firstMs) => new Date(firstMs).toISOString().slice(0, "2026-12".length),
  inYear: (year, month) => Date.UTC(year, month - 1),
};

/** Reads `2026-W51`, `2026-12` or words such as `last-week`. Undefined if it does not exist. */
export function periodOf(text: string, zone: string, nowMs: Millis): ReportPeriod | undefined {
  if (!new RegExp(PERIOD_PATTERN).test(text)) return undefined;
  const unit = /W|week/.test(text) ? WEEK : MONTH;
  const todayMs = Date.parse(localTime(zone, nowMs).date);
  const [year, number = 0] = text.match(/\d+/g)?.map(Number) ?? [];
  const firstMs = year
    ? unit.inYear(year, number)
    : unit.start(todayMs, text.startsWith("last") ? -1 : 0);
  const nameOf = (ahead: number) => unit.nameOf(unit.start(firstMs, ahead));
  const startOf = (ahead: number) =>
    timeOnDay(zone, nowMs, (unit.start(firstMs, ahead) - todayMs) / DAY_MS);
  const name = nameOf(0);
  const previous = nameOf(-1);
  const next = nameOf(1);
  if (year && name !== text) return undefined;
  return { name, previous, next, fromMs: startOf(0), toMs: startOf(1) };
}
