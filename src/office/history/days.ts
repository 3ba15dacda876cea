// Gives reports access to the history in whole UTC days. It fetches a day's readings from other
// Pis, and stores the summary that a report computes for the day. A day is identified by its start
// time.
//
// A "tier" is a resolution in which readings are stored: raw, by the minute, or by the hour. A Pi
// "publishes" a finished period of its readings by announcing its hash, so that other Pis can fetch
// it. An "open" hour isn't finished yet.

import { equalBytes, fromUtf8, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { atMost } from "#base/time/deadline";
import { DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Charts } from "./charts.ts";
import type { CatchUp } from "./exchange/catch-up.ts";
import type { Publisher } from "./exchange/publisher.ts";
import { NO_ROOM } from "./readings.ts";
import type { Recorder } from "./recorder.ts";
import type { HistoryFile } from "./storage/file-port.ts";
import type { SeriesName } from "./storage/segment.ts";
import type { Tier } from "./storage/tiers.ts";

/**
 * The tiers from the worst to the best. The "quality" of a Pi's day is the position of its best
 * tier in this list, starting at 1, or 0 if there is no data. Minutes rank highest, because a Pi
 * only publishes them once the day is complete.
 */
const QUALITIES: readonly Tier[] = ["hour", "raw", "minute"];
/** The quality of a day for which only hourly values exist. */
export const ONLY_HOURS = QUALITIES.indexOf("hour") + 1;
/** How long a fetched day is protected from deletion, so that a report has time to read it. */
const READ_MS = 5 * MINUTE_MS;
/** How long today's report waits for missed readings. */
const OPEN_HOURS_MS_MAX = 10 * SECOND_MS;

export class HistoryDays {
  constructor(
    private readonly context: FeatureContext,
    private readonly file: HistoryFile,
    private readonly recorder: Recorder,
    private readonly publisher: Publisher,
    private readonly catchUp: CatchUp,
    /** Only reads the history that is stored on this node, so call `fetchDay` first. */
    readonly charts: Charts,
  ) {}

  /** Returns the names of all stored series that belong to a room. */
  series(): readonly SeriesName[] {
    this.recorder.load();
    return [...this.recorder.index.all()]
      .map(({ name }) => name)
      .filter(({ room }) => room !== NO_ROOM);
  }

  /** Returns the quality in which each Pi has published a day, including removed Pis. */
  published(dayMs: Millis): ReadonlyMap<NodeId, number> {
    const { replica } = this.context;
    const pis = [...[...replica.origins()].map(({ origin }) => origin), ...replica.retiredNodes()];
    const qualityOf = (pi: NodeId) =>
      QUALITIES.findLastIndex((tier) => this.hasPublishedTier(pi, tier, dayMs)) + 1;
    return new Map(pis.map((pi) => [pi, qualityOf(pi)]));
  }

  /** Whether a day and its summary were deleted for lack of space. */
  isDeleted(dayMs: Millis): boolean {
    return this.recorder.space.isDeleted({ tier: "hour", startMs: dayMs }, DAY_MS);
  }

  /** Whether a Pi has published the minutes of a day, which means that the day is complete. */
  hasPublished(pi: NodeId, dayMs: Millis): boolean {
    return this.hasPublishedTier(pi, "minute", dayMs);
  }

  /**
   * Fetches a Pi's readings for a day, and returns the quality that this node now has. The day
   * before is fetched too, because people who came then may still be in a room.
   */
  async fetchDay(pi: NodeId, dayMs: Millis): Promise<number> {
    this.recorder.load();
    // Protect both days from the retention limits until another day is fetched, and postpone
    // deletions for lack of space.
    this.recorder.inUse = { fromMs: dayMs - DAY_MS, toMs: dayMs + DAY_MS };
    this.recorder.space.spareFor(READ_MS);

    const bestTiersFirst = QUALITIES.toReversed().filter((tier) =>
      this.hasPublishedTier(pi, tier, dayMs),
    );
    for (const tier of bestTiersFirst) {
      if (!(await this.catchUp.fetchRange(pi, tier, dayMs, dayMs + DAY_MS))) continue;
      await this.catchUp.fetchRange(pi, tier, dayMs - DAY_MS, dayMs);
      return QUALITIES.indexOf(tier) + 1;
    }
    return 0;
  }

  /** Fetches what this Pi missed of the hours that are still open, up to a time limit. */
  async fetchOpenHours(): Promise<void> {
    const { openHours } = this.catchUp;
    const work = async () => {
      for (const pi of [...openHours.origins()]) await openHours.fill(pi);
    };
    await atMost(this.context.timers, OPEN_HOURS_MS_MAX, work());
  }

  /** Returns the saved summary of a day, or undefined if it is missing or damaged. */
  saved(dayMs: Millis): string | undefined {
    const row = this.file.day(dayMs);
    const isIntact = row && equalBytes(this.context.hash(row.body), row.hash);
    return isIntact ? fromUtf8(row.body) : undefined;
  }

  /** Fetches the summaries that a few peers have saved for a day. They are not verified. */
  async savedByPeers(dayMs: Millis): Promise<readonly string[]> {
    return (await this.catchUp.fetchSavedDays(dayMs)).flatMap((body) => fromUtf8(body) ?? []);
  }

  /** Saves the summary of a day, with a hash to detect damage. */
  save(startMs: Millis, text: string): void {
    const body = utf8(text);
    this.file.commit({ day: { startMs, hash: this.context.hash(body), body } });
  }

  private hasPublishedTier(pi: NodeId, tier: Tier, dayMs: Millis): boolean {
    return this.publisher.publishedIn(pi, tier, dayMs, dayMs + DAY_MS).length > 0;
  }
}
