import { type Clock, DAY_MS } from "#base/time/time";
import type { HistoryFile, TierSize } from "./file-port.ts";
import type { RetentionLimits } from "./retention.ts";
import type { SeriesName } from "./segment.ts";
import type { SeriesIndex } from "./series-index.ts";
import { PLANS, REPORT_DAYS, TIERS } from "./tiers.ts";

/** A segment's hash and its place in the index. */
const ROW_BYTES = 80;
/** Pages are not filled to their end. Measured. */
const PAGE_SLACK = 1.15;
/** Ten days of hours, before the first are stored. Measured. */
const HOURS_BYTES_MAX = 2_000;

/** A part of the file that grows evenly, until its oldest rows are deleted for their age. */
export interface Growth {
  readonly days: number;
  bytesPerDay: number;
}

interface GrowthParts {
  readonly file: HistoryFile;
  readonly index: SeriesIndex;
  readonly clock: Clock;
  retention(series: SeriesName): RetentionLimits;
}

/**
 * How the file will grow if the devices go on as in the last days. Pauses after each series.
 * Undefined until a whole day is stored.
 */
export function* growthOf({
  file,
  index,
  clock,
  retention,
}: GrowthParts): Generator<void, readonly Growth[] | undefined, void> {
  const byDays = new Map<number, Growth>();
  const add = ({ count, meanBytes }: TierSize, keepMax: number, spanDays: number) => {
    if (count >= keepMax || meanBytes === 0) return;
    const days = (keepMax - count) * spanDays;
    const growth = byDays.get(days) ?? { days, bytesPerDay: 0 };
    growth.bytesPerDay += ((meanBytes + ROW_BYTES) * PAGE_SLACK) / spanDays;
    byDays.set(days, growth);
  };

  let hasWholeDay = false;
  const lastDays = file
    .starts("minute")
    .filter((atMs) => atMs <= clock.wallMs())
    .slice(-3);
  for (const { number: series, name } of index.all()) {
    const recent = { series, tier: "minute", fromMs: lastDays[0] ?? 0, toMs: Infinity } as const;
    // A series that has ended grows no more.
    if (file.heads(recent).length === 0) continue;

    const { keepMax } = retention(name);
    const minutes = file.sizeOf(series, "minute");
    // The first day began at any time.
    hasWholeDay ||= minutes.count >= Math.min(2, keepMax.minute);
    for (const tier of TIERS) {
      const size = tier === "minute" ? minutes : file.sizeOf(series, tier);
      const meanBytes = size.meanBytes || Math.min(HOURS_BYTES_MAX, 10 * minutes.meanBytes);
      add({ ...size, meanBytes }, keepMax[tier], PLANS[tier].spanMs / DAY_MS);
    }
    yield;
  }
  add(file.sizeOfDays(), REPORT_DAYS, 1);
  return hasWholeDay ? [...byDays.values()].sort((one, other) => one.days - other.days) : undefined;
}

/** Whole days until the file has grown by `bytes`. Infinity if it stops growing before. */
export function daysUntil(growth: readonly Growth[], bytes: number): number {
  let perDay = growth.reduce((sum, part) => sum + part.bytesPerDay, 0);
  let left = bytes;
  let day = 0;
  for (const { days, bytesPerDay } of growth) {
    const grown = perDay * (days - day);
    if (grown >= left) return Math.max(0, Math.floor(day + left / perDay));
    left -= grown;
    perDay -= bytesPerDay;
    day = days;
  }
  return Infinity;
}
