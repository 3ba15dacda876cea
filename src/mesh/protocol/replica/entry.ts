// Defines the entry, which is the unit of replication. An entry is a key and a value, signed by the
// node that wrote it (its origin). Each origin has its own keys, and numbers its own writes, so
// entries can be ordered without trusting any clock.

import type { NodeId } from "#base/id";
import type { Stamp } from "#base/time/hlc";

/**
 * Identifies one write of an origin. "Dot" is the usual term for this in the CRDT literature.
 * `incarnation` identifies a series of writes by one process (see `incarnation-start.ts`), and
 * `seq` numbers the writes in that series, starting at 1.
 */
export interface Dot {
  readonly incarnation: number;
  readonly seq: number;
}

/** A placeholder that sorts before every real dot. */
export const NO_DOT: Dot = { incarnation: 0, seq: 0 };

/** Compares two dots of the same origin. The result is negative if `left` is the earlier one. */
export function compareDots(left: Dot, right: Dot): number {
  return left.incarnation - right.incarnation || left.seq - right.seq;
}

/** A key and its value, signed by the node that wrote it. */
export interface Entry {
  readonly origin: NodeId;
  readonly key: string;
  readonly dot: Dot;
  /**
   * Only set if this entry is a copy. A new incarnation, as after a restart, begins by copying the
   * node's values under new dots. `written` keeps the original dot, so that the copy of an old
   * value can't beat a write that has replaced it.
   */
  readonly written?: Dot | undefined;
  /** The time of the write on a hybrid logical clock, which is the wall clock plus a counter. */
  readonly stamp: Stamp;
  /** Undefined if the origin has deleted the key. Such an entry is called a tombstone. */
  readonly value: Uint8Array | undefined;
  /** The signed bytes. We keep them unchanged, because a newer version may have added fields. */
  readonly body: Uint8Array;
  /** The 64-byte Ed25519 signature of the body. */
  readonly signature: Uint8Array;
}

/** Returns the dot of the write that originally created an entry's value. */
export function writeOf({ dot, written }: Pick<Entry, "dot" | "written">): Dot {
  return written ?? dot;
}

/**
 * Compares two entries with the same origin and key, first by their original writes and then by
 * their own dots. An incarnation has a higher number than all incarnations that its process knew
 * of, so a write always sorts after the writes that it replaced (Lamport, CACM 1978).
 */
export function compareWrites(
  left: Pick<Entry, "dot" | "written">,
  right: Pick<Entry, "dot" | "written">,
): number {
  return compareDots(writeOf(left), writeOf(right)) || compareDots(left.dot, right.dot);
}

/**
 * The maximum sizes of a key and a value, in bytes. They allow for two names in a key, and for a
 * small document as the value.
 */
export const KEY_BYTES_MAX = 160;
export const VALUE_BYTES_MAX = 8 * 1024;
export const SIGNATURE_BYTES = 64;
