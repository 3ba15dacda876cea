// Computes the difference between two replicas, so that nodes can catch up on missed writes. A node
// summarises what it has in a version vector, with one position for each origin. From that vector,
// a peer works out the deltas, which contain the entries that the node is missing.
// - An origin is a node that writes entries. `OriginState.rows` holds our copies of them.
// - An incarnation is one numbered series of an origin's writes.
// - A dot identifies one write, by its incarnation and sequence number. `NO_DOT` precedes all
//   others.
// - A position is the dot up to which a node has everything. It may have later entries, after a
//   gap.
// - A digest is a hash of an origin's entries.
//
// For example, if we are at write 9 and the peer is at 5, the delta has the range from 5 to 9. It
// may only contain 7 and 9, if those overwrote 6 and 8. The range tells the peer that nothing is
// missing.

import { equalBytes } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { compareDots, type Dot, type Entry, NO_DOT } from "./entry.ts";
import { INCARNATION_KEY } from "./incarnation-start.ts";
import { bytesOf } from "./origin-limits.ts";
import type { OriginState } from "./origin-state.ts";
import type { Replica } from "./replica.ts";

/**
 * How many bytes of an origin's digest a version vector includes. Eight are enough to detect a
 * difference.
 */
export const ROW_DIGEST_BYTES = 8;

/**
 * The most bytes that one answer sends of an origin that must be sent in full. A connection is
 * closed if 1 MiB is waiting to be sent, and an origin can be several times as large.
 */
const RESENT_BYTES_MAX = 512 * 1024;

/** The order in which an origin's entries are sent. See `rank`. */
const RANK = { incarnationStart: 0, current: 1, otherIncarnation: 2 };

/** One origin's row of a version vector. */
export interface VectorRow {
  readonly origin: NodeId;
  /** No entry up to this dot is missing. */
  readonly position: Dot;
  /** The position in a newer incarnation that is still incomplete, or NO_DOT if there is none. */
  readonly pending: Dot;
  /** The first bytes of the origin's digest, to detect different entries at equal positions. */
  readonly digest: Uint8Array;
}

export type Vector = ReadonlyMap<NodeId, VectorRow>;

/**
 * Entries of one origin. Once they are applied, the receiver has everything after `from`, up to and
 * including `to`.
 */
export interface Delta {
  readonly origin: NodeId;
  readonly from: Dot;
  readonly to: Dot;
  readonly entries: readonly Entry[];
  /** True if the delta was truncated because not all entries fit. */
  readonly cut: boolean;
}

/**
 * Returns the replica's version vector, with one row per origin. Scuttlebutt calls this a digest
 * (van Renesse et al., 2008).
 */
export function vectorOf(replica: Replica): Vector {
  const rows = new Map<NodeId, VectorRow>();
  for (const state of replica.origins()) {
    rows.set(state.origin, {
      origin: state.origin,
      position: state.position(),
      pending: state.pending() ?? NO_DOT,
      digest: replica.originDigest(state.origin).subarray(0, ROW_DIGEST_BYTES),
    });
  }
  return rows;
}

/**
 * Returns the entries that a peer with the vector `theirs` is missing, up to roughly `bytesMax`
 * bytes. If not everything fits, `rest` is "more". A truncated delta has a shorter range, so that
 * the peer can request the remainder. `turn` must increase by one with each answer to the same peer
 * (see `selectPortion`).
 */
export function deltasFor(
  replica: Replica,
  theirs: Vector,
  bytesMax: number,
  turn = 0,
): { readonly deltas: readonly Delta[]; readonly rest: "more" | "none" } {
  const deltas: Delta[] = [];
  let bytesLeft = bytesMax;
  // Send small origins first, so that they don't have to wait for an origin that writes too much.
  const states = [...replica.origins()].sort((left, right) => left.rows.size - right.rows.size);
  const hasConflict = (state: OriginState) => {
    const row = theirs.get(state.origin);
    return row !== undefined && differsAtSamePosition(replica, state, row);
  };

  for (const state of states.filter((state) => !hasConflict(state))) {
    if (bytesLeft <= 0) return { deltas, rest: "more" };
    const delta = deltaOf(state, theirs.get(state.origin), bytesLeft);
    if (delta === undefined) continue;
    deltas.push(delta);
    for (const entry of delta.entries) bytesLeft -= bytesOf(entry);
    if (delta.cut) return { deltas, rest: "more" };
  }

  // Origins that must be sent in full come last. These transfers can be large, and can repeat
  // without helping, so they must not block the deltas with which the peer makes progress.
  for (const state of states.filter(hasConflict)) {
    if (bytesLeft <= 0) return { deltas, rest: "more" };
    const all = [...state.rows.values()].map(({ entry }) => entry);
    const portion = selectPortion(allDeltasOf(state, all, bytesMax), bytesMax, turn);
    deltas.push(...portion);
    for (const entry of portion.flatMap(({ entries }) => entries)) bytesLeft -= bytesOf(entry);
  }
  return { deltas, rest: "none" };
}

/** Checks whether a peer with this vector has entries that this replica is missing. */
export function lacksFrom(replica: Replica, theirs: Vector): boolean {
  for (const row of theirs.values()) {
    if (replica.isRetired(row.origin)) continue;
    const state = replica.state(row.origin);
    if (state === undefined) return true;
    const order = compareDots(row.position, state.position());
    if (order > 0 || (order === 0 && digestDiffers(replica, row))) return true;
    if (compareDots(row.pending, state.pending() ?? state.position()) > 0) return true;
  }
  return false;
}

function digestDiffers(replica: Replica, row: VectorRow): boolean {
  const ours = replica.originDigest(row.origin).subarray(0, ROW_DIGEST_BYTES);
  return !equalBytes(ours, row.digest);
}

/**
 * Detects equal positions with different entries, which means that one side's position is wrong. In
 * that case, we send all of the origin's entries.
 */
function differsAtSamePosition(replica: Replica, state: OriginState, row: VectorRow): boolean {
  return compareDots(state.position(), row.position) === 0 && digestDiffers(replica, row);
}

/**
 * Returns as many of an origin's deltas as one answer can carry, which is usually all of them. The
 * receiver's position doesn't change, so it can't ask for the rest. Each turn therefore sends the
 * next portion, and the nodes keep comparing until their digests are equal.
 */
function selectPortion(all: readonly Delta[], bytesMax: number, turn: number): readonly Delta[] {
  const size = Math.max(1, Math.floor(RESENT_BYTES_MAX / bytesMax));
  const first = (turn % Math.ceil(all.length / size)) * size;
  return all.slice(first, first + size);
}

/**
 * Splits all entries of an origin into deltas of up to `bytesMax` bytes.
 *
 * Each delta carries a range within one incarnation, so that a node that has lost its files can
 * distinguish overwritten entries from missing ones.
 */
function allDeltasOf(
  state: OriginState,
  entries: readonly Entry[],
  bytesMax: number,
): readonly Delta[] {
  const pieces: Entry[][] = [];
  let usedBytes = 0;
  for (const entry of [...entries].sort((left, right) => compareDots(left.dot, right.dot))) {
    const isSameIncarnation = pieces.at(-1)?.[0]?.dot.incarnation === entry.dot.incarnation;
    if (!isSameIncarnation || usedBytes + bytesOf(entry) > bytesMax) {
      pieces.push([]);
      usedBytes = 0;
    }
    pieces.at(-1)?.push(entry);
    usedBytes += bytesOf(entry);
  }

  // A piece's range runs from the end of the previous piece to its own last entry, but only as far
  // as we have no gaps ourselves. If that leaves nothing, the range is empty (NO_DOT).
  return pieces.map((piece, index) => {
    const before = pieces[index - 1]?.at(-1)?.dot;
    const { incarnation, seq } = piece.at(-1)?.dot ?? NO_DOT;
    const { first = 1, last = 0 } = state.completeRange(incarnation) ?? {};
    const sent = before?.incarnation === incarnation ? before.seq : 0;
    const from = { incarnation, seq: Math.max(first - 1, sent) };
    const to = { incarnation, seq: Math.min(last, seq) };
    const range = from.seq < to.seq ? { from, to } : { from: NO_DOT, to: NO_DOT };
    return { origin: state.origin, ...range, entries: piece, cut: false };
  });
}

/** Returns the entries of one origin that a peer lacks, according to the peer's vector `row`. */
function deltaOf(
  state: OriginState,
  row: VectorRow | undefined,
  bytesMax: number,
): Delta | undefined {
  const position = state.position();
  const from = row === undefined ? NO_DOT : row.position;
  const hasPeerCaughtUp = row !== undefined && compareDots(position, from) <= 0;
  // Even a peer that has reached our position may lack entries that we have beyond a gap. We send
  // those with an empty range, which makes no claim about the gap.
  if (hasPeerCaughtUp && !hasEntriesAfter(state, from)) return undefined;

  const lacking = [...state.rows.values()]
    .map(({ entry }) => entry)
    .filter(({ dot }) => compareDots(dot, from) > 0 && !(row && peerHasAsPending(dot, row)))
    .sort(
      (left, right) =>
        rank(left, position) - rank(right, position) || compareDots(left.dot, right.dot),
    );
  return fitIntoDelta(state.origin, from, hasPeerCaughtUp ? from : position, lacking, bytesMax);
}

/**
 * Builds the delta for the range from `from` to `position`. If the `lacking` entries exceed
 * `bytesMax`, it only has the first of them, and a shorter range.
 */
function fitIntoDelta(
  origin: NodeId,
  from: Dot,
  position: Dot,
  lacking: readonly Entry[],
  bytesMax: number,
): Delta | undefined {
  const entries: Entry[] = [];
  let usedBytes = 0;
  for (const entry of lacking) {
    if (entries.length > 0 && usedBytes + bytesOf(entry) > bytesMax) {
      // The first entry of an incarnation is sent ahead of the others regardless of its dot, so it
      // must not extend the range.
      const last = entries.findLast((sent) => rank(sent, position) === RANK.current)?.dot ?? from;
      const to = compareDots(last, position) < 0 ? last : position;
      return { origin, from, to, entries, cut: true };
    }
    entries.push(entry);
    usedBytes += bytesOf(entry);
  }

  if (entries.length === 0 && compareDots(position, from) <= 0) return undefined;
  return { origin, from, to: position, entries, cut: false };
}

function hasEntriesAfter(state: OriginState, position: Dot): boolean {
  for (const { entry } of state.rows.values()) {
    if (compareDots(entry.dot, position) > 0) return true;
  }
  return false;
}

/**
 * Whether the peer already has this write, as part of an incarnation that it is still receiving.
 */
function peerHasAsPending(dot: Dot, row: VectorRow): boolean {
  return dot.incarnation === row.pending.incarnation && dot.seq <= row.pending.seq;
}

/**
 * Defines the sending order. The first entries of incarnations come first, then the current
 * incarnation, and then the rest. A vector doesn't show how much of an older incarnation has
 * arrived, so sending those entries earlier would repeat the same first part forever.
 */
function rank({ key, dot }: Entry, position: Dot): number {
  if (key === INCARNATION_KEY) return RANK.incarnationStart;
  return dot.incarnation === position.incarnation ? RANK.current : RANK.otherIncarnation;
}
