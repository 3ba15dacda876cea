// Decides how much of each origin's history is stored. The limits are the same on every node,
// because every node keeps the history of the whole office.

import type { Millis } from "#base/time/time";
import { PLANS, type Tier } from "./tiers.ts";

/** How many spans of an origin to keep in each tier. */
export type Retention = Readonly<Record<Tier, number>>;

/**
 * Converts the retention times to numbers of spans. Counting the spans that have readings, instead of
 * checking their age, means that a wrong clock can't make readings look too old.
 */
export function retentionOf(times: Record<"rawMs" | "minutesMs" | "hoursMs", Millis>): Retention {
  return {
    raw: Math.ceil(times.rawMs / PLANS.raw.spanMs),
    minute: Math.ceil(times.minutesMs / PLANS.minute.spanMs),
    hour: Math.ceil(times.hoursMs / PLANS.hour.spanMs),
  };
}
