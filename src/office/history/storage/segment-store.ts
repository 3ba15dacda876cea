import type { Hash } from "#base/rendezvous";
import { CLOCK_SET_S, type Millis, SECOND_MS } from "#base/time/time";
import type { OpenHour } from "../readings.ts";
import { type Bucket, mergeReadings, rollUp } from "./bucket.ts";
import type { HistoryFile, Seal, SegmentRow } from "./file-port.ts";
import {
  BUCKETS_MAX,
  decodePacked,
  decodeSegment,
  encodeSegment,
  type PackedSegment,
  packSegment,
  type Segment,
} from "./segment.ts";
import type { SeriesState } from "./series-index.ts";
import { finerThan, PLANS, type Tier } from "./tiers.ts";

/** Creates segments from readings, and reads them from the file. */
export class SegmentStore {
  constructor(
    private readonly file: HistoryFile,
    private readonly hash: Hash,
  ) {}

  /** Merges the stored and the open readings of an hour. Undefined if there are none. */
  hour(state: SeriesState, startMs: Millis, open: OpenHour | undefined): Segment | undefined {
    const stored = this.read(state, "raw", startMs);
    if (open === undefined && stored === undefined) return undefined;
    const readings = open === undefined ? [] : [...open.readings()];
    const buckets = mergeReadings(stored?.buckets ?? [], readings).slice(0, BUCKETS_MAX);
    const holdMs = Math.max(stored?.holdMs ?? 0, open?.holdMs ?? 0);
    return { series: state.name, tier: "raw", startMs, holdMs, buckets };
  }

  /**
   * Rolls up a span from the stored finer tier, one segment in each step. Undefined if there is
   * none.
   */
  *rolled(state: SeriesState, tier: Tier, startMs: Millis): Generator<void, Segment | undefined> {
    const { from, spanMs } = PLANS[tier];
    if (from === undefined) return undefined;
    // Reading an early roll-up completes it.
    const early = this.read(state, tier, startMs);
    if (early !== undefined) return early;

    const buckets: Bucket[] = [];
    let holdMs = 0;
    for (let atMs = startMs; atMs < startMs + spanMs; atMs += PLANS[from].spanMs) {
      const finer = this.read(state, from, atMs);
      if (finer === undefined) continue;
      buckets.push(...rollUp(finer.buckets, tier));
      holdMs = Math.max(holdMs, finer.holdMs);
      yield;
    }
    if (buckets.length === 0) return undefined;
    // No bucket contains parts of two segments.
    return { series: state.name, tier, startMs, holdMs, buckets };
  }

  /** An early roll-up of a span, with all readings before `toMs`. */
  rolledEarly(state: SeriesState, tier: Tier, startMs: Millis, toMs: Millis): SegmentRow {
    const [row] = this.file.segments({ series: state.number, tier, fromMs: startMs, toMs });
    const empty = { series: state.name, tier, startMs, holdMs: 0, buckets: [] };
    const known = (row && this.decode(state, row)) ?? empty;
    return this.row(state, this.completed(state, known, toMs), "early");
  }

  row(state: SeriesState, segment: Segment, seal: Seal): SegmentRow {
    const { tier, startMs } = segment;
    const body = encodeSegment(segment);
    return { series: state.number, tier, startMs, seal, hash: this.hash(body), body };
  }

  read(state: SeriesState, tier: Tier, startMs: Millis): Segment | undefined {
    return this.range(state, tier, startMs, startMs + 1)[0];
  }

  /** The start of the oldest segment that is finer than hours. Infinity if there is none. */
  fineMs({ number: series }: SeriesState): Millis {
    const all = { series, fromMs: CLOCK_SET_S * SECOND_MS, toMs: Number.MAX_SAFE_INTEGER };
    const firstMs = (tier: Tier) => this.file.heads({ ...all, tier })[0]?.startMs ?? Infinity;
    return Math.min(firstMs("minute"), firstMs("raw"));
  }

  /** The segments of `range`, packed. */
  packed(state: SeriesState, tier: Tier, fromMs: Millis, toMs: Millis): readonly PackedSegment[] {
    const rows = this.file.segments({ series: state.number, tier, fromMs, toMs });
    return rows.flatMap(({ seal, body, hash, startMs }) => {
      const isFinal = seal === "sealed" && Buffer.compare(this.hash(body), hash) === 0;
      const read = isFinal ? decodePacked(body) : undefined;
      if (read?.ok && read.value.startMs === startMs && read.value.tier === tier) return read.value;
      // The plain way knows what to do with unfinished and damaged segments.
      return this.range(state, tier, startMs, startMs + 1).map(packSegment);
    });
  }

  /** Segments that start in a range, without damaged ones. */
  range(state: SeriesState, tier: Tier, fromMs: Millis, toMs: Millis): readonly Segment[] {
    const rows = this.file.segments({ series: state.number, tier, fromMs, toMs });
    return rows.flatMap((row) => {
      const segment = this.decode(state, row);
      if (segment === undefined || row.seal !== "early") return segment ?? [];
      return this.completed(state, segment, row.startMs + PLANS[tier].spanMs);
    });
  }

  /** Adds the finer segments and open hours before `toMs` to an early roll-up. */
  private completed(state: SeriesState, early: Segment, toMs: Millis): Segment {
    const { tier, startMs } = early;
    const open = [...state.open].filter(([atMs]) => atMs >= startMs && atMs < toMs);
    const finer = [
      ...finerThan(tier).flatMap((one) => this.range(state, one, startMs, toMs)),
      ...open.flatMap(([atMs, hour]) => this.hour(state, atMs, hour) ?? []),
    ];

    // Several tiers can have the same readings, so the bucket with the most of them stays.
    const byStart = new Map(early.buckets.map((bucket) => [bucket.atMs, bucket]));
    for (const bucket of finer.flatMap(({ buckets }) => rollUp(buckets, tier))) {
      if (bucket.count >= (byStart.get(bucket.atMs)?.count ?? 0)) byStart.set(bucket.atMs, bucket);
    }

    const buckets = [...byStart.values()].sort((one, other) => one.atMs - other.atMs);
    const holdMs = Math.max(early.holdMs, ...finer.map((one) => one.holdMs));
    return { ...early, holdMs, buckets };
  }

  private decode(state: SeriesState, row: SegmentRow): Segment | undefined {
    const { body, hash, tier, startMs } = row;
    const isWhole = Buffer.compare(this.hash(body), hash) === 0;
    const decoded = isWhole ? decodeSegment(body) : undefined;
    if (decoded?.ok && decoded.value.startMs === startMs && decoded.value.tier === tier) {
      return decoded.value;
    }
    // After the damaged segment is deleted, a peer sends it again.
    this.file.commit({ drop: [{ series: state.number, tier, startMs }] });
    return undefined;
  }
}
