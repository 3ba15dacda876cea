import { bytes, many, nested, optional, type RecordOf, record, text, uint } from "#base/bytes/tlv";
import type { Dot } from "./entry.ts";
import { dotRecord } from "./entry-codec.ts";
import { MERGED_RANGES_MAX, MergedWrites } from "./merged-writes.ts";

/** The key of the first entry of each incarnation. */
export const INCARNATION_KEY = "incarnation";

/** Longest credential in bytes: it has to fit into an entry, and into a hello. */
export const CREDENTIAL_BYTES_MAX = 7 * 1024;

const rangeRecord = record({ incarnation: uint(1), first: uint(2), last: uint(3) });

/**
 * The first entry of an incarnation. A node begins a new incarnation when its process starts, and
 * when it finds entries of its own that it did not know.
 *
 * An incarnation begins with `base` entries: this one, and a copy of each live key. A replica with
 * all of them drops the entries that the incarnation merged, and no others. So neither a restored
 * backup nor a clone can delete an entry that it had not seen.
 */
const incarnationFields = {
  base: uint(1),
  /** Proves that the origin is a member of this mesh. */
  credential: bytes(2, CREDENTIAL_BYTES_MAX),
  /** A random text for each start of the process. */
  boot: text(3, 64),
  /** The highest incarnation of another process that this process had seen, or 0. */
  inReplyTo: uint(4),
  /** 1 if the data folder comes from another machine. Of two clones, this one gives way. */
  moved: uint(5, 1),
  /** 1 if the process knows of a clone: another running process with the same identity. */
  clone: optional(uint(6, 1)),
  /** All writes of the origin that this incarnation includes, if there are any. */
  merged: many(nested(7, rangeRecord), MERGED_RANGES_MAX),
  mergedUpTo: optional(nested(8, dotRecord)),
};
const incarnationRecord = record(incarnationFields);

export type IncarnationStart = RecordOf<typeof incarnationFields>;

export const encodeIncarnationStart = incarnationRecord.encode;

export function decodeIncarnationStart(
  value: Uint8Array | undefined,
): IncarnationStart | undefined {
  if (value === undefined) return undefined;
  const decoded = incarnationRecord.decode(value);
  return decoded.ok ? decoded.value : undefined;
}

/** The writes that an incarnation includes. It can only include lower incarnations. */
export function mergedBy(start: IncarnationStart, incarnation: number): MergedWrites {
  const isLower = (dot: Pick<Dot, "incarnation">) => dot.incarnation < incarnation;
  const upTo = start.mergedUpTo;
  return new MergedWrites(
    upTo !== undefined && isLower(upTo) ? upTo : undefined,
    start.merged.filter(isLower),
  );
}

const NONCES = 2 ** 32;
/** Highest number of starts: one per minute for four years. */
const STARTS_MAX = 2 ** 21 - 1;

/**
 * A number above all `known` incarnations: a counter, followed by 32 random bits, so that two
 * copies of an SD card don't use the same number.
 */
export function nextIncarnation(known: number, randomUnit: number): number {
  const starts = Math.min(Math.floor(known / NONCES) + 1, STARTS_MAX);
  return starts * NONCES + Math.floor(randomUnit * NONCES);
}
