// Parses and formats durations such as "5min".

import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "./time.ts";

const UNITS: Readonly<Record<string, Millis>> = {
  ms: 1,
  s: SECOND_MS,
  sec: SECOND_MS,
  m: MINUTE_MS,
  min: MINUTE_MS,
  h: HOUR_MS,
  d: DAY_MS,
  y: 365 * DAY_MS,
};

/** At most nine digits and six decimals, so that no duration overflows. */
export const DURATION_PATTERN = /^(\d{1,9}(?:\.\d{1,6})?) ?(ms|s|sec|m|min|h|d|y)$/;

/** Converts `10s`, `5min`, `24h` or `2y` to milliseconds. Undefined if it is not a duration. */
export function parseDuration(text: string): Millis | undefined {
  const match = DURATION_PATTERN.exec(text.trim());
  const unit = UNITS[match?.[2] ?? ""];
  return unit === undefined ? undefined : Number(match?.[1]) * unit;
}

/** Formats a duration as "40 s", "90 min", "2 h" or "55 h 33 min". */
export function spanText(spanMs: Millis): string {
  const seconds = Math.max(0, Math.round(spanMs / SECOND_MS));
  if (seconds < 60) return `${seconds} s`;

  const minutes = Math.round(spanMs / MINUTE_MS);
  const hours = Math.floor(minutes / 60);
  if (minutes % 60 === 0) return `${hours} h`;
  return hours < 2 ? `${minutes} min` : `${hours} h ${minutes % 60} min`;
}

/** Formats an age like `spanText`, but rounds long ages down to whole hours or days. */
export function ageText(ageMs: Millis): string {
  if (ageMs >= 2 * DAY_MS) return `${Math.floor(ageMs / DAY_MS)} d`;
  return ageMs >= 2 * HOUR_MS ? `${Math.floor(ageMs / HOUR_MS)} h` : spanText(ageMs);
}
