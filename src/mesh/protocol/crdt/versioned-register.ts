// Works out which writes to a key of a last-writer-wins (LWW) map have been replaced, and which are
// concurrent. Clocks can't be trusted, so every write lists the writes that its author had seen.
//
// For example, node A writes version 1. B and C both see it, and each writes a version 2 that lists
// it. A's write is now replaced. Those of B and C are concurrent, because neither lists the other.
//
// A write's `origin` is the node that made it, and its `stamp` is its timestamp. When a node is
// removed, other nodes store "copies" of its writes, so that the values aren't lost.

import { bytes, many, nested, type RecordOf, record, uint } from "#base/bytes/tlv";
import { keyOfNodeId, type NodeId } from "#base/id";
import { compareStamps, type Stamp } from "#base/time/hlc";
import { compareTexts } from "./lattice.ts";

/** The identity of a write to a key. */
export interface WriteId {
  /** One more than the highest version that the writer had seen. Versions start at 1. */
  readonly version: number;
  readonly stamp: Stamp;
  readonly origin: NodeId;
}

/**
 * Orders concurrent writes as a last-writer-wins register does (Shapiro et al., INRIA RR-7506,
 * 2011): by timestamp, then version, and finally by origin.
 */
export function compareWriteIds(left: WriteId, right: WriteId): number {
  return (
    compareStamps(left.stamp, right.stamp) ||
    left.version - right.version ||
    compareTexts(left.origin, right.origin)
  );
}

/**
 * The maximum number of replaced writes that a write lists. Older writes are covered by `below`.
 * Each item takes up to 63 bytes, and the list must fit into an entry alongside the longest value.
 */
const SEEN_COUNT_MAX = 58;
const VERSION_MAX = Number.MAX_SAFE_INTEGER;

/** The binary fields that identify a replaced write. Each first argument is a field number. */
const seenFields = {
  origin: bytes(1, 32, 32),
  version: uint(2),
  wallMs: uint(3),
  counter: uint(4),
};

type SeenWrite = RecordOf<typeof seenFields>;
type Version = { readonly origin: string; readonly version: number };

/** Declares the record field in which a write lists the writes that it replaces. */
export const seenWrites = (id: number) => many(nested(id, record(seenFields)), SEEN_COUNT_MAX);

/** A write that lists the writes which it replaces. */
export interface Replacing<T> extends WriteId {
  readonly value: T;
  readonly seen: readonly SeenWrite[];
  /** All versions up to and including this one are replaced too. It is 0 until `seen` overflows. */
  readonly below: number;
  /** True if the write is stored in an entry of a node other than its origin. */
  readonly isCopy?: boolean;
}

/** Returns the metadata that a new write needs in order to replace all of the given writes. */
export function replacing(writes: readonly Replacing<unknown>[]): {
  readonly version: number;
  readonly seen: readonly SeenWrite[];
  readonly below: number;
} {
  const known = collectWritesToReplace(writes);
  const overflow = known.slice(SEEN_COUNT_MAX);
  return {
    version: Math.min(VERSION_MAX, Math.max(0, ...known.map(({ version }) => version)) + 1),
    seen: known.slice(0, SEEN_COUNT_MAX),
    below: Math.max(
      0,
      ...overflow.map(({ version }) => version),
      ...writes.map(({ below }) => below),
    ),
  };
}

/**
 * Returns the writes that no other write has replaced. There is more than one if some writes were
 * concurrent.
 *
 * A write identifies the writes that it replaces by their exact timestamps. If a node loses its
 * data and reuses a version number, its new write therefore isn't mistaken for a replaced one.
 *
 * A write also replaces the earlier writes of every origin that it lists. Dropping replaced writes
 * therefore never changes the result, which is what allows nodes to erase private values.
 */
export function unreplaced<W extends Replacing<unknown>>(writes: readonly W[]): W[] {
  const replaces = (later: W, earlier: W) => hasSeen(later, earlier) || outdates(later, earlier);
  return writes.filter(
    (write) => !writes.some((other) => !isSameWrite(other, write) && replaces(other, write)),
  );
}

/** Checks whether both arguments are the same write, or copies of the same write. */
export function isSameWrite(left: WriteId, right: WriteId): boolean {
  return left.origin === right.origin && isExactly({ ...left.stamp, version: left.version }, right);
}

/** Checks whether `later` had seen this version of an origin's writes, or a higher version. */
export function hasSeenVersion(later: Replacing<unknown>, { origin, version }: Version): boolean {
  return (
    version <= later.below ||
    listedWritesOfOrigin(later, origin).some((seen) => seen.version >= version)
  );
}

/** Whether `later` lists exactly the write `earlier` as replaced. */
export function hasSeen(later: Replacing<unknown>, earlier: Replacing<unknown>): boolean {
  return listedWritesOfOrigin(later, earlier.origin).some((seenWrite) =>
    isExactly(seenWrite, earlier),
  );
}

/**
 * Whether `later` replaces `earlier` indirectly, because it lists a newer write by the same origin,
 * or because its `below` covers the version.
 */
function outdates(later: Replacing<unknown>, earlier: Replacing<unknown>): boolean {
  // If `later` lists A's version 5, it also replaces A's version 3, but only if 3 has the earlier
  // timestamp. Otherwise, A may have lost its data and counted from 1 again, so that 3 is new. For
  // a copy, the version is enough, because the node that made the copy may have missed the last
  // writes of the removed origin.
  const isOutdated = listedWritesOfOrigin(later, earlier.origin).some(
    (seenWrite) =>
      seenWrite.version > earlier.version &&
      (earlier.isCopy || compareStamps(seenWrite, earlier.stamp) > 0),
  );
  const isBelow = earlier.version <= later.below && earlier.version < later.version;
  // Version numbers alone never let `later` replace a write that had already seen it.
  return (isOutdated || isBelow) && !hasSeen(earlier, later);
}

function listedWritesOfOrigin({ seen }: Replacing<unknown>, origin: string): readonly SeenWrite[] {
  const key = String(keyOfNodeId(origin));
  return seen.filter((seenWrite) => String(seenWrite.origin) === key);
}

function isExactly(
  { version, wallMs, counter }: Omit<SeenWrite, "origin">,
  write: WriteId,
): boolean {
  const { stamp } = write;
  return version === write.version && wallMs === stamp.wallMs && counter === stamp.counter;
}

/**
 * Lists the given writes, followed by the writes that they replaced, each group newest first. The
 * second group matters if this node has lost a replaced write in a crash. Other nodes may still
 * have that write, and it would count again if nothing listed it.
 */
function collectWritesToReplace(writes: readonly Replacing<unknown>[]): readonly SeenWrite[] {
  const present: SeenWrite[] = writes.flatMap((write, index) => {
    const origin = keyOfNodeId(write.origin);
    const isFirst = writes.findIndex((other) => isSameWrite(other, write)) === index;
    return origin && isFirst ? [{ ...write.stamp, origin, version: write.version }] : [];
  });

  // Of the writes that only appear in `seen` lists, we need just the newest of each origin.
  const newestByOrigin = new Map<string, SeenWrite>(
    present.map((seenWrite) => [String(seenWrite.origin), seenWrite]),
  );
  for (const seenWrite of writes.flatMap(({ seen }) => seen)) {
    const name = String(seenWrite.origin);
    if (seenWrite.version > (newestByOrigin.get(name)?.version ?? 0))
      newestByOrigin.set(name, seenWrite);
  }

  const onlyListed = [...newestByOrigin.values()].filter(
    (seenWrite) => !present.includes(seenWrite),
  );
  const newestFirst = (left: SeenWrite, right: SeenWrite) => right.version - left.version;
  return [...present.sort(newestFirst), ...onlyListed.sort(newestFirst)];
}
