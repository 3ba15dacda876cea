// Converts the messages between nodes to and from the binary frames that travel over a connection.
// `messages.ts` explains what each message means.
//
// A message is a record in the Protocol Buffers encoding. Unknown fields and message types are
// skipped, so that nodes with different versions can work together during an update.

import { attempt, ByteReader, ByteWriter } from "#base/bytes/byte-stream";
import {
  bytes,
  type Field,
  many,
  mapped,
  nested,
  oneOf,
  type RecordCodec,
  record,
  text,
  uint,
} from "#base/bytes/tlv";
import { type Address, parseAddress } from "#base/id";
import { err, ok, type Result } from "#base/result";
import { type Entry, KEY_BYTES_MAX, SIGNATURE_BYTES, VALUE_BYTES_MAX } from "../replica/entry.ts";
import {
  createEntryCodec,
  dotRecord,
  type IdentityTable,
  identity,
} from "../replica/entry-codec.ts";
import { ROW_DIGEST_BYTES } from "../replica/sync.ts";
import type { Message, MessageType } from "./messages.ts";
import {
  ADDRESSES_MAX,
  ANNOUNCEMENTS_MAX,
  BROADCASTS_MAX,
  DELTA_ENTRIES_MAX,
  DIRECT_BYTES_MAX,
  PEERS_MAX,
  ROWS_MAX,
  TTL_MAX,
} from "./parameters.ts";

/**
 * The current wire version. A frame consists of the wire version (one byte), the message type (a
 * varint from `TYPE_NUMBERS`) and the message as a record.
 */
export const WIRE_VERSION = 3;
/**
 * The oldest supported wire version. Each release must also support that of the previous release.
 */
export const WIRE_VERSION_MIN = 3;

const TYPE_NUMBERS: Readonly<Record<MessageType, number>> = {
  join: 1,
  "forward-join": 2,
  neighbor: 3,
  "neighbor-reply": 4,
  disconnect: 5,
  shuffle: 6,
  "shuffle-reply": 7,
  ping: 8,
  pong: 9,
  gossip: 16,
  ihave: 17,
  graft: 18,
  prune: 19,
  digest: 32,
  vector: 33,
  delta: 34,
  direct: 48,
};

/**
 * The maximum length of `host:port` in bytes, which allows for a DNS name (RFC 1035) and a port.
 */
const ADDRESS_BYTES_MAX = 262;
/** The maximum size of an entry's body, with room for its metadata and for future fields. */
const BODY_BYTES_MAX = KEY_BYTES_MAX + VALUE_BYTES_MAX + 1_024;

/** An "unknown" frame comes from a newer version. It is counted and ignored. */
export type DecodeFailure = { readonly kind: "unknown" | "malformed"; readonly detail: string };

export interface FrameCodec {
  /** Encodes a message as a frame. `version` must be a wire version that the receiver supports. */
  encode(message: Message, version?: number): Uint8Array;
  decode(frame: Uint8Array): Result<Message, DecodeFailure>;
}

/** `identities` converts between node IDs and the raw public keys that are sent in their place. */
export function createFrameCodec(identities: IdentityTable): FrameCodec {
  const codecs = messageCodecs(identities);
  const types = new Map<number, MessageType>();
  for (const [type, number] of Object.entries(TYPE_NUMBERS)) types.set(number, type as MessageType);
  return {
    encode: (message, version = WIRE_VERSION) => {
      const writer = new ByteWriter();
      writer.byte(version);
      writer.varint(TYPE_NUMBERS[message.type]);
      (codecs[message.type] as RecordCodec<Message>).put(writer, message);
      return writer.finish();
    },
    decode: (frame) => {
      const result = attempt(() => {
        const reader = new ByteReader(frame);
        // Skip the wire version. Newer versions only add types and fields, so all are accepted.
        reader.varint();
        const type = types.get(reader.varint());
        if (type === undefined) return undefined;
        // We set the type in place, because copying the object took a fifth of the time per frame
        // in our measurements.
        const message: { type?: MessageType } = codecs[type].get(reader);
        message.type = type;
        return message as Message;
      });
      if (!result.ok) return err({ kind: "malformed", detail: result.error });
      if (result.value === undefined) return err({ kind: "unknown", detail: "message type" });
      return ok(result.value);
    },
  };
}

export function addresses(id: number): Field<Address, "many"> {
  return many(
    mapped(text(id, ADDRESS_BYTES_MAX), (address: Address) => address, parseAddress),
    ADDRESSES_MAX,
  );
}

function entryField(id: number, identities: IdentityTable): Field<Entry, "one"> {
  const codec = createEntryCodec(identities);
  const raw = record({
    body: bytes(1, BODY_BYTES_MAX),
    signature: bytes(2, SIGNATURE_BYTES, SIGNATURE_BYTES),
  });
  return mapped(
    nested(id, raw),
    (entry: Entry) => entry,
    ({ body, signature }) => {
      const decoded = codec.decode(body, signature);
      return decoded.ok ? decoded.value : undefined;
    },
  );
}

/**
 * Declares the fields of each message type. In calls such as `uint(2, 255)`, the first argument is
 * the field's number on the wire, and the others limit its value or its length.
 *
 * A "dot" identifies one write of a node (its "origin"), and `round` counts a broadcast's hops.
 */
function messageCodecs(
  identities: IdentityTable,
): Readonly<
  Record<MessageType, { put(w: ByteWriter, m: never): void; get(r: ByteReader): object }>
> {
  const peer = record({ id: identity(1, identities), addresses: addresses(2) });
  const broadcast = record({ entry: entryField(1, identities), round: uint(2, 255) });
  const announcement = record({
    origin: identity(1, identities),
    dot: nested(2, dotRecord),
    round: uint(3, 255),
  });
  const row = record({
    origin: identity(1, identities),
    position: nested(2, dotRecord),
    pending: nested(3, dotRecord),
    digest: bytes(4, ROW_DIGEST_BYTES, ROW_DIGEST_BYTES),
  });
  const peers = (id: number) => many(nested(id, peer), PEERS_MAX);
  const announcements = (id: number) => many(nested(id, announcement), ANNOUNCEMENTS_MAX);
  return {
    join: record({ addresses: addresses(1) }),
    "forward-join": record({ joiner: nested(1, peer), ttl: uint(2, TTL_MAX) }),
    neighbor: record({ priority: oneOf(1, ["low", "high"]), addresses: addresses(2) }),
    "neighbor-reply": record({ answer: oneOf(1, ["refused", "accepted"]), contacts: peers(2) }),
    disconnect: record({ contacts: peers(1) }),
    shuffle: record({ origin: nested(1, peer), ttl: uint(2, TTL_MAX), peers: peers(3) }),
    "shuffle-reply": record({ peers: peers(1) }),
    ping: record({ nonce: uint(1) }),
    pong: record({ nonce: uint(1) }),
    gossip: record({ broadcasts: many(nested(1, broadcast), BROADCASTS_MAX) }),
    ihave: record({ announcements: announcements(1) }),
    graft: record({ wanted: announcements(1) }),
    prune: record({}),
    digest: record({ digest: bytes(1, 32, 32) }),
    vector: record({
      rows: many(nested(1, row), ROWS_MAX),
      exchange: oneOf(2, ["one-way", "both-ways"]),
    }),
    delta: record({
      origin: identity(1, identities),
      from: nested(2, dotRecord),
      to: nested(3, dotRecord),
      entries: many(entryField(4, identities), DELTA_ENTRIES_MAX),
      rest: oneOf(5, ["none", "more"]),
    }),
    direct: record({ content: bytes(1, DIRECT_BYTES_MAX) }),
  };
}
