// The schemas of working hours, holidays and time zones in the settings.

import * as v from "valibot";
import { suchAs, typed } from "#base/settings/mistake";
import { list, mapping, withDefault } from "#base/settings/schema-values";
import { dayPartOf, isZone, WEEKDAYS, type Weekday } from "#base/time/week";
import { DEFAULT_HOURS } from "./shared/default-hours.ts";

// Each `*_ALLOWED` constant describes the valid values, for the error message "it must be …".
const ZONE_ALLOWED = suchAs("a valid time zone,", '"Europe/Lisbon"', ' or "UTC"');
export const timeZone = v.pipe(
  v.string(ZONE_ALLOWED),
  v.check(isZone, ZONE_ALLOWED),
  v.examples(["Europe/Lisbon"]),
);

const HOURS_ALLOWED = typed(
  "day-hours",
  'hours such as "08:00-18:00", "00:00-24:00" for all day, or "closed"',
);
const dayHours = v.pipe(
  v.string(HOURS_ALLOWED),
  v.regex(
    /^(?:closed|(?:[01]?\d|2[0-3]):[0-5]\d-(?:(?:[01]?\d|2[0-3]):[0-5]\d|24:00))$/,
    HOURS_ALLOWED,
  ),
  // The start and the end must differ.
  v.check((hours) => dayPartOf(hours).fromMinute !== dayPartOf(hours).toMinute, HOURS_ALLOWED),
);

/** Builds an object with one schema for each day of the week. */
function eachDay<S>(schemaOf: (day: Weekday) => S) {
  return Object.fromEntries(WEEKDAYS.map((day) => [day, schemaOf(day)])) as Record<Weekday, S>;
}

/** The working hours of all seven days. They are validated, but stay the text that was written. */
export const writtenHours = mapping(eachDay(() => dayHours));

/** A JSON Merge Patch for `writtenHours`. */
export const hoursPatch = mapping(eachDay(() => v.exactOptional(v.nullable(dayHours))));

const HOLIDAY_ALLOWED =
  'a date such as "2027-03-26", a yearly date such as "12-25", or a range such as ' +
  '"12-24..01-01"';
const holiday = v.pipe(
  v.string(HOLIDAY_ALLOWED),
  v.check(isHoliday, typed("like-example", HOLIDAY_ALLOWED, { example: "2027-03-26" })),
);

/**
 * Accepts real dates and ranges of them. Only a yearly range may wrap around to an earlier date.
 */
function isHoliday(text: string): boolean {
  const [first = "", last = first, ...more] = text.split("..");
  const isYearly = first.length === "12-25".length;
  // Check yearly dates in the leap year 2000, so that 29 February is valid.
  const dates = [first, last].map((date) => (isYearly ? `2000-${date}` : date));
  // An impossible date, such as 30 February, doesn't survive the conversion to a `Date` and back.
  const areRealDates = dates.every((date) => new Date(date).toJSON()?.slice(0, 10) === date);
  return areRealDates && more.length === 0 && (isYearly || first <= last);
}

/** The settings under `week`. */
export const week = mapping({
  ...eachDay((day) =>
    withDefault(dayHours, DEFAULT_HOURS[day], "The working hours on this day, or `closed`."),
  ),
  holidays: withDefault(
    list(holiday, "a list such as [12-25, 2027-03-26]"),
    [],
    `The days on which the office is closed. Each item is ${HOLIDAY_ALLOWED}.`,
  ),
});
