// Defines how a single write to an LWW map is stored in an entry.
// `lww-map.ts` builds the public API on top of this file.
//
// In a last-writer-wins (LWW) map, any node can write any key. A write holds the new value, the
// writes that it replaces, and its "edits", which record who last changed each field. When a node
// is removed, another node stores a "copy" of its writes.

import * as v from "valibot";
import { utf8 } from "#base/bytes/bytes";
import { bytes, nested, optional, record, text, uint } from "#base/bytes/tlv";
import { keyOfNodeId, type NodeId, nodeIdOfKey, parseNodeId } from "#base/id";
import { isSameJson } from "#base/settings/values";
import { parseJson } from "#base/text/json";
import { WALL_MS_MAX } from "#base/time/time";
import { compareTexts } from "../protocol/crdt/lattice.ts";
import { type Attribution, type Edit, editRow } from "../protocol/crdt/remove-wins-map.ts";
import { type ItemChange, itemChanges } from "../protocol/crdt/remove-wins-set.ts";
import {
  compareWriteIds,
  isSameWrite,
  type Replacing,
  seenWrites,
  unreplaced,
} from "../protocol/crdt/versioned-register.ts";
import { type Entry, VALUE_BYTES_MAX } from "../protocol/replica/entry.ts";

/**
 * The maximum size of a value as JSON. The rest of an entry's 8 KiB is reserved for the list of
 * writes that it replaces, and for its edits.
 */
export const JSON_BYTES_MAX = 4_096;

/** The maximum nesting depth of a value, so that recursive code can't overflow the stack. */
export const JSON_DEPTH_MAX = 16;

/** The space that a write leaves free in its entry, so that a copy can add `copyOf`. */
const COPY_BYTES = 64;

/** Stands for the edits of a write that sets a whole row, which are the most common by far. */
const WHOLE_ROW = "row";

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const shortText = v.pipe(v.string(), v.maxLength(64));
/**
 * Each edit names the write that changed the field at `path`. If the edit lost to a concurrent one,
 * `lost` keeps the value that it had set.
 */
const editsSchema = v.array(
  v.object({
    origin: v.custom<NodeId>((id) => typeof id === "string" && parseNodeId(id) !== undefined),
    version: count,
    stamp: v.object({ wallMs: v.pipe(count, v.maxValue(WALL_MS_MAX)), counter: count }),
    author: v.optional(v.object({ kind: shortText, name: shortText, id: v.optional(shortText) })),
    path: v.pipe(v.array(v.string()), v.maxLength(JSON_DEPTH_MAX)),
    lost: v.optional(
      v.object({ value: v.optional(v.custom((value) => isBounded(value, JSON_DEPTH_MAX))) }),
    ),
  }),
);

/** The author of a write. In these binary records, each first argument is a field number. */
export const attributionRecord = record({
  kind: text(1, 16),
  name: text(2, 64),
  id: optional(text(3, 32)),
});

/** The content of an LWW map's entry, which is the last write that one node made to a key. */
export const writeRecord = record({
  version: uint(1),
  /** A write has its own timestamp, because its entry gets a new one on every restart. */
  wallMs: uint(2, WALL_MS_MAX),
  counter: uint(3),
  /** The writes that this write replaces. */
  seen: seenWrites(4),
  /** All versions up to this one are replaced too. */
  below: uint(5),
  /** The value as JSON. A write without this field is a tombstone, which deletes the key. */
  json: optional(text(6, JSON_BYTES_MAX)),
  author: optional(nested(7, attributionRecord)),
  /** The removed node that made the original write. This is only set in a copy. */
  copyOf: optional(bytes(8, 32, 32)),
  /** The row's edits as JSON, or `WHOLE_ROW`. The writes of version 0.5.0 lack this field. */
  edits: optional(text(9, VALUE_BYTES_MAX)),
  /** If the row has a set, these are the latest additions and removals of its items. */
  itemChanges: itemChanges(10),
});

/** A decoded write. Its `value` is the JSON text, and its `origin` is the node that made it. */
export interface StoredWrite extends Replacing<string | undefined> {
  /** The node whose entry holds the write. It differs from `origin` in a copy. */
  readonly by: NodeId;
  readonly author: Attribution | undefined;
  readonly edits: readonly Edit[];
  readonly itemChanges: readonly ItemChange[];
  /** Marks a write of version 0.5.0, in which a deletion lost to a concurrent value. */
  readonly isFormer?: true;
}

/** Reads the write in an entry. Returns undefined if the entry is deleted or malformed. */
export function decodeWrite(
  entry: Pick<Entry, "origin" | "key" | "value">,
): StoredWrite | undefined {
  const decoded = entry.value && writeRecord.decode(entry.value);
  if (!decoded?.ok) return undefined;

  const { version, wallMs, counter, seen, below, json, author, copyOf, edits } = decoded.value;
  const write = {
    origin: copyOf === undefined ? entry.origin : nodeIdOfKey(copyOf),
    isCopy: copyOf !== undefined,
    version,
    stamp: { wallMs, counter },
    seen,
    below,
    value: json,
    by: entry.origin,
    author,
    itemChanges: decoded.value.itemChanges,
  };
  // `editRow` builds the single edit which says that this write set all fields.
  if (edits === WHOLE_ROW) return { ...write, edits: editRow(write) };
  if (edits === undefined) return { ...write, edits: editRow(write), isFormer: true };

  const parsed = v.safeParse(editsSchema, parseJson(edits));
  return parsed.success ? { ...write, edits: parsed.output } : undefined;
}

/**
 * Encodes a write for an entry of the node `write.by`. If it doesn't fit into the entry, it drops
 * its oldest item changes. If that isn't enough, it becomes a write of the whole row. A concurrent
 * edit is then shown as lost, and not merged.
 */
export function encodeWrite(write: StoredWrite): Uint8Array {
  const {
    stamp,
    version,
    seen,
    below,
    value: json,
    author,
    origin,
    by,
    edits,
    itemChanges,
  } = write;
  const copyOf = origin === by ? undefined : keyOfNodeId(origin);
  const fields = { ...stamp, version, seen, below, json, author, itemChanges };
  if (write.isFormer) return writeRecord.encode({ ...fields, copyOf });

  const editsJson = JSON.stringify(edits);
  const size =
    writeRecord.encode({ ...fields, edits: "" }).length + utf8(editsJson).length + COPY_BYTES;
  if (size > VALUE_BYTES_MAX && itemChanges.length > 0)
    return encodeWrite({ ...write, itemChanges: itemChanges.slice(0, -1) });

  const isWholeRow = size > VALUE_BYTES_MAX || isSameJson(edits, editRow(write));
  return writeRecord.encode({ ...fields, copyOf, edits: isWholeRow ? WHOLE_ROW : editsJson });
}

/** Whether a JSON value has at most `depth` levels, and only finite numbers. */
export function isBounded(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  return depth > 0 && Object.values(value).every((inner) => isBounded(inner, depth - 1));
}

/** Returns the writes that no other write has replaced, without duplicates and the latest first. */
export function concurrentWrites<W extends StoredWrite>(writes: readonly W[]): readonly W[] {
  // The value keeps the order total, even if an origin signs two values with the same version.
  const latestFirst = (left: W, right: W) =>
    compareWriteIds(right, left) ||
    compareTexts(right.value ?? "", left.value ?? "") ||
    compareTexts(left.by, right.by);

  return unreplaced(writes)
    .sort(latestFirst)
    .filter((write, index, all) => all.findIndex((other) => isSameWrite(other, write)) === index);
}
