// Parses `from` and `to`, with which every API request describes a period. This belongs to the
// settings because dates and local times depend on the office's time zone.

import { parseDuration } from "#base/time/duration";
import { parsePeriod } from "#base/time/period";
import { type Millis, SECOND_MS } from "#base/time/time";
import { minuteOf, timeOnDay } from "#base/time/week";
import type { FeatureContext } from "#feature/feature";
import { parseInstant, periodFields } from "#feature/fields";
import { type ListFilter, Refused } from "#feature/operation";
import { officeWeek } from "./week.ts";

export interface PeriodQuery {
  readonly from?: string;
  readonly to?: string;
}

/** Captures the date, time and seconds of "2026-11-21 08:00:30". Only "08:00" is required. */
const LOCAL_TIME = /^(?:(\d{4}-\d\d-\d\d)[T ])?((?:[01]?\d|2[0-3]):[0-5]\d)(?::([0-5]\d))?$/;

/**
 * Returns the start or end of a period in Unix milliseconds, or undefined unless the text has one
 * of these forms:
 * - an RFC 3339 time
 * - a period of the calendar, such as "2026-11-21" or "last-month", which means its start in `from`,
 *   and its end in `to`
 * - a local time in `zone`, such as "2026-11-21 08:00", with or without seconds
 * - a local time today, such as "08:00"
 * - a duration before now, such as "-2h"
 */
export function parseBound(
  bound: keyof PeriodQuery,
  text: string,
  zone: string,
  nowMs: Millis,
): Millis | undefined {
  if (text.startsWith("-")) {
    const agoMs = parseDuration(text.slice(1));
    return agoMs === undefined ? undefined : Math.floor(nowMs - agoMs);
  }

  const match = LOCAL_TIME.exec(text);
  if (match === null) return parseInstant(text) ?? parsePeriod(text, zone, nowMs)?.[`${bound}Ms`];

  const [, date = "today", time = "", seconds = 0] = match;
  const day = parsePeriod(date, zone, nowMs);
  return day && timeOnDay(zone, day.fromMs, 0, minuteOf(time)) + Number(seconds) * SECOND_MS;
}

/**
 * Returns the period of a request in Unix milliseconds. By default, it ends now and lasts for
 * `defaultMs`. If `defaultMs` is infinite, a missing start or end leaves the period open on that
 * side. Throws `Refused` with 400 if the period is invalid.
 */
export function parseSpan(
  query: PeriodQuery,
  { replica, clock }: FeatureContext,
  defaultMs: Millis,
) {
  const nowMs = Math.floor(clock.wallMs());
  const parse = (bound: keyof PeriodQuery, fallbackMs: Millis) => {
    const text = query[bound];
    if (text === undefined) return fallbackMs;

    const atMs = parseBound(bound, text, officeWeek(replica).zone, nowMs);
    if (atMs !== undefined) return atMs;

    throw new Refused(
      400,
      `Use a time such as 2026-11-21T08:00:00Z for "${bound}". You can also use a date such as ` +
        "2026-11-21, or a duration before now such as -24h.",
    );
  };

  const isOpen = defaultMs === Infinity;
  const toMs = parse("to", isOpen ? Infinity : nowMs);
  const fromMs = parse("from", isOpen ? -Infinity : toMs - defaultMs);
  if (toMs <= fromMs) throw new Refused(400, 'The time in "from" must be before the time in "to".');
  return { fromMs, toMs };
}

/**
 * Creates a filter that keeps the items that overlap the requested period. Pass the names of the
 * fields that hold an item's RFC 3339 times. For an event without a duration, omit `end`.
 */
export function filterByPeriod<const Field extends string>(
  start: Field,
  end: Field = start,
): ListFilter<Readonly<Record<NoInfer<Field>, string>>> {
  return {
    parameters: periodFields("By default, there is no limit."),
    apply(items, query, context) {
      const { fromMs, toMs } = parseSpan(query, context, Infinity);
      return items.filter(
        (item) => Date.parse(item[start]) < toMs && Date.parse(item[end]) >= fromMs,
      );
    },
  };
}
