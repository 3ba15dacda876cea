import type { NodeId } from "#base/id";
import type { Stamp } from "#base/time/hlc";

/**
 * Identifies one write of an origin. `incarnation` identifies a start of its process (see
 * `incarnation-start.ts`), `seq` counts the writes since then, from 1.
 */
export interface Dot {
  readonly incarnation: number;
  readonly seq: number;
}

/** Lower than all other dots. */
export const NO_DOT: Dot = { incarnation: 0, seq: 0 };

/** Orders the writes of one origin: negative, zero or positive. */
export function compareDots(left: Dot, right: Dot): number {
  return left.incarnation - right.incarnation || left.seq - right.seq;
}

/** A key and its value, signed by the node that wrote it. */
export interface Entry {
  readonly origin: NodeId;
  readonly key: string;
  readonly dot: Dot;
  /**
   * Only in copies, which an incarnation begins with: the dot of the write that created the value.
   * A copy is therefore never newer than a write that replaced the value.
   */
  readonly written?: Dot | undefined;
  readonly stamp: Stamp;
  /** Undefined if the origin has deleted the key. */
  readonly value: Uint8Array | undefined;
  /** The signed bytes. Kept unchanged, because newer versions may have added fields. */
  readonly body: Uint8Array;
  /** Ed25519 over the body, 64 bytes. */
  readonly signature: Uint8Array;
}

/** The dot of the write that created the value of an entry. */
export function writeOf({ dot, written }: Pick<Entry, "dot" | "written">): Dot {
  return written ?? dot;
}

/**
 * Orders entries with the same origin and key: the later write first counts, then the later copy.
 * An incarnation has a higher number than all that its process knew, so a write that replaced
 * another one is always the later one (Lamport, CACM 1978).
 */
export function compareWrites(
  left: Pick<Entry, "dot" | "written">,
  right: Pick<Entry, "dot" | "written">,
): number {
  return compareDots(writeOf(left), writeOf(right)) || compareDots(left.dot, right.dot);
}

/** Longest key and value in bytes. Two names, and a small document. */
export const KEY_BYTES_MAX = 160;
export const VALUE_BYTES_MAX = 8 * 1024;
export const SIGNATURE_BYTES = 64;
