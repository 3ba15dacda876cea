// Compact sets of writes, stored as ranges of sequence numbers. The replica uses them to record
// which entries it has seen, and which entries a newer incarnation has merged.
//
// An incarnation is one numbered series of a node's writes, such as those between two restarts. It
// "merges" the writes of earlier incarnations by taking over their values. A dot identifies a write
// by its incarnation and sequence number, and dots are ordered by incarnation first. "Clones" are
// Pis with the same identity, as after an SD card was copied.

import { compareDots, type Dot, NO_DOT } from "./entry.ts";

/** Sequence numbers from `first` to `last`, inclusive. */
export interface Interval {
  readonly first: number;
  readonly last: number;
}

/**
 * The maximum number of intervals. Beyond that we forget the highest ones, and a later sync with a
 * peer (anti-entropy) fetches their entries again.
 */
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

    // Combine the new range with every interval that it overlaps or touches.
    let low = first;
    let high = last;
    const separate: Interval[] = [];
    for (const interval of this.list) {
      if (interval.last + 1 < low || high + 1 < interval.first) separate.push(interval);
      else {
        low = Math.min(low, interval.first);
        high = Math.max(high, interval.last);
      }
    }
    separate.push({ first: low, last: high });
    this.list = separate.sort((left, right) => left.first - right.first).slice(0, INTERVALS_MAX);
  }

  /**
   * A fast path for the common case, in which the new numbers directly follow the last interval.
   */
  private extend(first: number, last: number): boolean {
    const lastIndex = this.list.length - 1;
    const highest = this.list[lastIndex];
    if (highest === undefined || highest.last + 1 !== first) return false;
    this.list[lastIndex] = { first: highest.first, last };
    return true;
  }

  /** Returns the highest number that has no gap below it, or 0 if the number 1 is missing. */
  prefix(): number {
    const lowest = this.list[0];
    return lowest?.first === 1 ? lowest.last : 0;
  }

  /** Returns the highest known number, or 0 if the set is empty. */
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
 * The maximum number of ranges, which take about 0.5 KiB. Beyond that, the gaps in the oldest
 * incarnations are filled in. For example, 1–5 and 8–9 become "everything up to 9", so 6 and 7
 * count as merged too. Only a clone that is this many restarts behind could lose writes as a
 * result.
 */
export const MERGED_RANGES_MAX = 32;

/**
 * A set of one origin's writes, usually those that an incarnation has merged. The highest dot alone
 * wouldn't be enough, because two clones can write at the same time, and each knows only some of
 * the other's writes.
 */
export class MergedWrites {
  private readonly incarnations = new Map<number, Intervals>();
  private upTo: Dot;

  /** Creates a set that contains all writes up to `upTo`, plus the writes in `ranges`. */
  constructor(upTo: Dot = NO_DOT, ranges: readonly WriteRange[] = []) {
    this.upTo = upTo;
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
    this.incarnations.getOrInsertComputed(incarnation, () => new Intervals()).add(first, last);
  }

  addAll(other: MergedWrites): void {
    if (compareDots(other.upTo, this.upTo) > 0) this.includeAllUpTo(other.upTo);
    for (const { incarnation, first, last } of other.ranges()) this.add(incarnation, first, last);
    this.limitRanges();
  }

  /** All writes up to and including this dot are in the set. */
  get completeUpTo(): Dot {
    return this.upTo;
  }

  /** Returns the ranges of writes above `completeUpTo`. */
  ranges(): readonly WriteRange[] {
    return [...this.incarnations].flatMap(([incarnation, known]) =>
      known.toJSON().map(({ first, last }) => ({ incarnation, first, last })),
    );
  }

  /**
   * Returns an incarnation's highest sequence number in the set. The result is 0 if there is none,
   * and Infinity if the whole incarnation lies below `completeUpTo`.
   */
  lastOf(incarnation: number): number {
    if (incarnation < this.upTo.incarnation) return Number.POSITIVE_INFINITY;
    const completeSeq = incarnation === this.upTo.incarnation ? this.upTo.seq : 0;
    return Math.max(completeSeq, this.incarnations.get(incarnation)?.highest() ?? 0);
  }

  highestIncarnation(): number {
    return Math.max(this.upTo.incarnation, ...this.incarnations.keys());
  }

  /** Folds the lowest incarnations into `upTo` until at most MERGED_RANGES_MAX ranges remain. */
  private limitRanges(): void {
    const sorted = [...this.incarnations.keys()].sort((left, right) => left - right);
    let count = this.ranges().length;
    for (const incarnation of sorted) {
      if (count <= MERGED_RANGES_MAX) return;
      const known = this.incarnations.get(incarnation);
      count -= known?.toJSON().length ?? 0;
      this.includeAllUpTo({ incarnation, seq: known?.highest() ?? 0 });
    }
  }

  private includeAllUpTo(upTo: Dot): void {
    this.upTo = upTo;
    for (const [incarnation, known] of this.incarnations) {
      if (compareDots({ incarnation, seq: known.highest() }, upTo) <= 0) {
        this.incarnations.delete(incarnation);
      }
    }
  }
}
