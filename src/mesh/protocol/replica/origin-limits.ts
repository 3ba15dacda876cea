import type { Entry } from "./entry.ts";
import { INCARNATION_KEY } from "./incarnation-start.ts";

/** Keys of one origin. One Pi sees every device of a large office. */
export const ENTRIES_PER_ORIGIN_MAX = 4_096;
/** Size of its entries, including signatures. Half a KiB per key. */
export const ORIGIN_BYTES_MAX = 2 * 1024 * 1024;

/**
 * The parts of these limits that a node may fill: with measurements, with settings, and with
 * revocations. Neither can use up the space of the next, so a full node can still revoke access.
 */
export const QUOTAS = { measurements: 0.75, settings: 0.97, revocations: 1 } as const;

export function bytesOf({ body, signature }: Entry): number {
  return body.length + signature.length;
}

/** The memory that an entry needs besides its bytes: objects, buffers and indexes. */
const ENTRY_OVERHEAD_BYTES = 1_024;

/** About how many bytes of memory entries need, by their number and their size together. */
export function weightOf(entries: number, bytes: number): number {
  return entries * ENTRY_OVERHEAD_BYTES + bytes;
}

/** All incarnations of one origin. A restart doubles its entries for a moment. */
export const ORIGIN_WEIGHT_MAX = 2 * weightOf(ENTRIES_PER_ORIGIN_MAX, ORIGIN_BYTES_MAX);

/**
 * The entries of one incarnation by key, for an origin at its limits. A flooding origin exceeds
 * them with each entry, so finding the surplus must not look at all keys.
 */
export class SortedEntries {
  private readonly entries: Entry[];
  private bytes = 0;

  /** The keys must be different. */
  constructor(entries: readonly Entry[]) {
    this.entries = entries.toSorted((left, right) => (left.key < right.key ? -1 : 1));
    for (const entry of entries) this.bytes += bytesOf(entry);
  }

  /** Adds or replaces the entry of a key, or removes it. */
  set(key: string, entry: Entry | undefined): void {
    const at = this.placeOf(key);
    const count = this.entries[at]?.key === key ? 1 : 0;
    const [former] = this.entries.splice(at, count, ...(entry === undefined ? [] : [entry]));
    this.bytes += (entry ? bytesOf(entry) : 0) - (former ? bytesOf(former) : 0);
  }

  /**
   * The key to remove next while the limits are exceeded: the last one in alphabetical order. The
   * first entry of the incarnation always stays. The order of arrival does not matter, so all nodes
   * keep the same rows, and their digests are equal.
   */
  surplus(): string | undefined {
    const fits = this.entries.length <= ENTRIES_PER_ORIGIN_MAX && this.bytes <= ORIGIN_BYTES_MAX;
    return fits ? undefined : this.entries.findLast(({ key }) => key !== INCARNATION_KEY)?.key;
  }

  /** The position of the first entry that is not before this key. */
  private placeOf(key: string): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.entries[middle] as Entry).key < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
