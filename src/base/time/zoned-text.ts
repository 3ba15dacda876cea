// Formats a time in a given time zone. It avoids `localDate` from `week.ts`, which would add
// Temporal to the dashboard's bundle.

import type { Millis } from "./time.ts";

/**
 * Returns a local time in a form that people can type back in, such as "2026-11-21 08:00". Seconds
 * are included unless they are 0. For an unknown zone, it returns the time in UTC, followed by
 * "UTC".
 */
export function zonedText(zone: string, wallMs: Millis): string {
  try {
    // Swedish dates are written as in ISO 8601.
    const style = { timeZone: zone, dateStyle: "short", timeStyle: "medium" } as const;
    return new Date(wallMs).toLocaleString("sv-SE", style).replace(/:00$/, "");
  } catch {
    return `${zonedText("UTC", wallMs)} UTC`;
  }
}
