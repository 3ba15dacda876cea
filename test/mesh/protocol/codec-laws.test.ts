import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { ByteWriter } from "#base/bytes/byte-stream";
import { concatBytes } from "#base/bytes/bytes";
import * as tlv from "#base/bytes/tlv";
import { type Address, addressOf, nodeIdOfKey } from "#base/id";
import { createFrameCodec, WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import type {
  EntryAnnouncement,
  Message,
  MessageType,
  Peer,
} from "#mesh/protocol/overlay/messages";
import {
  ADDRESSES_MAX,
  ANNOUNCEMENTS_MAX,
  BROADCASTS_MAX,
  DELTA_ENTRIES_MAX,
  PEERS_MAX,
  ROWS_MAX,
  TTL_MAX,
} from "#mesh/protocol/overlay/parameters";
import { type Dot, type Entry, KEY_BYTES_MAX, VALUE_BYTES_MAX } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { ROW_DIGEST_BYTES, type VectorRow } from "#mesh/protocol/replica/sync";
import { encodeHello, judgeHello } from "#trust/members/hello";
import type { Mesh } from "#trust/members/membership";

const frames = createFrameCodec(new IdentityTable());
const entries = createEntryCodec(new IdentityTable());

/** Objects with the ordinary prototype, like those of a decoder. */
function plain<T extends object>(shape: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> {
  return fc.record(shape, { noNullPrototype: true }) as fc.Arbitrary<T>;
}

const raw = (minLength: number, maxLength = minLength) => fc.uint8Array({ minLength, maxLength });
const id = raw(32).map(nodeIdOfKey);
const number = fc.maxSafeNat();
const address: fc.Arbitrary<Address> = fc
  .tuple(fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain()), fc.integer({ min: 1, max: 65_535 }))
  .map(([host, port]) => addressOf(host, port));
const addresses = fc.array(address, { maxLength: 3 });
const peer = plain<Peer>({ id, addresses });
const peers = fc.array(peer, { maxLength: 4 });
const dot = plain<Dot>({ incarnation: number, seq: number });
const round = fc.nat(255);
const ttl = fc.nat(TTL_MAX);
const announcement = plain<EntryAnnouncement>({ origin: id, dot, round });
const announcements = fc.array(announcement, { maxLength: 4 });
const row = plain<VectorRow>({
  origin: id,
  position: dot,
  pending: dot,
  digest: raw(ROW_DIGEST_BYTES),
});

const positive = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const entry: fc.Arbitrary<Entry> = fc
  .record({
    origin: id,
    key: fc.string({ unit: "binary", minLength: 1, maxLength: 40 }),
    dot: plain<Dot>({ incarnation: positive, seq: positive }),
    written: fc.option(dot, { nil: undefined }),
    stamp: plain<{ wallMs: number; counter: number }>({ wallMs: number, counter: fc.nat(65_535) }),
    value: fc.option(raw(0, 40), { nil: undefined }),
    signature: raw(64),
  })
  .map(({ signature, ...content }) => ({
    ...content,
    signature,
    body: entries.encode(content),
  }));

const only = <T extends string>(name: T) => fc.constant(name);
type OfType<T extends MessageType> = Extract<Message, { type: T }>;
const messages: { [T in MessageType]: fc.Arbitrary<OfType<T>> } = {
  join: plain({ type: only("join"), addresses }),
  "forward-join": plain({ type: only("forward-join"), joiner: peer, ttl }),
  neighbor: plain({
    type: only("neighbor"),
    priority: fc.constantFrom("high" as const, "low" as const),
    addresses,
  }),
  "neighbor-reply": plain({
    type: only("neighbor-reply"),
    answer: fc.constantFrom("accepted" as const, "refused" as const),
    contacts: peers,
  }),
  disconnect: plain({ type: only("disconnect"), contacts: peers }),
  shuffle: plain({ type: only("shuffle"), origin: peer, ttl, peers }),
  "shuffle-reply": plain({ type: only("shuffle-reply"), peers }),
  ping: plain({ type: only("ping"), nonce: number }),
  pong: plain({ type: only("pong"), nonce: number }),
  gossip: plain({
    type: only("gossip"),
    broadcasts: fc.array(plain({ entry, round }), { maxLength: 4 }),
  }),
  ihave: plain({ type: only("ihave"), announcements }),
  graft: plain({ type: only("graft"), wanted: announcements }),
  prune: plain({ type: only("prune") }),
  digest: plain({ type: only("digest"), digest: raw(32) }),
  vector: plain({
    type: only("vector"),
    rows: fc.array(row, { maxLength: 4 }),
    exchange: fc.constantFrom("one-way" as const, "both-ways" as const),
  }),
  delta: plain({
    type: only("delta"),
    origin: id,
    from: dot,
    to: dot,
    entries: fc.array(entry, { maxLength: 4 }),
    rest: fc.constantFrom("none" as const, "more" as const),
  }),
  direct: plain({ type: only("direct"), content: raw(0, 40) }),
};
const anyMessage: fc.Arbitrary<Message> = fc.oneof(
  ...Object.values<fc.Arbitrary<Message>>(messages),
);

/** A field that no record has. */
const strangeField = fc
  .tuple(fc.integer({ min: 100, max: 1_000_000 }), fc.oneof(number, raw(0, 20)))
  .map(([field, content]) => {
    const writer = new ByteWriter();
    writer.varint(field * 8 + (typeof content === "number" ? 0 : 2));
    if (typeof content === "number") writer.varint(content);
    else writer.block(content);
    return writer.finish();
  });

/** Damages a frame as a bad connection or an attacker would. */
const damage = fc.oneof(
  fc.nat().map((at) => (frame: Uint8Array) => frame.slice(0, at % (frame.length + 1))),
  raw(1, 20).map((more) => (frame: Uint8Array) => concatBytes([frame, more])),
  fc.array(fc.nat(), { minLength: 1, maxLength: 4 }).map((bits) => (frame: Uint8Array) => {
    const damaged = frame.slice();
    for (const bit of bits) {
      const at = (bit >> 3) % damaged.length;
      damaged[at] = (damaged[at] as number) ^ (1 << (bit % 8));
    }
    return damaged;
  }),
);

for (const [type, arbitrary] of Object.entries<fc.Arbitrary<Message>>(messages)) {
  test(`decoding reverses encoding: ${type}`, async () => {
    await fc.assert(
      fc.property(arbitrary, (message) => {
        assert.deepStrictEqual(frames.decode(frames.encode(message)), { ok: true, value: message });
      }),
    );
  });
}

test("decoding random bytes never throws", async () => {
  await fc.assert(
    fc.property(
      raw(0, 200),
      fc.constantFrom(1, 2, 3, 4, 6, 8, 16, 17, 32, 33, 34, 48),
      (tail, type) => {
        assert.equal(typeof frames.decode(tail).ok, "boolean");
        const frame = concatBytes([Uint8Array.of(WIRE_VERSION, type), tail]);
        assert.equal(typeof frames.decode(frame).ok, "boolean");
      },
    ),
    { numRuns: 1_000 },
  );
});

test("decoding damaged frames never throws", async () => {
  await fc.assert(
    fc.property(anyMessage, damage, (message, harm) => {
      const result = frames.decode(harm(frames.encode(message)));
      assert.equal(typeof result.ok, "boolean");
    }),
    { numRuns: 1_000 },
  );
});

test("a message type of a newer version is unknown, not malformed", async () => {
  const known = new Set([1, 2, 3, 4, 5, 6, 7, 8, 9, 16, 17, 18, 19, 32, 33, 34]);
  const strange = fc.nat(100_000).filter((type) => !known.has(type));
  await fc.assert(
    fc.property(strange, raw(0, 40), (type, tail) => {
      const writer = new ByteWriter();
      writer.byte(WIRE_VERSION);
      writer.varint(type);
      const result = frames.decode(concatBytes([writer.finish(), tail]));
      assert.equal(result.ok ? "read" : result.error.kind, "unknown");
    }),
  );
});

test("fields of a newer version are ignored", async () => {
  await fc.assert(
    fc.property(
      anyMessage,
      fc.array(strangeField, { minLength: 1, maxLength: 3 }),
      (message, more) => {
        const frame = concatBytes([frames.encode(message), ...more]);
        assert.deepStrictEqual(frames.decode(frame), { ok: true, value: message });
      },
    ),
  );
});

test("the body of an entry keeps the fields of a newer version, because they are signed", async () => {
  await fc.assert(
    fc.property(entry, strangeField, (known, more) => {
      const body = concatBytes([known.body, more]);
      const value = { ...known, body };
      assert.deepStrictEqual(entries.decode(body, known.signature), { ok: true, value });
    }),
  );
});

test("a length beyond the end is rejected", async () => {
  await fc.assert(
    fc.property(
      anyMessage,
      raw(0, 20),
      fc.integer({ min: 1, max: 2 ** 50 }),
      (message, tail, more) => {
        const writer = new ByteWriter();
        writer.varint(100 * 8 + 2);
        writer.varint(tail.length + more);
        const result = frames.decode(concatBytes([frames.encode(message), writer.finish(), tail]));
        assert.equal(result.ok ? "read" : result.error.kind, "malformed");
      },
    ),
  );
});

const one = async <T>(arbitrary: fc.Arbitrary<T>): Promise<T> =>
  (await fc.sample(arbitrary, { numRuns: 1, seed: 7 }))[0] as T;
const times = <T>(item: T, count: number): T[] => Array.from({ length: count }, () => item);

test("a list that exceeds its limit is rejected", async () => {
  const somebody = { id: await one(id), addresses: [] };
  const something = await one(entry);
  const announced = await one(announcement);
  const someRow = await one(row);
  const delta = await one(messages.delta);
  const cases: readonly [number, (count: number) => Message][] = [
    [ADDRESSES_MAX, (n) => ({ type: "join", addresses: times(addressOf("a", 1), n) })],
    [PEERS_MAX, (n) => ({ type: "disconnect", contacts: times(somebody, n) })],
    [PEERS_MAX, (n) => ({ type: "shuffle-reply", peers: times(somebody, n) })],
    [
      BROADCASTS_MAX,
      (n) => ({ type: "gossip", broadcasts: times({ entry: something, round: 0 }, n) }),
    ],
    [ANNOUNCEMENTS_MAX, (n) => ({ type: "ihave", announcements: times(announced, n) })],
    [ANNOUNCEMENTS_MAX, (n) => ({ type: "graft", wanted: times(announced, n) })],
    [ROWS_MAX, (n) => ({ type: "vector", exchange: "one-way", rows: times(someRow, n) })],
    [DELTA_ENTRIES_MAX, (n) => ({ ...delta, type: "delta", entries: times(something, n) })],
  ];
  for (const [most, make] of cases) {
    assert.equal(frames.decode(frames.encode(make(most))).ok, true, make(0).type);
    assert.equal(frames.decode(frames.encode(make(most + 1))).ok, false, make(0).type);
  }
});

test("an entry that exceeds a limit or lacks something is rejected", async () => {
  const { body: _, signature, ...good } = await one(entry);
  const isRead = (content: typeof good) => entries.decode(entries.encode(content), signature).ok;
  assert.equal(isRead({ ...good, key: "k".repeat(KEY_BYTES_MAX) }), true);
  assert.equal(isRead({ ...good, key: "k".repeat(KEY_BYTES_MAX + 1) }), false);
  assert.equal(isRead({ ...good, key: "" }), false);
  assert.equal(isRead({ ...good, value: new Uint8Array(VALUE_BYTES_MAX) }), true);
  assert.equal(isRead({ ...good, value: new Uint8Array(VALUE_BYTES_MAX + 1) }), false);
  assert.equal(isRead({ ...good, stamp: { wallMs: 1, counter: 65_536 } }), false);
  assert.equal(isRead({ ...good, dot: { incarnation: 0, seq: 1 } }), false);
  assert.equal(isRead({ ...good, dot: { incarnation: 1, seq: 0 } }), false);
  assert.equal(entries.decode(new Uint8Array(), signature).ok, false);
});

test("a random walk that exceeds its limit is rejected", async () => {
  const joiner = { id: await one(id), addresses: [] };
  const frame = frames.encode({ type: "forward-join", joiner, ttl: TTL_MAX + 1 });
  assert.equal(frames.decode(frame).ok, false);
});

test("decoding reverses encoding for all types of fields, and checks their limits", async () => {
  const codec = tlv.record({
    count: tlv.uint(1, 1_000),
    blob: tlv.bytes(2, 8, 2),
    real: tlv.real(3),
    name: tlv.optional(tlv.text(4, 16)),
    inner: tlv.nested(5, tlv.record({ deep: tlv.uint(1) })),
    list: tlv.many(tlv.uint(6), 4),
  });
  const shape = {
    count: fc.nat(1_000),
    blob: raw(2, 8),
    real: fc.double({ noNaN: true, noDefaultInfinity: true }),
    name: fc.option(fc.string({ unit: "binary", maxLength: 4 }), { nil: undefined }),
    inner: plain<{ deep: number }>({ deep: number }),
    list: fc.array(number, { maxLength: 4 }),
  };
  await fc.assert(
    fc.property(plain(shape), fc.integer({ min: 1, max: 2 ** 40 }), (value, over) => {
      assert.deepStrictEqual(codec.decode(codec.encode(value)), { ok: true, value });
      const wrong = [
        { ...value, count: 1_000 + over },
        { ...value, blob: new Uint8Array(9 + (over % 100)) },
        { ...value, blob: new Uint8Array(over % 2) },
        { ...value, real: over % 2 === 0 ? Number.NaN : Number.POSITIVE_INFINITY },
        { ...value, name: "n".repeat(17 + (over % 100)) },
        { ...value, list: times(1, 5 + (over % 100)) },
      ];
      for (const broken of wrong) assert.equal(codec.decode(codec.encode(broken)).ok, false);
    }),
  );
  assert.equal(codec.decode(new Uint8Array()).ok, false, "required fields are missing");
});

test("a number over 2^53 and an unknown wire type are rejected", () => {
  const codec = tlv.record({ count: tlv.optional(tlv.uint(1)) });
  const over = Uint8Array.of(8, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f);
  assert.equal(codec.decode(over).ok, false);
  for (const wire of [1, 3, 4, 5, 6, 7]) {
    assert.equal(codec.decode(Uint8Array.of(15 * 8 + wire, 0, 0, 0, 0, 0, 0, 0, 0)).ok, false);
  }
});

const MESH: Pick<Mesh, "id" | "refusalOf"> = {
  id: nodeIdOfKey(new Uint8Array(32).fill(9)),
  refusalOf: (_, credential) => (credential.length > 0 ? undefined : "not-member"),
};
const OTHER: typeof MESH = { ...MESH, id: nodeIdOfKey(new Uint8Array(32).fill(8)) };
const hello = plain<{ boot: string; credential: Uint8Array; addresses: Address[] }>({
  boot: fc.string({ maxLength: 64 }),
  credential: raw(1, 100),
  addresses,
});

test("a HELLO needs the right mesh and a valid credential", async () => {
  await fc.assert(
    fc.property(id, hello, (peerId, content) => {
      const value = { ...content, version: WIRE_VERSION };
      const sent = encodeHello({ mesh: MESH, ...content });
      assert.deepStrictEqual(judgeHello(MESH, peerId, sent), { ok: true, value });
      assert.deepStrictEqual(judgeHello(OTHER, peerId, sent), { ok: false, error: "not-member" });
      const bare = encodeHello({ mesh: MESH, ...content, credential: new Uint8Array() });
      assert.deepStrictEqual(judgeHello(MESH, peerId, bare), { ok: false, error: "not-member" });
    }),
  );
});

test("decoding random bytes as a HELLO never throws", async () => {
  await fc.assert(
    fc.property(id, hello, damage, raw(0, 200), (peerId, content, harm, noise) => {
      assert.equal(judgeHello(MESH, peerId, noise).ok, false);
      const damaged = harm(encodeHello({ mesh: MESH, ...content }));
      assert.equal(typeof judgeHello(MESH, peerId, damaged).ok, "boolean");
    }),
    { numRuns: 500 },
  );
});
