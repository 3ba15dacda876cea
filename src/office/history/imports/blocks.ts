// Packs imported readings into blocks, in which they are stored and copied to other Pis.
//
// A block holds one UTC day of one sensor's readings of one kind. It has two "segments" with
// different resolutions ("tiers"): one with a summary ("bucket") for each minute, and one for each
// hour. `rollUp` merges buckets into those of a coarser tier.

import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { DAY_MS, type Millis } from "#base/time/time";
import { HOLD_MS_MAX } from "../readings.ts";
import { bucketOf, rollUp, toSteps } from "../storage/bucket.ts";
import type { ImportedBlock } from "../storage/file-port.ts";
import { decodeSegment, encodeSegment, type Segment, type SeriesName } from "../storage/segment.ts";
import { spanStart } from "../storage/tiers.ts";

export interface PastReadings extends Omit<SeriesName, "origin"> {
  /** The usual time between two readings. A chart has a gap after about twice this time. */
  readonly intervalMs: Millis;
  /** Plausible values in the unit of the kind, with Unix times, in any order. */
  readonly readings: readonly { readonly atMs: Millis; readonly value: number }[];
}

/** Returns one block for each UTC day that has readings. `origin` is the Pi that received them. */
export function packBlocks(origin: NodeId, past: PastReadings): ImportedBlock[] {
  const { room, sensor, kind, intervalMs, readings } = past;
  const series = { origin, room, sensor, kind };
  // `holdMs` is the longest expected time between two readings.
  const holdMs = Math.min(HOLD_MS_MAX, Math.round(intervalMs));

  // Packing a day at a time creates few objects at once, which spares the garbage collector.
  const days = groupBy(readings, ({ atMs }) => Math.floor(atMs / DAY_MS));
  return [...days].map(([day, ofDay]) => {
    const buckets = rollUp(
      // Values are stored as whole multiples ("steps") of their kind's resolution.
      ofDay.map(({ atMs, value }) => bucketOf(atMs, toSteps(kind, value))),
      "minute",
    );
    return encodeBlock({ series, tier: "minute", startMs: day * DAY_MS, holdMs, buckets });
  });
}

/** Rebuilds a block from the minutes that another Pi has sent. Undefined if they are invalid. */
export function restoreBlock(minutes: Uint8Array): ImportedBlock | undefined {
  const decoded = decodeSegment(minutes);
  return decoded.ok && decoded.value.tier === "minute" ? encodeBlock(decoded.value) : undefined;
}

function encodeBlock(day: Segment): ImportedBlock {
  // Hourly segments cover fixed periods of ten days, so find the start of this day's period.
  const startMs = spanStart("hour", day.startMs);
  const hours: Segment = { ...day, tier: "hour", startMs, buckets: rollUp(day.buckets, "hour") };
  return {
    name: day.series,
    dayMs: day.startMs,
    minute: encodeSegment(day),
    hour: encodeSegment(hours),
  };
}
