import type { Millis } from "#base/time/time";
import type { Bucket } from "./bucket.ts";

const FIELDS = 5;

/**
 * Buckets in one array of numbers, sorted by time. A report reads millions, and with an object for
 * each, it spends most of its time collecting garbage. `at` must be below `length`.
 */
export class PackedBuckets {
  readonly length: number;

  private constructor(private readonly numbers: Float64Array) {
    this.length = numbers.length / FIELDS;
  }

  /** Fill all places with `set`. */
  static ofLength(length: number): PackedBuckets {
    return new PackedBuckets(new Float64Array(FIELDS * length));
  }

  static of(buckets: readonly Bucket[]): PackedBuckets {
    const packed = PackedBuckets.ofLength(buckets.length);
    for (const [at, bucket] of buckets.entries()) packed.set(at, bucket);
    return packed;
  }

  set(at: number, { atMs, count, min, max, sum }: Bucket): void {
    const { numbers } = this;
    numbers[FIELDS * at] = atMs;
    numbers[FIELDS * at + 1] = count;
    numbers[FIELDS * at + 2] = min;
    numbers[FIELDS * at + 3] = max;
    numbers[FIELDS * at + 4] = sum;
  }

  /** V8 creates no object if the caller only reads its fields. */
  get(at: number): Bucket {
    const { numbers } = this;
    return {
      atMs: numbers[FIELDS * at] as number,
      count: numbers[FIELDS * at + 1] as number,
      min: numbers[FIELDS * at + 2] as number,
      max: numbers[FIELDS * at + 3] as number,
      sum: numbers[FIELDS * at + 4] as number,
    };
  }

  unpacked(): Bucket[] {
    return Array.from({ length: this.length }, (_, at) => this.get(at));
  }

  /** The buckets that begin after the first time and before the second. They share this memory. */
  between(afterMs: Millis, beforeMs: Millis): PackedBuckets {
    const { numbers } = this;
    let from = 0;
    let to = numbers.length;
    while (from < to && (numbers[from] as number) <= afterMs) from += FIELDS;
    while (from < to && (numbers[to - FIELDS] as number) >= beforeMs) to -= FIELDS;
    return new PackedBuckets(numbers.subarray(from, to));
  }
}
