// Stores the readings that a data logger sends after an outage. They are too old to count as
// current values, so they are added to the history as an import that grows with each request.
//
// An import consists of numbered blocks of readings, and a row in `importTable` that says how many
// blocks there are. New blocks only take effect when that row is written.

import { groupBy } from "#base/group-by";
import type { Reading } from "#base/readings/reading";
import { DAY_MS, HOUR_MS, type Millis } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { FeatureContext } from "#feature/feature";
import { instant } from "#feature/fields";
import { orRefuse, Refused } from "#feature/operation";
import { nodeName } from "../../nodes/node-views.ts";
import { importTable } from "../tables.ts";
import type { BlockStore } from "./block-store.ts";
import type { PastReadings } from "./blocks.ts";
import { ImportDraft } from "./draft.ts";
import { findImportablePeriod } from "./period.ts";

/** A new import begins after this time, so that old readings can be deleted a month at a time. */
const IMPORT_MS_MAX = 30 * DAY_MS;
/** Requests are rate-limited, because each causes a write to the SD card of every Pi. */
const REQUESTS_PER_SECOND = 5;
const REQUESTS_BURST = 300;
/** A longer pause between two readings is a gap, unless the sensor's own interval is longer. */
const GUESSED_INTERVAL_MS_MAX = HOUR_MS;

export interface LateReading extends Pick<Reading, "sensor" | "kind" | "value" | "everyMs"> {
  readonly room: string;
  /** When it was measured, in Unix milliseconds. */
  readonly atMs: Millis;
}

export class LateReadings {
  private readonly limit = new TokenBucket(REQUESTS_PER_SECOND, REQUESTS_BURST);
  /** The growing import. Only this process adds to it, so no two blocks get the same number. */
  private draft: ImportDraft | undefined;

  constructor(
    private readonly context: FeatureContext,
    private readonly store: BlockStore,
  ) {}

  /** Saves one or more readings to the card, or throws `Refused` with 422, 429 or 507. */
  add(readings: readonly LateReading[]): void {
    const { context } = this;
    const [oldestMs] = findImportablePeriod(context);
    if (readings.some(({ atMs }) => atMs < oldestMs)) {
      const date = instant(oldestMs).slice(0, 10);
      throw new Refused(
        422,
        `The history doesn't keep readings from before ${date}. Check the sender's clock.`,
      );
    }
    if (!this.limit.take(1, context.clock.monotonicMs())) {
      const detail = "Late readings are arriving too quickly. Send many of them in each request.";
      throw new Refused(429, detail, undefined, { "Retry-After": "1" });
    }

    const draft = this.findOpenDraft() ?? this.startDraft(oldestMs);
    draft.add(groupIntoSeries(readings));
    orRefuse(importTable.set(context, draft.id, draft.row));
    this.draft = draft;
  }

  /**
   * Returns the growing import, unless it was deleted or is too old. It is also abandoned if its
   * row doesn't count all stored blocks, as after a failed write.
   */
  private findOpenDraft(): ImportDraft | undefined {
    const { context, draft } = this;
    const row = draft && importTable.get(context.replica, draft.id);
    if (draft === undefined || row?.blocks !== this.store.file.countBlocks(draft.id))
      return undefined;
    return context.clock.wallMs() - row.createdMs < IMPORT_MS_MAX ? draft : undefined;
  }

  /**
   * Starts a new import, and deletes the late readings that are too old to keep.
   *
   * If this Pi's clock were years ahead, everything would look too old. However, `add` would then
   * have refused the logger's readings, so deleting is safe here.
   */
  private startDraft(oldestMs: Millis): ImportDraft {
    const { context } = this;
    for (const { key, value } of importTable.rows(context.replica)) {
      // Uploaded files have a digest, and are left alone.
      if (value.digest === undefined && value.toMs < oldestMs)
        importTable.set(context, key, undefined);
    }
    return new ImportDraft(context, this.store, nodeName(context.replica, context.self) ?? "");
  }
}

/** Groups readings into series, and estimates each interval from the median pause. */
function groupIntoSeries(all: readonly LateReading[]): PastReadings[] {
  const sorted = all.toSorted((left, right) => left.atMs - right.atMs);
  const groups = groupBy(sorted, ({ room, sensor, kind }) => `${room} ${sensor} ${kind}`);

  return [...groups.values()].map((readings) => {
    const { room, sensor, kind, everyMs } = readings[0] as LateReading;
    const pauses = readings.slice(1).map(({ atMs }, index) => atMs - (readings[index]?.atMs ?? 0));
    const medianMs = pauses.sort((left, right) => left - right)[Math.floor(pauses.length / 2)] ?? 0;
    const intervalMs = Math.max(everyMs, Math.min(medianMs, GUESSED_INTERVAL_MS_MAX));
    return { room, sensor, kind, intervalMs, readings };
  });
}
