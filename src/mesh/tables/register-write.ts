// One write of a register: how it is stored, and which of several writes wins.

import { bytes, nested, optional, record, text, uint } from "#base/bytes/tlv";
import { SALT_BYTES, type SignedChange } from "#base/change";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { WALL_MS_MAX } from "#base/time/time";
import { compareTexts } from "../protocol/crdt/lattice.ts";
import {
  compareVersioned,
  isSameWrite,
  type Replacing,
  seenWrites,
  unreplaced,
} from "../protocol/crdt/versioned-register.ts";
import { type Entry, SIGNATURE_BYTES } from "../protocol/replica/entry.ts";
import { nodeIdField } from "./own-table.ts";

/** The longest value, as JSON. The rest of an entry's 8 KiB is for the writes that it replaces. */
export const JSON_BYTES_MAX = 4_096;
/** As long as the longest name of a person. */
export const WHO_BYTES_MAX = 64;

/** A write has a stamp of its own, because the entry's changes at a restart. */
const orderFields = {
  wallMs: uint(2, WALL_MS_MAX),
  counter: uint(3),
  seen: seenWrites(4),
  below: uint(5),
};

/** The `order` of a signed change. */
export const orderRecord = record(orderFields);

/** The value of a register's entry: the last write that one Pi carried for a key. */
export const writeRecord = record({
  version: uint(1),
  ...orderFields,
  /** Missing: the value was deleted. */
  json: optional(text(6, JSON_BYTES_MAX)),
  /** Only in a visitor's write: the visitor, as the Pi says. */
  who: optional(text(7, WHO_BYTES_MAX)),
  /** Only in a copy of a visitor's write: the removed Pi that made it. */
  copyOf: optional(bytes(8, 32, 32)),
  signed: optional(
    nested(
      9,
      record({
        signer: nodeIdField(1),
        signature: bytes(2, SIGNATURE_BYTES, SIGNATURE_BYTES),
        salt: bytes(3, SALT_BYTES, SALT_BYTES),
      }),
    ),
  ),
});

/** A write in an entry. Its `value` is the JSON text, and its `origin` the signer or the Pi. */
export interface StoredWrite extends Replacing<string | undefined> {
  /** The Pi whose entry holds it. */
  readonly by: NodeId;
  readonly who: string | undefined;
  /** Undefined for a visitor's write. The signature is not checked yet. */
  readonly signed: SignedChange | undefined;
  /** The value of the entry. */
  readonly bytes: Uint8Array;
}

/** Undefined if the entry is deleted or malformed. */
export function decodeWrite(
  entry: Pick<Entry, "origin" | "key" | "value">,
): StoredWrite | undefined {
  const decoded = entry.value && writeRecord.decode(entry.value);
  if (entry.value === undefined || !decoded?.ok) return undefined;
  const { version, wallMs, counter, seen, below, json, who, copyOf, signed } = decoded.value;
  const author = signed?.signer ?? (copyOf && nodeIdOfKey(copyOf));
  return {
    origin: author ?? entry.origin,
    isCopy: author !== undefined,
    version,
    stamp: { wallMs, counter },
    seen,
    below,
    value: json,
    by: entry.origin,
    who,
    signed: signed && {
      ...signed,
      key: entry.key,
      json,
      version,
      order: orderRecord.encode(decoded.value),
    },
    bytes: entry.value,
  };
}

/** The value of the entry that carries a signed change. Undefined if its order is malformed. */
export function encodeSigned(change: SignedChange): Uint8Array | undefined {
  const order = orderRecord.decode(change.order);
  if (!order.ok) return undefined;
  const { version, json } = change;
  return writeRecord.encode({ ...order.value, version, json, signed: change });
}

const byStrength = compareVersioned<string | undefined>((left = "", right = "") =>
  compareTexts(left, right),
);

/**
 * The writes that no other one replaced, each once, and the winner first.
 *
 * A visitor's deletion loses to everything concurrent, so that nothing disappears unnoticed. Signed
 * writes go by their version alone, so an old one that is played again loses to a newer deletion.
 */
export function strongestFirst<W extends StoredWrite>(writes: readonly W[]): readonly W[] {
  const isWeak = ({ value, signed }: W) => Number(value === undefined && signed === undefined);
  return unreplaced(writes, (later, earlier) => {
    return !later.signed || !earlier.signed || later.version > earlier.version;
  })
    .sort(
      (left, right) =>
        isWeak(left) - isWeak(right) || byStrength(right, left) || compareTexts(left.by, right.by),
    )
    .filter((write, at, all) => all.findIndex((one) => isSameWrite(one, write)) === at);
}
