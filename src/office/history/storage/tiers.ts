import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";

/** The resolution of stored readings: each reading, minutes, or hours. */
export type Tier = "raw" | "minute" | "hour";

export const TIERS: readonly Tier[] = ["raw", "minute", "hour"];

export interface TierPlan {
  /** Length of a bucket. Raw buckets are single readings. */
  readonly bucketMs: Millis;
  /** Length of a segment. It starts at a multiple of this since 1970. */
  readonly spanMs: Millis;
  /** The tier that this one is rolled up from. */
  readonly from?: Tier;
}

/**
 * Chosen so that a segment has some kilobytes in each tier: small enough for one message, and large
 * enough that its hash adds little. The exact lengths are guesses.
 */
export const PLANS: Readonly<Record<Tier, TierPlan>> = {
  raw: { bucketMs: 1, spanMs: HOUR_MS },
  minute: { bucketMs: MINUTE_MS, spanMs: DAY_MS, from: "raw" },
  hour: { bucketMs: HOUR_MS, spanMs: 10 * DAY_MS, from: "minute" },
};

/** The tier that this one is rolled up to. */
export function coarserThan(tier: Tier): Tier | undefined {
  return TIERS[TIERS.indexOf(tier) + 1];
}

/** The finest first. */
export function finerThan(tier: Tier): readonly Tier[] {
  return TIERS.slice(0, TIERS.indexOf(tier));
}

/** The start of the segment that contains a time. */
export function spanStart(tier: Tier, atMs: Millis): Millis {
  const { spanMs } = PLANS[tier];
  return Math.floor(atMs / spanMs) * spanMs;
}

/** Reports go back this far, so that a month can be compared with that of a year before. */
export const REPORT_DAYS = 400;
