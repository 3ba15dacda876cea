// Parses the timestamps in files of readings, in the many formats that other programs write.
//
// Two things can be ambiguous. A date such as 11/04/26 doesn't reveal the order of its parts, so
// `DateOrderFinder` looks for clues in the rest of the file. And a local time occurs twice when
// summer time ends, which `TimeReader` reports for its caller to resolve.

import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../../time/time.ts";
import { zonedText } from "../../time/zoned-text.ts";

/** Captures the hour, minute, second, AM or PM, and zone of a time such as "2:30:15.5 PM CET". */
const CLOCK = /^(\d\d?)(?:[:.]([0-5]?\d)(?:[:.]([0-5]?\d)(?:[.,:]\d+)?)?)?\s?([AP]M)?\s?(.*)$/;
/** Captures the sign, hours and minutes of an offset such as "+01:00" or "GMT-0500 (EST)". */
const OFFSET = /^(?:UTC|GMT)?([+-])([01]?\d)(?::?([0-5]\d))?(?: \(?[A-Z ]+\)?)?$/;
/** A Unix timestamp: ten digits for seconds, and up to nine more for smaller units. */
const UNIX = /^[12]\d{9}(\d{3}){0,3}([.,]\d+)?$/;
/** Splits a date such as "2026-03-24", "MAR 24, 2026" or "24-MAR-26" from the time after it. */
const DATE_AND_CLOCK =
  /^(\d+[./-]\d+[./-]\d+|[A-Z]+\.? \d+,? \d{4}|\d+[ /-][A-Z]+[ /-]\d+)(?:[T,\s_-]+(?:AT )?(.*))?$/;
/** The shape of a name such as "Europe/Lisbon". Looking a name up is slow. */
const ZONE_NAME = /^[A-Z]{2,}\/[A-Z][\w/+-]+$/i;
const ZONE_IN_HEADING = /(?<![A-Z])(?:UTC|GMT)(?![A-Z])(?: ?([+-]\d\d?(?::?\d\d)?))?/i;
/** These find "Europe/Lisbon", "(+01:00)", "time_cet" and "AEST" in a heading. */
const OTHER_ZONES_IN_HEADING = [
  /(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|US|Canada)\/[\w/-]+/i,
  /(?<=[ ([])[+-]\d\d:?\d\d/,
  /(?<=[ _([])(?:[CEW]ES?T|[ECMP][SD]T|MES?Z|Eastern|Central|Mountain|Pacific)(?![a-z])/i,
  /(?<=[ _([])(?:(?:A[CEKW]?|NZ|SA|[BHIJKN])[SD]T|[ECMP]T|BRT|HKT|SGT|MSK|WIB)(?![A-Za-z])/,
];
const MONTHS = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" ");
/** UTC offsets only change on a quarter of an hour, so they can be cached for that long. */
const QUARTER_MS = 15 * MINUTE_MS;

/** Each zone's hours ahead of UTC. Ambiguous abbreviations, such as CST and IST, are left out. */
const ZONE_HOURS: Readonly<Record<string, number>> = {
  Z: 0,
  UTC: 0,
  GMT: 0,
  WET: 0,
  WEST: 1,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  EST: -5,
  EDT: -4,
  MST: -7,
  MDT: -6,
  PST: -8,
  PDT: -7,
};

/** Rewrites rarer forms as a date that is followed by a time of day. */
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^(MON|TUE|WED|THU|FRI|SAT|SUN)[A-Z]*,? /, ""],
  // As in "Mar 24 14:30:00 2026", "14:30 24/03/2026" and "20260324T143000".
  [/^([A-Z]+) +(\d+) (\d+:.*) (\d{4})$/, "$1 $2 $4 $3"],
  [/^(\d+:[\d:]+(?: [AP]M)?),? (.+)$/, "$2 $1"],
  [/^(20\d\d)(\d\d)(\d\d)[T _-]?(\d\d):?(\d\d):?(\d\d)(Z?)$/, "$1-$2-$3 $4:$5:$6$7"],
];

/** Dates such as "2026-03-24", "24 MAR 2026" and "MAR 24, 2026". */
const UNAMBIGUOUS_FORMS = [
  /^(?<year>\d{4})[-/.](?<month>\d\d?|[A-Z]+)[-/.](?<day>\d\d?)$/,
  /^(?<day>\d\d?)[ /-](?<month>[A-Z]+)[ /-](?<year>\d{4}|\d\d)$/,
  /^(?<month>[A-Z]+)\.? (?<day>\d\d?),? (?<year>\d{4})$/,
];
const ORDERED_FORMS = {
  dmy: /^(?<day>\d\d?)[-/.](?<month>\d\d?)[-/.](?<year>\d{4}|\d\d)$/,
  mdy: /^(?<month>\d\d?)[-/.](?<day>\d\d?)[-/.](?<year>\d{4}|\d\d)$/,
  ymd: /^(?<year>\d\d)[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)$/,
};

/** Whether 11/04/26 begins with the day, the month or the year. */
export type DateOrder = keyof typeof ORDERED_FORMS;
export const DATE_ORDERS = Object.keys(ORDERED_FORMS) as readonly DateOrder[];

/**
 * Detects a file's date order from clues: a day above 12, dots as in 3.4.2026, or a heading such as
 * "Time(dd/mm/yyyy)".
 */
export class DateOrderFinder {
  /** The most likely order so far, or undefined if there has been no clue yet. */
  order: DateOrder | undefined;
  private previous = "";

  constructor(heading: string) {
    // Captures "d", "m" and "y" from "dd/mm/yyyy".
    const letters = /\b([dmy])\1*[-/.]([dm])\2*[-/.]([dy])/.exec(heading.toLowerCase());
    this.order = DATE_ORDERS.find((order) => order === letters?.slice(1).join(""));
  }

  /** Examines the file's next timestamp. Returns true once the order is certain. */
  add(time: string): boolean {
    const { previous } = this;
    const date = splitTime(time)?.[1] ?? "";
    if (date === previous || !ORDERED_FORMS.dmy.test(date)) return false;
    this.previous = date;

    // If only the last number changes from one date to the next, that number is the day.
    const mayBeginWithYear = ORDERED_FORMS.ymd.test(date);
    if (mayBeginWithYear && date.slice(0, -2) === previous.slice(0, -2)) {
      this.order = "ymd";
      return true;
    }

    if (date.includes(".")) this.order ??= "dmy";
    // A date is a clue if it is only valid in one order, as 24/03/2026 is.
    const fitting = (["dmy", "mdy"] as const).filter(
      (order) => parseDate(date, order) !== undefined,
    );
    if (fitting.length !== 1 || this.order === "ymd") return false;

    // 24/03/26 rules out "mdy", but could still mean 26 March 2024, so the order isn't certain yet.
    this.order = fitting[0];
    return !mayBeginWithYear;
  }
}

/** Reads the times of one file. It remembers the last date, because most rows repeat it. */
export class TimeReader {
  /**
   * If the time that was just read occurred twice because summer time ended, the interval between
   * the two occurrences. Otherwise 0.
   */
  repeatMs: Millis = 0;
  /** Whether any time so far depended on `zone`. */
  usesZone = false;

  // The last input and its results, which are reused if the next row repeats them.
  private text = "";
  private atMs: Millis | undefined;
  private date = "";
  private dayMs: Millis | undefined;
  private rowZone = "";
  /** Caches the zone's UTC offset for each quarter of an hour. */
  private readonly offsets = new Map<number, Millis>();
  /** A reader for each zone that the file names, or null if the name is unknown. */
  private readonly namedZones = new Map<string, TimeReader | null>();
  readonly order: DateOrder | undefined;
  readonly zone: string;
  private readonly headingZone;

  /**
   * If a timestamp has no zone, the reader uses the zone in the column's heading, then the zone in
   * the row, and finally the IANA `zone`.
   */
  constructor(order: DateOrder | undefined, zone: string, headingZone = "") {
    this.order = order;
    this.zone = zone;
    this.headingZone = headingZone;
  }

  /**
   * Parses a date and time, or a Unix timestamp in any unit from seconds to nanoseconds. Fractions
   * of a second are dropped. Returns undefined if the text is invalid, or if it is ambiguous and
   * `order` is unknown.
   */
  read(text: string, rowZone = ""): Millis | undefined {
    if (text !== this.text || rowZone !== this.rowZone) {
      this.rowZone = rowZone;
      this.text = text;
      this.repeatMs = 0;
      this.atMs = this.parse(text);
    }
    return this.atMs;
  }

  private parse(text: string): Millis | undefined {
    if (UNIX.test(text)) return Number(text.slice(0, 10)) * SECOND_MS;

    const parts = splitTime(text);
    const date = parts?.[1] ?? "";
    if (date !== this.date) {
      this.date = date;
      this.dayMs = parseDate(date, this.order);
    }

    const clock = parseClock(parts?.[2] || "0:00");
    if (this.dayMs === undefined || clock === undefined) return undefined;

    const zone = clock.zone || this.headingZone || this.rowZone;
    if (zone === "") return this.placeInZone(this.dayMs, clock.sinceMidnightMs);

    if (ZONE_NAME.test(zone)) {
      return this.placeInNamedZone(zone, this.dayMs, clock.sinceMidnightMs);
    }

    const offsetMs = parseOffset(zone.toUpperCase());
    return offsetMs === undefined ? undefined : this.dayMs + clock.sinceMidnightMs - offsetMs;
  }

  private placeInNamedZone(zone: string, dayMs: Millis, sinceMidnightMs: Millis) {
    if (!this.namedZones.has(zone)) {
      // `zonedText` falls back to UTC for an unknown zone.
      const isKnown = !zonedText(zone, 0).endsWith("UTC");
      this.namedZones.set(zone, isKnown ? new TimeReader(undefined, zone) : null);
    }

    const reader = this.namedZones.get(zone);
    if (!reader) return undefined;

    reader.repeatMs = 0;
    const atMs = reader.placeInZone(dayMs, sinceMidnightMs);
    this.repeatMs = reader.repeatMs;
    return atMs;
  }

  /**
   * Converts a local time to Unix time. If the time occurred twice, it returns the first
   * occurrence. A time that the clocks skipped is read as winter time.
   */
  private placeInZone(dayMs: Millis, sinceMidnightMs: Millis): Millis {
    this.usesZone = true;
    const localMs = dayMs + sinceMidnightMs;

    // Compare the zone's offsets a day before this day begins, and a day after it ends.
    const beforeMs = this.lookUpOffset(dayMs - DAY_MS);
    const afterMs = this.lookUpOffset(dayMs + 2 * DAY_MS);

    if (beforeMs === afterMs) return localMs - beforeMs;

    // The offset changes around this day. Check which of the two offsets fits this time.
    if (this.lookUpOffset(localMs - afterMs) !== afterMs) return localMs - beforeMs;
    if (this.lookUpOffset(localMs - beforeMs) !== beforeMs) return localMs - afterMs;

    // Both offsets fit, so the clocks showed this time twice.
    this.repeatMs = beforeMs - afterMs;
    return localMs - beforeMs;
  }

  private lookUpOffset(atMs: Millis): Millis {
    if (this.zone === "UTC") return 0;

    const quarter = Math.floor(atMs / QUARTER_MS);
    return this.offsets.getOrInsertComputed(quarter, () => {
      const [date, clock] = zonedText(this.zone, quarter * QUARTER_MS).split(" ");
      return Date.parse(`${date}T${clock}Z`) - quarter * QUARTER_MS;
    });
  }
}

/** Returns the zone in a heading such as "Time (UTC)" or "Date, GMT-5", or "" if there is none. */
export function zoneOfHeading(heading: string): string {
  const match = ZONE_IN_HEADING.exec(heading);
  if (match !== null) return match[1] ?? "Z";

  return OTHER_ZONES_IN_HEADING.map((form) => form.exec(heading)?.[0]).find(Boolean) ?? "";
}

/** Whether a text is a time in at least one order of day and month. */
export function isTime(text: string): boolean {
  return isTimeIn("", text);
}

/** Like `isTime`, but uses `zone` for a time that doesn't name its own. */
export function isTimeIn(zone: string, text: string): boolean {
  return DATE_ORDERS.some((order) => new TimeReader(order, "UTC", zone).read(text) !== undefined);
}

/** Whether a text is a time of day without a date. */
export function isClock(text: string): boolean {
  return text.includes(":") && isTime(`2000-01-01 ${text}`);
}

/** Returns a match with the date in group 1, and any time of day in group 2. */
function splitTime(text: string): RegExpExecArray | null {
  const usual = DATE_AND_CLOCK.exec(text.toUpperCase());
  if (usual !== null) return usual;

  let rewritten = text.toUpperCase();
  for (const [form, replacement] of REWRITES) rewritten = rewritten.replace(form, replacement);
  return DATE_AND_CLOCK.exec(rewritten);
}

/** Returns midnight UTC on the given date, or undefined if the date is invalid. */
function parseDate(text: string, order: DateOrder | undefined): Millis | undefined {
  const form =
    UNAMBIGUOUS_FORMS.find((candidate) => candidate.test(text)) ?? (order && ORDERED_FORMS[order]);
  const { year = "", month = "", day = "" } = form?.exec(text)?.groups ?? {};
  const monthNumber = String(Number(month) || MONTHS.indexOf(month.slice(0, 3)) + 1);
  const iso = `${year.padStart(4, "20")}-${monthNumber.padStart(2, "0")}-${day.padStart(2, "0")}`;

  const date = new Date(iso);
  // JavaScript turns 30 February into a day in March.
  const exists = date.getUTCDate() === Number(day);
  return exists && iso >= "1970" && iso < "3000" ? date.getTime() : undefined;
}

function parseClock(text: string) {
  // File names can't contain colons, so some programs write 14-30-00 everywhere.
  const match = CLOCK.exec(text[2] === "-" ? text.replace(/-(\d\d)-?/, ":$1:") : text);
  if (match === null) return undefined;

  const [, written, minute = 0, second = 0, half, zone = ""] = match;
  const afternoon = half === "PM" ? 12 : 0;
  const hour = half === undefined ? Number(written) : (Number(written) % 12) + afternoon;
  const sinceMidnightMs = hour * HOUR_MS + Number(minute) * MINUTE_MS + Number(second) * SECOND_MS;
  return sinceMidnightMs > DAY_MS ? undefined : { sinceMidnightMs, zone };
}

function parseOffset(zone: string): Millis | undefined {
  const named = ZONE_HOURS[zone];
  if (named !== undefined) return named * HOUR_MS;

  const [, sign, hours, minutes = 0] = OFFSET.exec(zone) ?? [];
  if (sign === undefined) return undefined;

  const offsetMs = Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS;
  return sign === "-" ? -offsetMs : offsetMs;
}
