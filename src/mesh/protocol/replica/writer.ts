// Turns this node's writes into numbered, signed entries, and begins new incarnations.
//
// An incarnation is one series of writes by one process, and a dot is a write's position in it.
// Each incarnation begins with a start record, followed by copies of the node's current values. It
// leaves out tombstones (records of deletions) where that is safe, which garbage-collects them.
//
// Incarnations also recover lost writes. Suppose that a node is restored from a backup, and its
// peers send it entries that it wrote after that backup. It then begins an incarnation that merges
// those with its own. Such entries can also come from a clone, which is a second process that runs
// from a copy of this node's SD card.

import type { NodeId } from "#base/id";
import type { Random } from "#base/random";
import type { Millis } from "#base/time/time";
import { compareDots, compareWrites, type Dot, type Entry, writeOf } from "./entry.ts";
import type { EntryCodec } from "./entry-codec.ts";
import {
  decodeIncarnationStart,
  encodeIncarnationStart,
  INCARNATION_KEY,
  type IncarnationStart,
  mergedBy,
  nextIncarnation,
} from "./incarnation-start.ts";
import { MergedWrites } from "./merged-writes.ts";
import { POOL_LIMITS } from "./origin-limits.ts";
import type { HeldEntry, OriginState } from "./origin-state.ts";
import type { Replica } from "./replica.ts";

/**
 * Once a node has more tombstones than this, and more tombstones than live keys, it begins a new
 * incarnation without them.
 */
export const DELETED_KEYS_MAX = 64;
/**
 * More tombstones than this are too many, however many live keys there are. On a node with many
 * settings, the tombstones of its hosts would otherwise use up the space for its readings.
 */
export const DELETED_KEYS_CEILING = POOL_LIMITS.reports.entries / 4;

export interface WriterOptions {
  readonly self: NodeId;
  readonly credential: Uint8Array;
  /** A random ID that is generated each time the process starts. */
  readonly boot: string;
  /** True if the data folder comes from another machine. */
  readonly moved: boolean;
  readonly random: Random;
  readonly codec: EntryCodec;
  sign(body: Uint8Array): Uint8Array;
  /**
   * Converts a value that another process wrote, for example by marking a reading as stale. Returns
   * undefined to drop the value.
   */
  carryOver(key: string, value: Uint8Array): Uint8Array | undefined;
  /** Updates the age inside a value that is written again after `ageMs`. */
  aged?(key: string, value: Uint8Array, ageMs: Millis): Uint8Array;
  /** Combines a key's concurrent values. If it returns undefined, one of them wins. */
  mergeForks?(entries: readonly Entry[]): Uint8Array | undefined;
  /** The highest incarnation reserved so far by any process with this data folder. */
  readonly reserved: number;
  /** Saves the number of a new incarnation, before its first entry exists. */
  reserve(incarnation: number): void;
}

/**
 * The writer of an entry that carries this node's identity: this process ("none"), a former
 * process, or a clone.
 */
export type ForeignEntry = "none" | "former" | "clone";

/** A value that an incarnation begins with. */
interface Copy {
  readonly key: string;
  /** Undefined for a tombstone. */
  readonly value: Uint8Array | undefined;
  /** The dot of the write that first created the value. Undefined if it counts as a new write. */
  readonly written: Dot | undefined;
}

/**
 * Creates all of this node's entries.
 *
 * Each process writes its own incarnations, and never changes those of another process. When
 * entries from another process arrive, `begin` merges both sets of entries into a new incarnation.
 */
export class EntryWriter {
  private incarnation = 0;
  private seq = 0;
  private readonly ownIncarnations = new Set<number>();
  private hasClone = false;
  /**
   * True if this process started after a clone had been flagged. The restart clears the alert, even
   * if some of the clone's entries arrive late.
   */
  private readonly isRestartAfterClone: boolean;
  private readonly replica: Replica;
  private readonly options: WriterOptions;

  constructor(replica: Replica, options: WriterOptions) {
    this.replica = replica;
    this.options = options;
    this.isRestartAfterClone = replica.incarnationStart(options.self)?.clone === 1;
  }

  /**
   * Begins a new incarnation, which copies this node's current values from all known incarnations.
   * Returns the entries to broadcast.
   */
  begin(nowMs: Millis, wallMs: Millis): readonly Entry[] {
    const { self, random, credential, boot, moved, reserve } = this.options;
    const state = this.replica.state(self);

    // Move our clock past all earlier writes, and find the highest incarnation of another process.
    // If that process is still running, `inReplyTo` shows it that it has a clone (see
    // `onForeignEntry`).
    let inReplyTo = 0;
    for (const { entry } of state?.rows.values() ?? []) {
      const { stamp, dot } = entry;
      this.replica.clock.observe(stamp, stamp.wallMs);
      if (!this.ownIncarnations.has(dot.incarnation)) {
        inReplyTo = Math.max(inReplyTo, dot.incarnation);
      }
    }

    const merged = state?.knownWrites() ?? new MergedWrites();
    const copies = this.copies(merged, nowMs);

    this.incarnation = nextIncarnation(this.highestIncarnation(), random.next());
    this.seq = 0;
    reserve(this.incarnation);
    this.ownIncarnations.add(this.incarnation);

    const start = encodeIncarnationStart({
      // The number of entries that the incarnation begins with, including this start record.
      base: copies.length + 1,
      credential,
      boot,
      inReplyTo,
      moved: moved ? 1 : 0,
      clone: this.hasClone ? 1 : undefined,
      merged: merged.ranges(),
      mergedUpTo: merged.completeUpTo.incarnation === 0 ? undefined : merged.completeUpTo,
      pools: 1,
    });
    return [{ key: INCARNATION_KEY, value: start, written: undefined }, ...copies].map((copy) => {
      const entry = this.sign(copy.key, copy.value, wallMs, copy.written);
      this.replica.join(entry, nowMs, wallMs, "just signed");
      return entry;
    });
  }

  /** Writes or deletes a key. Returns the entries to broadcast. */
  write(
    key: string,
    value: Uint8Array | undefined,
    nowMs: Millis,
    wallMs: Millis,
  ): readonly Entry[] {
    return this.apply(this.sign(key, value, wallMs), nowMs, wallMs);
  }

  /**
   * Creates and signs the next entry, which has no effect until you pass it to `apply`. For a copy,
   * `written` is the dot of the original write.
   */
  sign(key: string, value: Uint8Array | undefined, wallMs: Millis, written?: Dot): Entry {
    const { self, codec, sign } = this.options;
    this.seq += 1;
    const dot = { incarnation: this.incarnation, seq: this.seq };
    const stamp = this.replica.tick(wallMs);
    const body = codec.encode({ origin: self, key, dot, written, stamp, value });
    return { origin: self, key, dot, written, stamp, value, body, signature: sign(body) };
  }

  /**
   * Stores the entry that `sign` has just made, and begins a new incarnation if there are now too
   * many tombstones. Returns the entries to broadcast.
   */
  apply(entry: Entry, nowMs: Millis, wallMs: Millis): readonly Entry[] {
    this.replica.join(entry, nowMs, wallMs, "just signed");
    if (entry.value !== undefined || !this.hasTooManyDeleted()) return [entry];
    return [entry, ...this.begin(nowMs, wallMs)];
  }

  /** Works out who wrote a received entry with this node's identity, and notes any clone. */
  onForeignEntry(entry: Entry): ForeignEntry {
    if (this.ownIncarnations.has(entry.dot.incarnation)) return "none";
    const start = entry.key === INCARNATION_KEY ? decodeIncarnationStart(entry.value) : undefined;
    if (start === undefined) return "former";
    // Only a process that is running at the same time can have seen one of our incarnations.
    const isClone = this.ownIncarnations.has(start.inReplyTo);
    if (isClone || (start.clone === 1 && !this.isRestartAfterClone)) this.hasClone = true;
    return isClone ? "clone" : "former";
  }

  /** Checks whether another process's incarnation has merged this process's latest write. */
  isMergedInto(start: IncarnationStart, { incarnation }: Dot): boolean {
    return mergedBy(start, incarnation).has(this.position());
  }

  /** Returns the dot of this process's latest write. */
  position(): Dot {
    return { incarnation: this.incarnation, seq: this.seq };
  }

  /** Returns the values that a new incarnation begins with, given the writes that it merges. */
  private copies(merged: MergedWrites, nowMs: Millis): readonly Copy[] {
    const { self, mergeForks } = this.options;
    const state = this.replica.state(self);
    if (state === undefined) return [];
    const values = mergeIncarnations(state, (incarnation) => this.ownIncarnations.has(incarnation));
    // Keep the tombstones if an incarnation stays unmerged, because it may still have older values
    // for the deleted keys.
    const needsTombstones = !state.isIncludedIn(merged);

    return [...values].flatMap(([key, { held, isRewritten, forks }]): readonly Copy[] => {
      const combined = forks.length > 1 ? mergeForks?.(forks) : undefined;
      if (combined !== undefined) return [{ key, value: combined, written: undefined }];

      const written = isRewritten ? undefined : writeOf(held.entry);
      if (held.entry.value === undefined) {
        return needsTombstones ? [{ key, value: undefined, written }] : [];
      }
      // Don't copy a private value, such as a secret, that has since been replaced.
      if (this.replica.isRedacted(held.entry)) return [];
      const value = this.valueOf(held, nowMs);
      return value === undefined ? [] : [{ key, value, written }];
    });
  }

  /** Returns an entry's value as this process should rewrite it, with its age updated. */
  private valueOf({ entry, heardMs }: HeldEntry, nowMs: Millis): Uint8Array | undefined {
    const { carryOver, aged } = this.options;
    const { key, dot } = entry;
    const value =
      entry.value === undefined || this.ownIncarnations.has(dot.incarnation)
        ? entry.value
        : carryOver(key, entry.value);
    return value === undefined ? undefined : (aged?.(key, value, nowMs - heardMs) ?? value);
  }

  private highestIncarnation(): number {
    const { self, reserved } = this.options;
    return Math.max(
      this.incarnation,
      reserved,
      this.replica.state(self)?.highestIncarnation() ?? 0,
    );
  }

  private hasTooManyDeleted(): boolean {
    let deleted = 0;
    let live = 0;
    for (const { entry } of this.replica.state(this.options.self)?.held.values() ?? []) {
      if (entry.value === undefined) deleted += 1;
      else live += 1;
    }
    return deleted > Math.max(DELETED_KEYS_MAX, Math.min(live, DELETED_KEYS_CEILING));
  }
}

/** The value that a new incarnation carries forward for a key. */
interface MergedValue {
  readonly held: HeldEntry;
  /**
   * True if this process wrote the value concurrently with a later write by another process. The
   * value is then treated as a new write, so that it replaces the other value everywhere.
   */
  readonly isRewritten: boolean;
  /** The entries of all concurrent values, including `held`. */
  readonly forks: readonly Entry[];
}

/**
 * Merges an origin's values from all of its incarnations, including tombstones.
 *
 * A value is superseded if an incarnation had seen its write and continued without it, because the
 * key was overwritten or deleted. If several values remain, they are concurrent. This process then
 * keeps its own value if it has one, and otherwise the latest write wins. A copied value therefore
 * never replaces a value that was written after it. The caller may still combine the values.
 *
 * This is an observed-remove map (Almeida, Shoker and Baquero, "Delta State Replicated Data Types",
 * JPDC 2018, section 7).
 */
function mergeIncarnations(
  state: OriginState,
  isOwn: (incarnation: number) => boolean,
): ReadonlyMap<string, MergedValue> {
  const byKey = Map.groupBy(state.rows.values(), ({ entry }) => entry.key);
  byKey.delete(INCARNATION_KEY);
  const values = new Map<string, MergedValue>();
  for (const [key, rows] of byKey) {
    const current = rows.filter(({ entry }) => !state.hasEnded(entry)).sort(byWrite);
    const latest = current.at(-1);
    const own = current.filter(({ entry }) => isOwn(writeOf(entry).incarnation)).at(-1);
    const held = own ?? latest;
    if (held === undefined) continue;

    const isRewritten = own !== undefined && latest !== undefined && !isSameWrite(own, latest);
    // An incomplete incarnation's entries stay after a merge, but our later value includes them.
    const forks = current.filter(({ heardMs }) => own === undefined || heardMs >= own.heardMs);
    values.set(key, { held, isRewritten, forks: forks.map(({ entry }) => entry) });
  }
  return values;
}

function isSameWrite(left: HeldEntry, right: HeldEntry): boolean {
  return compareDots(writeOf(left.entry), writeOf(right.entry)) === 0;
}

function byWrite(left: HeldEntry, right: HeldEntry): number {
  return compareWrites(left.entry, right.entry);
}
