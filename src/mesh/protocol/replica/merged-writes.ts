import { compareDots, type Dot, NO_DOT } from "./entry.ts";

/** Sequence numbers from `first` to `last`, inclusive. */
export interface Interval {
  readonly first: number;
  readonly last: number;
}

/** With more intervals, the highest are dropped, and anti-entropy fetches them again. */
const INTERVALS_MAX = 64;

/**
 * The known sequence numbers of one incarnation. A counter is not enough, because entries can
 * arrive out of order.
 */
export class Intervals {
  private list: Interval[];

  constructor(intervals: readonly Interval[] = []) {
    this.list = [...intervals];
  }

  has(seq: number): boolean {
    for (const { first, last } of this.list) {
      if (seq <= last) return seq >= first;
    }
    return false;
  }

  covers(first: number, last: number): boolean {
    return this.list.some((interval) => interval.first <= first && last <= interval.last);
  }

  /** Adds the numbers from `first` to `last`. The range may be empty. */
  add(first: number, last: number): void {
    if (last < first || this.extend(first, last)) return;
    let low = first;
    let high = last;
    const apart: Interval[] = [];
    for (const interval of this.list) {
      if (interval.last + 1 < low || high + 1 < interval.first) apart.push(interval);
      else {
        low = Math.min(low, interval.first);
        high = Math.max(high, interval.last);
      }
    }
    apart.push({ first: low, last: high });
    this.list = apart.sort((left, right) => left.first - right.first).slice(0, INTERVALS_MAX);
  }

  /** Fast path: most numbers follow the last interval. */
  private extend(first: number, last: number): boolean {
    const at = this.list.length - 1;
    const highest = this.list[at];
    if (highest === undefined || highest.last + 1 !== first) return false;
    this.list[at] = { first: highest.first, last };
    return true;
  }

  /** The highest number without a gap below it, or 0 if 1 is missing. */
  prefix(): number {
    const lowest = this.list[0];
    return lowest?.first === 1 ? lowest.last : 0;
  }

  /** The highest known number, or 0. */
  highest(): number {
    return this.list.at(-1)?.last ?? 0;
  }

  toJSON(): readonly Interval[] {
    return this.list;
  }
}

export interface WriteRange extends Interval {
  readonly incarnation: number;
}

/**
 * With more ranges, the lowest incarnations are rounded up: all writes up to there count as merged.
 * Only a clone that is this many restarts behind could lose writes. 0.5 KiB.
 */
export const MERGED_RANGES_MAX = 32;

/**
 * A set of writes of one origin, usually all that an incarnation includes. A list and not only the
 * highest dot, because two clones write at the same time, and each knows only a part.
 */
export class MergedWrites {
  private readonly incarnations = new Map<number, Intervals>();

  /** Contains all writes up to `upTo`, and those in `ranges`. */
  constructor(
    private upTo: Dot = NO_DOT,
    ranges: readonly WriteRange[] = [],
  ) {
    for (const { incarnation, first, last } of ranges) this.add(incarnation, first, last);
  }

  has(dot: Dot): boolean {
    return (
      compareDots(dot, this.upTo) <= 0 ||
      this.incarnations.get(dot.incarnation)?.has(dot.seq) === true
    );
  }

  /** Whether the set contains all these writes of an incarnation. */
  includes(incarnation: number, writes: Intervals): boolean {
    return writes
      .toJSON()
      .every(
        ({ first, last }) =>
          compareDots({ incarnation, seq: last }, this.upTo) <= 0 ||
          this.incarnations.get(incarnation)?.covers(first, last) === true,
      );
  }

  add(incarnation: number, first: number, last: number): void {
    if (compareDots({ incarnation, seq: last }, this.upTo) <= 0) return;
    const known = this.incarnations.get(incarnation) ?? new Intervals();
    known.add(first, last);
    this.incarnations.set(incarnation, known);
  }

  addAll(other: MergedWrites): void {
    if (compareDots(other.upTo, this.upTo) > 0) this.roundUp(other.upTo);
    for (const { incarnation, first, last } of other.ranges()) this.add(incarnation, first, last);
    this.limit();
  }

  /** Everything up to here is in the set. */
  get completeUpTo(): Dot {
    return this.upTo;
  }

  /** The writes above `completeUpTo`. */
  ranges(): readonly WriteRange[] {
    return [...this.incarnations].flatMap(([incarnation, known]) =>
      known.toJSON().map(({ first, last }) => ({ incarnation, first, last })),
    );
  }

  /** The highest seq of an incarnation in the set, or 0. */
  lastOf(incarnation: number): number {
    if (incarnation < this.upTo.incarnation) return Number.POSITIVE_INFINITY;
    const rounded = incarnation === this.upTo.incarnation ? this.upTo.seq : 0;
    return Math.max(rounded, this.incarnations.get(incarnation)?.highest() ?? 0);
  }

  highestIncarnation(): number {
    return Math.max(this.upTo.incarnation, ...this.incarnations.keys());
  }

  private limit(): void {
    const sorted = [...this.incarnations.keys()].sort((left, right) => left - right);
    let count = this.ranges().length;
    for (const incarnation of sorted) {
      if (count <= MERGED_RANGES_MAX) return;
      const known = this.incarnations.get(incarnation);
      count -= known?.toJSON().length ?? 0;
      this.roundUp({ incarnation, seq: known?.highest() ?? 0 });
    }
  }

  private roundUp(upTo: Dot): void {
    this.upTo = upTo;
    for (const [incarnation, known] of this.incarnations) {
      if (compareDots({ incarnation, seq: known.highest() }, upTo) <= 0) {
        this.incarnations.delete(incarnation);
      }
    }
  }
}
