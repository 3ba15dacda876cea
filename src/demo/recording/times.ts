import { type Millis, SECOND_MS } from "#base/time/time";

const CLOCK = /^(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,]\d+)?)? ?([AP]M)? ?(Z|UTC|[+-][\d:]+)?$/;
const YEAR_FIRST = /^(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)$/;
const DOTTED = /^(?<day>\d\d?)\.(?<month>\d\d?)\.(?<year>\d{4})$/;
const DAY_FIRST = /^(?<day>\d\d?)[-/](?<month>\d\d?)[-/](?<year>\d{4})$/;
const MONTH_FIRST = /^(?<month>\d\d?)[-/](?<day>\d\d?)[-/](?<year>\d{4})$/;

/** The forms that the dates of a file can have. Only a day above 12 tells what 3/4/2026 means. */
export function dateFormsOf(file: string): readonly RegExp[] {
  const forms = [YEAR_FIRST, DOTTED];
  if (/\b(1[3-9]|[23]\d)[-/]\d\d?[-/]\d{4}\b/.test(file)) return [...forms, DAY_FIRST];
  if (/\b\d\d?[-/](1[3-9]|[23]\d)[-/]\d{4}\b/.test(file)) return [...forms, MONTH_FIRST];
  return forms;
}

/**
 * Reads a date with a time, or Unix seconds or milliseconds, to the whole second. A time without a
 * zone is local. Undefined if there is no such time.
 */
export function parseTime(text: string, dateForms: readonly RegExp[]): Millis | undefined {
  if (/^\d{10}(\d{3}|\.\d+)?$/.test(text)) return Number(text.slice(0, 10)) * SECOND_MS;

  const [, dateText = "", clockText] = /^([\d./-]+)[T, ]*(.*)$/.exec(text.toUpperCase()) ?? [];
  const date = isoDate(dateText, dateForms);
  const clock = isoClock(clockText || "0:00");
  if (date === undefined || clock === undefined) return undefined;

  const atMs = Date.parse(`${date}T${clock}`);
  return atMs >= 0 ? atMs : undefined;
}

function isoDate(text: string, forms: readonly RegExp[]): string | undefined {
  const form = forms.find((one) => one.test(text));
  const { year = "", month = "", day = "" } = form?.exec(text)?.groups ?? {};
  const date = `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
  // JavaScript turns 30 February into a day in March.
  return new Date(date).getUTCDate() === Number(day) ? date : undefined;
}

function isoClock(text: string): string | undefined {
  const [, written, minute, second = "00", half, zone = ""] = CLOCK.exec(text) ?? [];
  if (written === undefined) return undefined;

  const afternoon = half === "PM" ? 12 : 0;
  const hour = half === undefined ? written : String((Number(written) % 12) + afternoon);
  const offset = zone.replace("UTC", "Z").replace(/^[+-]\d\d$/, "$&:00");
  return `${hour.padStart(2, "0")}:${minute}:${second}${offset}`;
}

/** The same local time of day, so many days later, also across a change of the clocks. */
export function daysLater(atMs: Millis, days: number): Millis {
  const date = new Date(atMs);
  return date.setDate(date.getDate() + days);
}
