// Encodes and decodes the body of an entry, in the Protocol Buffers format. An entry is one
// replicated value, and its body is the exact sequence of bytes that its origin (the node that
// wrote it) signs. The same bytes are sent over the network and stored on disk.

import { attempt, ByteReader } from "#base/bytes/byte-stream";
import { equalBytes } from "#base/bytes/bytes";
import { bytes, type Field, mapped, nested, optional, record, text, uint } from "#base/bytes/tlv";
import { keyOfNodeId, type NodeId, nodeIdOfKey, PUBLIC_KEY_BYTES } from "#base/id";
import { err, ok, type Result } from "#base/result";
import { HLC_COUNTER_MAX } from "#base/time/hlc";
import { type Dot, type Entry, KEY_BYTES_MAX, VALUE_BYTES_MAX } from "./entry.ts";

/** The size of the identity cache. Base58 is too slow to convert the ID of every entry afresh. */
const IDENTITIES_MAX = 4_096;
/** A JavaScript number can hold this many bytes exactly. */
const PREFIX_BYTES = 6;

interface KnownIdentity {
  readonly id: NodeId;
  readonly key: Uint8Array;
}

/** Converts between node IDs and raw public keys, and caches the results. */
export class IdentityTable {
  /** Indexed by the first bytes of the key. If two keys collide, the later one is cached. */
  private readonly byPrefix = new Map<number, KnownIdentity>();
  private readonly byId = new Map<NodeId, KnownIdentity>();

  idOf(key: Uint8Array): NodeId {
    const known = this.byPrefix.get(prefixOf(key));
    if (known !== undefined && equalBytes(known.key, key)) return known.id;
    return this.remember({ id: nodeIdOfKey(key), key: key.slice() }).id;
  }

  /** Returns the 32-byte public key of a node ID, which must be valid. */
  keyOf(id: NodeId): Uint8Array {
    const known = this.byId.get(id);
    if (known !== undefined) return known.key;
    return this.remember({ id, key: keyOfNodeId(id) ?? new Uint8Array(PUBLIC_KEY_BYTES) }).key;
  }

  private remember(known: KnownIdentity): KnownIdentity {
    if (this.byId.size >= IDENTITIES_MAX) {
      this.byPrefix.clear();
      this.byId.clear();
    }
    this.byPrefix.set(prefixOf(known.key), known);
    this.byId.set(known.id, known);
    return known;
  }
}

/** Returns the first six bytes of a key as a number. Keys are random, so collisions are rare. */
function prefixOf(key: Uint8Array): number {
  let prefix = 0;
  for (let index = 0; index < PREFIX_BYTES; index += 1) prefix = prefix * 256 + (key[index] ?? 0);
  return prefix;
}

/** Declares a record field that holds a node ID as its public key. */
export function identity(fieldNumber: number, table: IdentityTable): Field<NodeId, "one"> {
  return mapped(
    bytes(fieldNumber, PUBLIC_KEY_BYTES, PUBLIC_KEY_BYTES),
    (node: NodeId) => table.keyOf(node),
    (key) => table.idOf(key),
  );
}

type EntryContent = Omit<Entry, "body" | "signature">;

/**
 * A "dot" identifies a write. It names a series of the origin's writes (an incarnation), and a
 * position in that series. The arguments are field numbers.
 */
export const dotRecord = record({ incarnation: uint(1), seq: uint(2) });

/**
 * Encodes the body of an entry for signing, and decodes it. Decoding fails for a malformed body,
 * but doesn't check the signature.
 */
export interface EntryCodec {
  encode(content: EntryContent): Uint8Array;
  decode(body: Uint8Array, signature: Uint8Array): Result<Entry>;
}

/** The Protocol Buffers tags of the body. Each is a field number followed by a 3-bit wire type. */
const TAGS = {
  origin: 0x0a,
  incarnation: 0x10,
  seq: 0x18,
  key: 0x22,
  wallMs: 0x28,
  counter: 0x30,
  value: 0x3a,
  written: 0x42,
} as const;

export function createEntryCodec(table: IdentityTable): EntryCodec {
  const body = record({
    origin: identity(1, table),
    incarnation: uint(2),
    seq: uint(3),
    key: text(4, KEY_BYTES_MAX),
    wallMs: uint(5),
    counter: uint(6, HLC_COUNTER_MAX),
    value: optional(bytes(7, VALUE_BYTES_MAX)),
    // If the entry is a copy of an earlier value, this is the dot of the original write.
    written: optional(nested(8, dotRecord)),
  });
  return {
    encode: ({ origin, key, dot, written, stamp, value }) => {
      const { incarnation, seq } = dot;
      const { wallMs, counter } = stamp;
      return body.encode({ origin, key, value, written, incarnation, seq, wallMs, counter });
    },
    decode: (encoded, signature) => {
      const entry = attempt(() => readEntry(encoded, signature, table));
      if (!entry.ok) return entry;
      return entry.value === undefined
        ? err("an entry needs an origin, an incarnation, a sequence number, a key and a time")
        : ok(entry.value);
    },
  };
}

/**
 * A hand-written version of `body.decode` that is three times as fast. This matters because every
 * node decodes every reading in the office. Returns undefined if a required field is missing.
 */
function readEntry(
  body: Uint8Array,
  signature: Uint8Array,
  table: IdentityTable,
): Entry | undefined {
  const reader = new ByteReader(body);
  let origin: NodeId | undefined;
  let key = "";
  let incarnation = 0;
  let seq = 0;
  let wallMs: number | undefined;
  let counter: number | undefined;
  let value: Uint8Array | undefined;
  let written: Dot | undefined;

  while (!reader.done) {
    const tag = reader.varint();
    switch (tag) {
      case TAGS.origin:
        origin = table.idOf(reader.copy(PUBLIC_KEY_BYTES, PUBLIC_KEY_BYTES));
        break;
      case TAGS.incarnation:
        incarnation = reader.varint();
        break;
      case TAGS.seq:
        seq = reader.varint();
        break;
      case TAGS.key:
        key = reader.text(KEY_BYTES_MAX);
        break;
      case TAGS.wallMs:
        wallMs = reader.varint();
        break;
      case TAGS.counter:
        counter = reader.varint(HLC_COUNTER_MAX);
        break;
      case TAGS.value:
        value = reader.view(VALUE_BYTES_MAX);
        break;
      case TAGS.written:
        written = reader.nested(dotRecord.get);
        break;
      default:
        // Skip an unknown field. The lowest three bits of its tag say how it is encoded.
        reader.skip(tag % 8);
    }
  }

  const isComplete = incarnation > 0 && seq > 0 && key !== "";
  if (!isComplete || origin === undefined || wallMs === undefined || counter === undefined) {
    return undefined;
  }

  const dot = { incarnation, seq };
  const stamp = { wallMs, counter };
  return { origin, key, dot, written, stamp, value, body, signature };
}
