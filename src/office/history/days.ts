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
 * The quality of a Pi's day is its best tier's place in this list, from 1, or 0 without any.
 * Minutes come last, because a Pi publishes them only when its day is complete.
 */
const QUALITIES: readonly Tier[] = ["hour", "raw", "minute"];
export const ONLY_HOURS = QUALITIES.indexOf("hour") + 1;
/** A report reads a fetched day within this time. */
const READ_MS = 5 * MINUTE_MS;
/** How long the report of today waits for missed readings. */
const OPEN_HOURS_MS_MAX = 10 * SECOND_MS;

/** The history by whole UTC days, for reports. A day is named by its start. */
export class HistoryDays {
  constructor(
    private readonly context: FeatureContext,
    private readonly file: HistoryFile,
    private readonly recorder: Recorder,
    private readonly publisher: Publisher,
    private readonly catchUp: CatchUp,
    /** Draws what is stored here. Call `fetchDay` first. */
    readonly charts: Charts,
  ) {}

  series(): readonly SeriesName[] {
    this.recorder.load();
    return [...this.recorder.index.all()].flatMap(({ name }) =>
      name.room === NO_ROOM ? [] : name,
    );
  }

  /** The quality in which each Pi has published a day, also a removed Pi. */
  published(dayMs: Millis): ReadonlyMap<NodeId, number> {
    const { replica } = this.context;
    const pis = [...[...replica.origins()].map(({ origin }) => origin), ...replica.retiredNodes()];
    const qualityOf = (pi: NodeId) => QUALITIES.findLastIndex((tier) => this.has(pi, tier, dayMs));
    return new Map(pis.map((pi) => [pi, qualityOf(pi) + 1]));
  }

  /** Whether a day and its summary were deleted for lack of space. */
  isDeleted(dayMs: Millis): boolean {
    return this.recorder.space.isDeleted({ tier: "hour", startMs: dayMs }, DAY_MS);
  }

  /** Whether a Pi offers the minutes of a day. */
  hasPublished(pi: NodeId, dayMs: Millis): boolean {
    return this.has(pi, "minute", dayMs);
  }

  /**
   * Fetches a Pi's day and the day before it, and returns the quality that is here now. They stay
   * at least until another day is fetched.
   */
  async fetchDay(pi: NodeId, dayMs: Millis): Promise<number> {
    this.recorder.load();
    this.recorder.inUse = { fromMs: dayMs - DAY_MS, toMs: dayMs + DAY_MS };
    this.recorder.space.spareFor(READ_MS);
    for (const tier of QUALITIES.toReversed().filter((one) => this.has(pi, one, dayMs))) {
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

  /** The text that was saved for a day, unless it is damaged. */
  saved(dayMs: Millis): string | undefined {
    const row = this.file.day(dayMs);
    const isIntact = row && equalBytes(this.context.hash(row.body), row.hash);
    return isIntact ? fromUtf8(row.body) : undefined;
  }

  /** The texts that some neighbours have saved for a day. Nobody has checked them. */
  async savedByPeers(dayMs: Millis): Promise<readonly string[]> {
    return (await this.catchUp.fetchSavedDays(dayMs)).flatMap((body) => fromUtf8(body) ?? []);
  }

  save(startMs: Millis, text: string): void {
    const body = utf8(text);
    this.file.commit({ day: { startMs, hash: this.context.hash(body), body } });
  }

  private has(pi: NodeId, tier: Tier, dayMs: Millis): boolean {
    return this.publisher.publishedIn(pi, tier, dayMs, dayMs + DAY_MS).length > 0;
  }
}
