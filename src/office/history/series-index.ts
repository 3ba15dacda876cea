import type { NodeId } from "../../base/id.ts";
import type { Millis } from "../../base/time.ts";
import type { HistoryFile, NumberedSeries } from "./file-port.ts";
import { decodeJournal, type JournalReading, OpenHour } from "./readings.ts";
import type { SeriesName } from "./segment.ts";
import { spanStart } from "./tiers.ts";

/** Maximum number of series of one origin, and of all. Guesses: 200 Pis with 40 each. */
const SERIES_PER_ORIGIN_MAX = 256;
const SERIES_MAX = 8_192;

/** A series, with the readings of its open hours. */
export interface SeriesState extends NumberedSeries {
  readonly open: Map<Millis, OpenHour>;
}

/** All known series, with their open hours in memory. */
export class SeriesIndex {
  /** No open hour of an origin begins before this time. */
  readonly oldestOpenMs = new Map<NodeId, Millis>();
  private readonly byNumber = new Map<number, SeriesState>();
  private readonly byOrigin = new Map<NodeId, SeriesState[]>();
  /** Not in the file yet. */
  private unsavedSeries: SeriesState[] = [];
  private highest = 0;

  /** Reads the series and the journal. */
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

  /** Finds or adds a series. Undefined if there are too many. */
  find(name: SeriesName): SeriesState | undefined {
    const all = this.ofOrigin(name.origin);
    const known = all.find(
      ({ name: { sensor, kind, room } }) =>
        kind === name.kind && sensor === name.sensor && room === name.room,
    );
    if (known !== undefined) return known;
    if (all.length >= SERIES_PER_ORIGIN_MAX || this.byNumber.size >= SERIES_MAX) return undefined;
    const state = this.insert({ number: this.highest + 1, name });
    this.unsavedSeries.push(state);
    return state;
  }

  add(
    state: SeriesState,
    { atMs, steps, holdMs }: Omit<JournalReading, "series">,
  ): "added" | "full" {
    const startMs = spanStart("raw", atMs);
    let hour = state.open.get(startMs);
    if (hour === undefined) {
      hour = new OpenHour();
      state.open.set(startMs, hour);
      this.noteOpen(state.name.origin, startMs);
    }
    return hour.add(atMs, steps, holdMs);
  }

  /** Updates `oldestOpenMs` after hours were closed. */
  findOldestOpen(): void {
    this.oldestOpenMs.clear();
    for (const { name, open } of this.all()) {
      for (const startMs of open.keys()) this.noteOpen(name.origin, startMs);
    }
  }

  origins(): Iterable<NodeId> {
    return this.byOrigin.keys();
  }

  /** Removes the series of an origin. Their numbers are not used again before a restart. */
  forget(origin: NodeId): readonly SeriesState[] {
    const deleted = this.ofOrigin(origin);
    for (const { number } of deleted) this.byNumber.delete(number);
    this.oldestOpenMs.delete(origin);
    this.byOrigin.delete(origin);
    this.unsavedSeries = this.unsavedSeries.filter(({ name }) => name.origin !== origin);
    return deleted;
  }

  unsaved(): readonly NumberedSeries[] {
    return this.unsavedSeries.map(({ number, name }) => ({ number, name }));
  }

  saved(): void {
    this.unsavedSeries = [];
  }

  /** Marks all series as not in the file, because the file was lost. */
  unsaveAll(): void {
    this.unsavedSeries = [...this.all()];
  }

  /** The readings of all open hours. */
  *openReadings(): IterableIterator<JournalReading> {
    for (const { number: series, open } of this.all()) {
      for (const hour of open.values()) {
        const { holdMs } = hour;
        for (const { atMs, sum: steps } of hour.readings()) yield { series, atMs, steps, holdMs };
      }
    }
  }

  private noteOpen(origin: NodeId, startMs: Millis): void {
    this.oldestOpenMs.set(origin, Math.min(startMs, this.oldestOpenMs.get(origin) ?? Infinity));
  }

  private insert({ number, name }: NumberedSeries): SeriesState {
    const state = { number, name, open: new Map() };
    this.byNumber.set(number, state);
    this.byOrigin.set(name.origin, [...this.ofOrigin(name.origin), state]);
    this.highest = Math.max(this.highest, number);
    return state;
  }
}
