// Parses the times that people enter for the start and the end of an exclusion.

import { parseDuration } from "#base/time/duration";
import { DAY_MS, type Millis, SECOND_MS } from "#base/time/time";
import { localTime, minuteOf, timeOnDay } from "#base/time/week";
import { parseInstant } from "#feature/fields";

const LOCAL_TIME = /^(?:(\d{4}-\d\d-\d\d)[T ])?((?:[01]?\d|2[0-3]):[0-5]\d)(?::([0-5]\d))?$/;

/**
 * Returns the time in milliseconds since 1970, or undefined unless the text has one of these forms:
 * - an RFC 3339 time
 * - a local time in `zone`, such as "2026-11-21 08:00", with or without seconds
 * - a local time today, such as "08:00"
 * - a duration before now, such as "-2h"
 */
export function parseTypedTime(text: string, zone: string, nowMs: Millis): Millis | undefined {
  if (text.startsWith("-")) {
    const agoMs = parseDuration(text.slice(1));
    return agoMs === undefined ? undefined : Math.floor(nowMs - agoMs);
  }

  const match = LOCAL_TIME.exec(text);
  if (match === null) return parseInstant(text);

  const today = localTime(zone, nowMs).date;
  const [, date = today, time = "", seconds = 0] = match;
  const dateMs = Date.parse(date);
  // Reject dates that don't exist. `Date.parse` turns February 30 into a day in March.
  if (Number.isNaN(dateMs) || localTime("UTC", dateMs).date !== date) return undefined;

  const days = (dateMs - Date.parse(today)) / DAY_MS;
  const minute = minuteOf(time);
  return timeOnDay(zone, nowMs, days, minute) + Number(seconds) * SECOND_MS;
}
