import type { NodeId } from "#base/id";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { SpanId } from "./exchange/manifest.ts";
import { OriginClocks } from "./origin-clocks.ts";
import { encodeJournal, JournalBlock, newReadings } from "./readings.ts";
import type { Slices, Steps } from "./slices.ts";
import type { HistoryFile, SegmentId, SegmentRow } from "./storage/file-port.ts";
import type { RetentionLimits } from "./storage/retention.ts";
import type { Segment, SeriesName } from "./storage/segment.ts";
import type { SegmentStore } from "./storage/segment-store.ts";
import { type HistoryLimit, SeriesIndex, type SeriesState } from "./storage/series-index.ts";
import { Space } from "./storage/space.ts";
import { coarserThan, PLANS, spanStart, TIERS, type Tier } from "./storage/tiers.ts";

/** How often to write new readings to the card. A power cut loses the readings since then. */
export const FLUSH_MS = MINUTE_MS;
/** How often to check for hours that can be closed. */
export const CHECK_MS = 2 * SECOND_MS;
/** How long to wait for late readings of another node before closing its hour. */
const LATE_MS_MAX = 10 * SECOND_MS;
/** After a crash, neighbours send the last readings of this node within this time. */
const RECOVERY_MS = 20 * SECOND_MS;
/** Roll-ups of other nodes wait this long, so that missed readings can be fetched. */
const FETCH_MS = 10 * MINUTE_MS;
/** With at most this many open readings, the journal is rewritten. Takes 2 ms on a Pi. */
const SHORT_JOURNAL_MAX = 2_000;
/** A start reads the whole journal, so it holds at most this many closed readings per open one. */
const CLOSED_PER_OPEN_MAX = 10;
/** With more blocks than this (3 hours), the journal is always rewritten. */
const BLOCKS_MAX = 180;
/** Each commit writes the pages of the index again, so larger commits spare the card. */
const ROWS_PER_COMMIT = 32;
const DELETED_AT_ONCE = 64;
/**
 * Each check rolls up and trims this many series. All of a large office took a slow Pi over a
 * minute, in which it closed no hour (measured).
 */
const SERIES_PER_CHECK = 32;

export interface RecorderParts {
  readonly self: NodeId;
  readonly file: HistoryFile;
  readonly segments: SegmentStore;
  readonly slices: Slices;
  readonly clock: Clock;
  retention(series: SeriesName): RetentionLimits;
  /** Whether peers may still send the span, or one that it is rolled up from. */
  isAwaited(span: SpanId): boolean;
  /** Called when a span of this node itself was closed. */
  onSealed(tier: Tier, startMs: Millis): void;
  /** Called when one of this node's own roll-ups was deleted in order to create it again. */
  onReopened(tier: Tier, startMs: Millis): void;
  /** Whether no more readings will come, because the device was removed or moved. */
  hasEnded(series: SeriesName): boolean;
  onLimit(limit: HistoryLimit, series: SeriesName): void;
}

interface ClosedHour {
  readonly state: SeriesState;
  readonly row: SegmentRow;
  /** How many readings it had when the row was created. */
  readonly size: number;
}

/**
 * Stores the readings of all nodes. Readings of the current hour are in memory and in a journal on
 * the disk. Later they become segments, which are rolled up to minutes and hours. When an hour of
 * another node ends depends on the times in its readings, not on this node's clock.
 */
export class Recorder {
  readonly index = new SeriesIndex((limit, name) => this.parts.onLimit(limit, name));
  readonly clocks = new OriginClocks();
  readonly space: Space;
  /** Until then (monotonic), a chart needs the segments that it has fetched. */
  keepUntilMs: Millis = 0;
  /** Segments of this time stay however old they are, because a report is reading them. */
  inUse = { fromMs: 0, toMs: 0 };
  /** The latest known time on each origin's clock. */
  private readonly latest = new Map<NodeId, Millis>();
  private unwritten: JournalBlock | undefined;
  /** A block could not be written. Its readings are still in their open hours. */
  private hasLostBlock = false;
  /** No hour of this node itself is closed before this time (monotonic). */
  private closeOwnAfterMs: Millis = 0;
  /** Approximate number of blocks in the journal. */
  private blocks = 0;
  /** Readings in the journal whose hours are closed. */
  private closedReadings = 0;
  /** The starts of this node's own hours that are being closed. */
  private readonly unreportedHours = new Set<Millis>();
  private isLoaded = false;
  private readonly dueSeries = new Set<number>();
  private dayMs: Millis = 0;
  private isWorking = false;
  private movedAside: string | undefined;

  constructor(private readonly parts: RecorderParts) {
    this.space = new Space({ ...parts, index: this.index, clocks: this.clocks });
  }

  /** Reads the file. Later calls do nothing. */
  load(): void {
    if (this.isLoaded) return;
    this.index.load(this.parts.file);
    const { failure, movedAside } = this.parts.file.state();
    // If the file can't be read yet, new series could get numbers that are already in use there.
    const isUnread = failure === "read-only" || failure === "full";
    if (isUnread && this.index.all().next().done) return;
    this.isLoaded = true;
    this.space.load();
    this.movedAside = movedAside;
    for (const { number } of this.index.all()) this.dueSeries.add(number);
    const hasOpen = this.index.ofOrigin(this.parts.self).some(({ open }) => open.size > 0);
    if (hasOpen) this.closeOwnAfterMs = this.parts.clock.monotonicMs() + RECOVERY_MS;
  }

  /** Reads the file if needed. While this is false, new series would get numbers in use. */
  isReady(): boolean {
    this.load();
    return this.isLoaded;
  }

  /** Checks in the next runs what can be rolled up for an origin. */
  checkRollUps(origin: NodeId): void {
    for (const { number } of this.index.ofOrigin(origin)) this.dueSeries.add(number);
  }

  record(entries: readonly Entry[]): void {
    const { clock } = this.parts;
    const wallMs = clock.wallMs();
    const nowMs = clock.monotonicMs();
    for (const reading of entries.flatMap(newReadings)) {
      this.load();
      if (!this.isLoaded) continue;
      const { name, atMs } = reading;
      this.latest.set(name.origin, atMs);
      this.clocks.observe(name.origin, atMs, wallMs, nowMs);
      const state = this.index.find(name);
      if (state === undefined || this.isSealed(state, atMs)) continue;
      if (this.index.add(state, reading) === "full") continue;
      this.unwritten ??= new JournalBlock();
      this.unwritten.add(state.number, reading);
    }
  }

  /** Adds the readings that a peer has and this node missed. */
  addFromPeer({ series, startMs, holdMs, buckets }: Segment): void {
    this.load();
    const state = this.isLoaded ? this.index.findForUnsigned(series, startMs) : undefined;
    if (state === undefined || this.isSealed(state, startMs)) return;
    const known = this.parts.segments.hour(state, startMs, state.open.get(startMs));
    const knownMs = new Set(known?.buckets.map(({ atMs }) => atMs));
    for (const { atMs, sum: steps } of buckets) {
      const reading = { atMs, steps, holdMs };
      if (knownMs.has(atMs) || this.index.addUnsigned(state, reading) === "full") continue;
      this.unwritten ??= new JournalBlock();
      this.unwritten.add(state.number, reading);
    }
  }

  /** An origin has closed all hours up to this time, and sends no more readings for them. */
  noteClosed(origin: NodeId, atMs: Millis): void {
    const latestMs = this.latest.get(origin) ?? 0;
    this.latest.set(origin, Math.max(latestMs, atMs + LATE_MS_MAX));
  }

  /** The latest known time on an origin's clock. */
  latestMs(origin: NodeId): Millis | undefined {
    const { self, clock } = this.parts;
    return origin === self ? clock.wallMs() : this.latest.get(origin);
  }

  flush(): void {
    if (this.hasLostBlock) this.rewriteJournal();
    if (this.unwritten === undefined) return;

    const append = this.unwritten.finish();
    this.unwritten = undefined;
    if (this.parts.file.commit({ series: this.index.unsaved(), append }).ok) {
      this.blocks += 1;
      this.index.saved();
    } else this.hasLostBlock = true;
    this.restoreLostFile();
  }

  /** Closes finished hours, rolls up segments, and deletes old ones. */
  check(): void {
    const { file } = this.parts;
    // If the file could not be read at the start, an empty commit shows whether the disk works now.
    if (!this.isLoaded && file.state().failure !== undefined && file.commit({}).ok) this.load();
    if (!this.isLoaded || this.isWorking) return;
    // Try to write again, even without new readings.
    if (file.state().failure !== undefined) this.rewriteJournal();
    // A series that has ended, as when another Pi reports its sensor, closes no more hours.
    const dayMs = spanStart("minute", this.parts.clock.wallMs());
    if (dayMs !== this.dayMs) this.checkRollUps(this.parts.self);
    this.dayMs = dayMs;
    if (this.dueSeries.size === 0 && !this.hasFinishedHour() && !this.space.isDue()) return;
    this.isWorking = true;
    this.parts.slices.run(this.runChecks());
  }

  /** Deletes the roll-up that a changed segment belongs to, so that it is created again. */
  segmentChanged({ series, tier, startMs }: SegmentId): void {
    this.dueSeries.add(series);
    this.space.noteStored({ tier, startMs });
    const coarser = coarserThan(tier);
    if (coarser === undefined) return;
    const isOwn = this.index.get(series)?.name.origin === this.parts.self;
    const range = { series, tier: coarser, fromMs: spanStart(coarser, startMs) };
    const heads = this.parts.file.heads({ ...range, toMs: range.fromMs + 1 });
    const stale = heads.filter(({ seal }) => seal === "open" || (isOwn && seal === "sealed"));
    if (stale.length === 0 || !this.hasAllSince(series, tier, range.fromMs)) return;
    if (this.space.isDeleted({ tier, startMs: range.fromMs }, PLANS[coarser].spanMs)) return;
    this.parts.file.commit({ drop: stale });
    if (isOwn) this.parts.onReopened(coarser, range.fromMs);
  }

  /**
   * Whether all segments since `startMs` should still be here, because none was old enough to
   * delete.
   */
  private hasAllSince(series: number, tier: Tier, startMs: Millis): boolean {
    const name = this.index.get(series)?.name;
    if (name === undefined) return false;
    const { file, retention } = this.parts;
    const heads = file.heads({ series, tier, fromMs: 0, toMs: Number.MAX_SAFE_INTEGER });
    const [oldest] = heads;
    const isOld = oldest !== undefined && oldest.startMs < startMs;
    return isOld || heads.length < retention(name).keepMax[tier];
  }

  private *runChecks(): Steps {
    try {
      yield* this.space.free();
      if (this.hasFinishedHour()) {
        yield* this.closeHours();
        yield* this.forgetEnded();
      }

      const due = [...this.dueSeries].slice(0, SERIES_PER_CHECK);
      for (const number of due) this.dueSeries.delete(number);
      yield* this.rollUpAndTrim(due);
      yield* this.space.free();
      yield* this.space.measure();
    } finally {
      this.isWorking = false;
    }
  }

  private *closeHours(): Steps {
    let closed: ClosedHour[] = [];
    const commit = (): boolean => {
      const put = closed.map(({ row }) => row);
      const done = this.parts.file.commit({ series: this.index.unsaved(), put });
      this.restoreLostFile();
      if (!done.ok) return false;
      this.index.saved();
      for (const { state, row, size } of closed) {
        this.segmentChanged(row);
        if (row.seal === "sealed") this.unreportedHours.add(row.startMs);
        // If a reading arrived in the meantime, the hour is closed again in the next run.
        if (state.open.get(row.startMs)?.size === size) this.dropOpen(state, row.startMs);
      }
      closed = [];
      return true;
    };
    for (const state of this.index.all()) {
      for (const startMs of this.finishedHours(state)) {
        if (this.isStoredSealed(state, startMs)) this.dropOpen(state, startMs);
        const open = state.open.get(startMs);
        const segment = open && this.parts.segments.hour(state, startMs, open);
        if (segment === undefined || open === undefined) continue;
        const row = this.parts.segments.row(state, segment, this.sealFor(state));
        closed.push({ state, row, size: open.size });
        yield;
        if (closed.length < ROWS_PER_COMMIT) continue;
        if (!commit()) return;
        yield* this.space.free();
      }
    }
    if (closed.length > 0 && !commit()) return;

    // Not earlier, because peers would try to fetch each half-closed state of the hour.
    for (const startMs of this.unreportedHours) this.parts.onSealed("raw", startMs);
    this.unreportedHours.clear();
    yield;
    this.index.recount();
    this.shortenJournal();
    yield;
  }

  private dropOpen({ open }: SeriesState, startMs: Millis): void {
    this.closedReadings += open.get(startMs)?.size ?? 0;
    open.delete(startMs);
  }

  /** Rolls up finished spans, and deletes old segments. */
  private *rollUpAndTrim(numbers: readonly number[]): Steps {
    const { file } = this.parts;
    let put: SegmentRow[] = [];
    let drop: SegmentId[] = [];
    const commit = () => {
      if (put.length + drop.length === 0) return;
      if (file.commit({ put, drop }).ok) {
        for (const row of put) {
          this.segmentChanged(row);
          this.reportSealed(row);
        }
      }
      put = [];
      drop = [];
    };
    for (const state of numbers.map((number) => this.index.get(number))) {
      if (state === undefined) continue;
      for (const row of this.rollUpsOf(state)) {
        if (row !== undefined) put.push(row);
        yield;
      }
      drop.push(...this.surplus(state));
      // Segments that are written together share one or two pages.
      if (put.length >= ROWS_PER_COMMIT || drop.length >= DELETED_AT_ONCE) {
        commit();
        yield* this.space.free();
      }
      yield;
    }
    commit();
    yield;
  }

  private *rollUpsOf(state: SeriesState): IterableIterator<SegmentRow | undefined> {
    const { file, segments } = this.parts;
    const { keepMax } = this.parts.retention(state.name);
    let hasNew = false;
    for (const tier of TIERS) {
      if (keepMax[tier] === 0) continue;
      for (const startMs of file.unrolled(state.number, tier)) {
        if (!this.isFinished(state, startMs + PLANS[tier].spanMs, FETCH_MS)) continue;
        // A part of a deleted day must not be published as the whole day.
        const isPart = this.space.isDeleted({ tier, startMs }) && this.isCut(state, tier, startMs);
        if (isPart) continue;
        if (this.parts.isAwaited({ origin: state.name.origin, tier, startMs })) continue;
        const steps = segments.rolled(state, tier, startMs);
        let step = steps.next();
        for (; !step.done; step = steps.next()) yield undefined;
        if (step.value === undefined) continue;
        hasNew = true;
        yield segments.row(state, step.value, this.sealFor(state));
      }
      // The next run rolls them up further, when they are in the file.
      if (hasNew) return;
    }
  }

  /** Whether a span has no early roll-up that holds its deleted part. */
  private isCut({ number: series }: SeriesState, tier: Tier, fromMs: Millis): boolean {
    return this.parts.file.heads({ series, tier, fromMs, toMs: fromMs + 1 }).length === 0;
  }

  private surplus(state: SeriesState): readonly SegmentId[] {
    const { keepMax, role } = this.parts.retention(state.name);
    const { number: series } = state;
    const isKept = role === "other" && this.parts.clock.monotonicMs() < this.keepUntilMs;
    if (isKept) this.dueSeries.add(series);
    return (isKept ? [] : TIERS).flatMap((tier) => {
      // A node that has no coarser tier does not wait for the roll-up.
      const exempt = tier === "raw" || role === "holder" ? "unrolled" : "none";
      const starts = this.parts.file.surplus(series, tier, keepMax[tier], exempt);
      const { fromMs, toMs } = this.inUse;
      const unused = starts.filter((atMs) => atMs >= toMs || atMs + PLANS[tier].spanMs <= fromMs);
      return unused.map((startMs) => ({ series, tier, startMs }));
    });
  }

  /** Near the limit of series, deletes those that have ended, the oldest first. */
  private *forgetEnded(): Steps {
    const { file, hasEnded } = this.parts;
    for (const state of this.index.all()) {
      if (!this.index.isInTheWay(state) || !hasEnded(state.name)) continue;
      const all = { series: state.number, fromMs: 0, toMs: Number.MAX_SAFE_INTEGER };
      const heads = TIERS.flatMap((tier) => file.heads({ ...all, tier }));
      if (file.commit({ forget: state.number }).ok) {
        // The published hashes include its segments, so no peer could fetch those spans any more.
        for (const head of heads) if (head.seal === "sealed") this.reportSealed(head);
        this.index.forget(state);
      }
      yield;
    }
  }

  /** Rewrites the journal after hours were closed, if few readings are still open. */
  private shortenJournal(): void {
    this.blocks += 1;
    let open = 0;
    for (const state of this.index.all()) for (const { size } of state.open.values()) open += size;
    const openMax = Math.max(SHORT_JOURNAL_MAX, this.closedReadings / CLOSED_PER_OPEN_MAX);
    if (open <= openMax || this.blocks > BLOCKS_MAX) this.rewriteJournal();
  }

  /** Replaces the journal with the readings of all open hours. */
  private rewriteJournal(): void {
    const journal = encodeJournal(this.index.openReadings());
    if (this.parts.file.commit({ series: this.index.unsaved(), journal }).ok) {
      this.unwritten = undefined;
      this.hasLostBlock = false;
      this.blocks = 0;
      this.closedReadings = 0;
      this.index.saved();
    }
  }

  /** After a damaged file was moved away, writes the series and open hours to the new one. */
  private restoreLostFile(): void {
    const { movedAside } = this.parts.file.state();
    if (movedAside === this.movedAside) return;
    this.movedAside = movedAside;
    this.index.unsaveAll();
    this.space.load();
    this.rewriteJournal();
  }

  /** Checks each origin's oldest open hour first, because an office has many series. */
  private hasFinishedHour(): boolean {
    for (const [origin, startMs] of this.index.oldestOpenMs) {
      if ((this.latestMs(origin) ?? 0) < startMs + PLANS.raw.spanMs) continue;
      if (this.index.ofOrigin(origin).some((one) => this.finishedHours(one).length)) return true;
    }
    return false;
  }

  private finishedHours(state: SeriesState): readonly Millis[] {
    const { spanMs } = PLANS.raw;
    const { self, clock } = this.parts;
    if (state.name.origin === self && clock.monotonicMs() < this.closeOwnAfterMs) return [];
    return [...state.open.keys()].filter((at) => this.isFinished(state, at + spanMs, LATE_MS_MAX));
  }

  private isFinished({ name }: SeriesState, endMs: Millis, graceMs: Millis): boolean {
    const latestMs = this.latestMs(name.origin) ?? 0;
    return latestMs >= endMs + (name.origin === this.parts.self ? 0 : graceMs);
  }

  private reportSealed({ series, tier, startMs }: SegmentId): void {
    const origin = this.index.get(series)?.name.origin;
    if (origin === this.parts.self) this.parts.onSealed(tier, startMs);
  }

  private sealFor({ name }: SeriesState): "sealed" | "open" {
    return name.origin === this.parts.self ? "sealed" : "open";
  }

  /** Sealed hours of other nodes don't change. A node can change and seal its own again. */
  private isSealed(state: SeriesState, atMs: Millis): boolean {
    const startMs = spanStart("raw", atMs);
    return !state.open.has(startMs) && this.isStoredSealed(state, startMs);
  }

  private isStoredSealed({ number, name }: SeriesState, fromMs: Millis): boolean {
    if (name.origin === this.parts.self) return false;
    const range = { series: number, tier: "raw", fromMs, toMs: fromMs + 1 } as const;
    return this.parts.file.heads(range).some(({ seal }) => seal === "sealed");
  }
}
