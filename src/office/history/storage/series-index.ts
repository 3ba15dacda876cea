// Keeps all known series of the history in memory. A series is one kind of reading from one sensor
// in one room, and its "origin" is the node that reports it. Limits prevent a faulty or hostile
// node from using up the memory.
//
// A series collects its readings in "open hours". When an hour is over, it is closed, and stored in
// the history file as a whole. Until then, the file's "journal" lets its readings survive a
// restart. A reading's `steps` is its value as a whole number, and `holdMs` is the longest expected
// time until the next one.
//
// Readings normally arrive in entries that their origin has signed. Missed readings of an open hour
// are fetched from a peer, unsigned. These have lower limits, so they can't crowd out signed ones.

import type { NodeId } from "#base/id";
import type { Limit } from "#base/problems/fault";
import type { Millis } from "#base/time/time";
import { decodeJournal, type JournalReading, OpenHour } from "../readings.ts";
import type { HistoryBatch, HistoryFile, NumberedSeries } from "./file-port.ts";
import { BUCKETS_MAX, type SeriesName } from "./segment.ts";
import { spanStart } from "./tiers.ts";

/**
 * The hashes of this many series fit into one message. That is enough for 500 devices on 8 Pis,
 * where each Pi may report 190 devices, each with five kinds of reading and a series of failures.
 */
export const SERIES_PER_ORIGIN_MAX = 1_400;
/** The limit for the whole office. It is five times what 1,000 devices need. */
const SERIES_MAX = 16_384;
/** Above this fraction of either limit, series that have ended are deleted to make room. */
const CROWDED_SHARE = 0.9;
/** An offer can add series up to this fraction, so it can't bring back those that were deleted. */
export const OFFERED_QUOTA = 0.85;
/** The limit for one series. It only has more than two if a clock is wrong or a disk fails. */
const OPEN_HOURS_MAX = 26;
/** Estimates of the memory that open hours need. */
const HOUR_BYTES = 1_024;
const READING_BYTES = 8;
/** The limit for one origin: seven hours of 40 series with a reading a second. */
const ORIGIN_BYTES_MAX = 8 * 2 ** 20;
/** Limits for the unsigned readings that peers add. An hour of 200 Pis needs about 4 MB. */
const UNSIGNED_BYTES_MAX = { origin: 2 * 2 ** 20, all: 16 * 2 ** 20 };
/** The fraction of the limits on series and readings per hour that unsigned data may fill. */
const UNSIGNED_QUOTA = 0.5;

/**
 * The limits that cause signed readings to be lost.
 * - `too-many-series`: a new series was refused.
 * - `history-deleted`: a series that had ended was deleted to make room.
 * - `history-has-gaps`: a series had too many open hours, so one was dropped.
 * - `history-flooded`: a reading was dropped, because its hour or its origin's memory was full.
 */
export type HistoryLimit = Extract<Limit, "too-many-series" | `history-${string}`>;

interface Usage {
  bytes: number;
  /** The part of `bytes` that unsigned readings take. */
  unsignedBytes: number;
}

/** A series, with the readings of its open hours. */
export interface SeriesState extends NumberedSeries {
  /** The open hours, by their start times. */
  readonly open: Map<Millis, OpenHour>;
  /** The memory that the origin's open hours use. All series of the origin share this object. */
  readonly usage: Usage;
}

export class SeriesIndex {
  /** No open hour of an origin begins before this time. */
  readonly oldestOpenMs = new Map<NodeId, Millis>();
  private readonly byNumber = new Map<number, SeriesState>();
  /** Every reading is looked up here. Nested maps avoid building a string key each time. */
  private readonly bySensor = new Map<NodeId, Map<string, readonly SeriesState[]>>();
  private readonly byOrigin = new Map<NodeId, SeriesState[]>();
  private readonly byRoom = new Map<string, readonly SeriesState[]>();
  /** The series that haven't been written to the file yet. */
  private unsavedSeries: SeriesState[] = [];
  private highestNumber = 0;
  private readonly usages = new Map<NodeId, Usage>();
  private readonly onLimit: (limit: HistoryLimit, name: SeriesName) => void;

  constructor(onLimit: (limit: HistoryLimit, name: SeriesName) => void) {
    this.onLimit = onLimit;
  }

  /** Reads the series from the file, and rebuilds their open hours from the journal. */
  load(file: HistoryFile): void {
    for (const series of file.series()) this.insert(series);
    for (const block of file.journal()) {
      for (const reading of decodeJournal(block)) {
        const state = this.byNumber.get(reading.series);
        if (state !== undefined) this.add(state, reading);
      }
    }
  }

  all(): IterableIterator<SeriesState> {
    return this.byNumber.values();
  }

  get(number: number): SeriesState | undefined {
    return this.byNumber.get(number);
  }

  ofOrigin(origin: NodeId): readonly SeriesState[] {
    return this.byOrigin.get(origin) ?? [];
  }

  ofRoom(room: string): readonly SeriesState[] {
    return this.byRoom.get(room) ?? [];
  }

  ofSensor({ origin, sensor }: Pick<SeriesName, "origin" | "sensor">): readonly SeriesState[] {
    return this.bySensor.get(origin)?.get(sensor) ?? [];
  }

  /**
   * Finds a series, or adds it if it is new. Returns undefined for a new series if the fraction
   * `quota` of a limit on the number of series is already used.
   */
  find(name: SeriesName, quota = 1): SeriesState | undefined {
    for (const known of this.ofSensor(name)) {
      if (known.name.kind === name.kind && known.name.room === name.room) return known;
    }

    if (this.hasReachedQuota(name.origin, quota)) {
      // Only signed readings use the full quota, and only their loss is reported.
      if (quota === 1) this.onLimit("too-many-series", name);
      return undefined;
    }

    const state = this.insert({ number: this.highestNumber + 1, name });
    this.unsavedSeries.push(state);
    return state;
  }

  /** Whether a series should be deleted if it has ended, because new ones will need its place. */
  isEvictable({ name, open }: SeriesState): boolean {
    return open.size === 0 && this.hasReachedQuota(name.origin, CROWDED_SHARE);
  }

  /** Deletes a series to make room, and reports that to `onLimit`. */
  forget(state: SeriesState): void {
    const { number, name } = state;
    this.byNumber.delete(number);

    const others = this.ofSensor(name).filter((other) => other !== state);
    if (others.length > 0) this.bySensor.get(name.origin)?.set(name.sensor, others);
    else this.bySensor.get(name.origin)?.delete(name.sensor);
    this.byOrigin.set(
      name.origin,
      this.ofOrigin(name.origin).filter((other) => other !== state),
    );

    const roommates = this.ofRoom(name.room).filter((other) => other !== state);
    if (roommates.length > 0) this.byRoom.set(name.room, roommates);
    else this.byRoom.delete(name.room);
    this.onLimit("history-deleted", name);
  }

  /** Finds or adds the series for an hour of unsigned readings. Returns undefined at a limit. */
  findForUnsigned(name: SeriesName, startMs: Millis): SeriesState | undefined {
    const allBytes = [...this.usages.values()].reduce((sum, usage) => sum + usage.unsignedBytes, 0);
    const originBytes = this.usages.get(name.origin)?.unsignedBytes ?? 0;
    if (allBytes >= UNSIGNED_BYTES_MAX.all) return undefined;
    if (originBytes >= UNSIGNED_BYTES_MAX.origin) return undefined;

    const state = this.find(name, UNSIGNED_QUOTA);
    const isFull = state?.open.size === OPEN_HOURS_MAX && !state.open.has(startMs);
    return isFull ? undefined : state;
  }

  /** Adds a reading that a peer sent without a signature. */
  addUnsigned(state: SeriesState, reading: Omit<JournalReading, "series">): "added" | "full" {
    const startMs = spanStart("raw", reading.atMs);
    const size = state.open.get(startMs)?.size ?? 0;
    if (size >= UNSIGNED_QUOTA * BUCKETS_MAX || this.add(state, reading) === "full") return "full";

    const hour = state.open.get(startMs) as OpenHour;
    state.usage.unsignedBytes += READING_BYTES + (hour.unsigned === 0 ? HOUR_BYTES : 0);
    hour.unsigned += 1;
    return "added";
  }

  /**
   * Adds a reading to its open hour. If that opens too many hours, the hour that is furthest from
   * the reading is dropped.
   */
  add(
    state: SeriesState,
    { atMs, steps, holdMs }: Omit<JournalReading, "series">,
  ): "added" | "full" {
    const { usage } = state;
    const startMs = spanStart("raw", atMs);
    let hour = state.open.get(startMs);
    if (usage.bytes >= ORIGIN_BYTES_MAX || hour?.size === BUCKETS_MAX) {
      this.onLimit("history-flooded", state.name);
      return "full";
    }

    if (hour === undefined) {
      if (state.open.size >= OPEN_HOURS_MAX) this.dropFurthest(state, startMs);
      usage.bytes += HOUR_BYTES;
      hour = new OpenHour();
      state.open.set(startMs, hour);
      this.noteOpen(state.name.origin, startMs);
    }

    hour.add(atMs, steps, holdMs);
    usage.bytes += READING_BYTES;
    return "added";
  }

  /** Recomputes `oldestOpenMs` and the memory usage. Call this after closing hours. */
  recount(): void {
    for (const usage of this.usages.values()) {
      usage.bytes = 0;
      usage.unsignedBytes = 0;
    }
    this.oldestOpenMs.clear();

    for (const { name, open, usage } of this.all()) {
      for (const [startMs, { size, unsigned }] of open) {
        this.noteOpen(name.origin, startMs);
        usage.bytes += HOUR_BYTES + size * READING_BYTES;
        if (unsigned > 0) usage.unsignedBytes += HOUR_BYTES + unsigned * READING_BYTES;
      }
    }
  }

  /** Writes a batch together with the series that the file lacks. Returns whether that worked. */
  saveWith(file: HistoryFile, batch: HistoryBatch): boolean {
    const { ok } = file.commit({ ...batch, series: this.unsavedSeries });
    if (ok) this.unsavedSeries = [];

    return ok;
  }

  /** Call this when the file was lost, so that all series are written to the new file. */
  markAllUnsaved(): void {
    this.unsavedSeries = [...this.all()];
  }

  *openReadings(): IterableIterator<JournalReading> {
    for (const { number: series, open } of this.all()) {
      for (const hour of open.values()) {
        const { holdMs } = hour;
        for (const { atMs, sum: steps } of hour.readings()) yield { series, atMs, steps, holdMs };
      }
    }
  }

  private dropFurthest({ name, open, usage }: SeriesState, fromMs: Millis): void {
    const firstMs = Math.min(...open.keys());
    const lastMs = Math.max(...open.keys());
    const startMs = fromMs - firstMs > lastMs - fromMs ? firstMs : lastMs;
    usage.bytes -= HOUR_BYTES + (open.get(startMs)?.size ?? 0) * READING_BYTES;
    open.delete(startMs);
    this.onLimit("history-has-gaps", name);
  }

  private hasReachedQuota(origin: NodeId, quota: number): boolean {
    const isOriginFull = this.ofOrigin(origin).length >= quota * SERIES_PER_ORIGIN_MAX;
    return isOriginFull || this.byNumber.size >= quota * SERIES_MAX;
  }

  private noteOpen(origin: NodeId, startMs: Millis): void {
    this.oldestOpenMs.set(origin, Math.min(startMs, this.oldestOpenMs.get(origin) ?? Infinity));
  }

  private insert({ number, name }: NumberedSeries): SeriesState {
    const usage = this.usages.get(name.origin) ?? { bytes: 0, unsignedBytes: 0 };
    this.usages.set(name.origin, usage);

    const state = { number, name, open: new Map(), usage };
    this.byNumber.set(number, state);
    const sensors = this.bySensor.get(name.origin) ?? new Map();
    this.bySensor.set(name.origin, sensors.set(name.sensor, [...this.ofSensor(name), state]));
    this.byOrigin.set(name.origin, [...this.ofOrigin(name.origin), state]);
    this.byRoom.set(name.room, [...this.ofRoom(name.room), state]);
    this.highestNumber = Math.max(this.highestNumber, number);
    return state;
  }
}
