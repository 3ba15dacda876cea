import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { type Answer, decode, encode } from "dns-packet";
import { makeHarmless } from "#mesh/discovery/packet-check";
import { recordsOf } from "#mesh/discovery/records";
import { ANNOUNCEMENT, V4, V6 } from "./discovery-bench.ts";

const answer = (answers: readonly Answer[]) => encode({ type: "response", answers: [...answers] });
const isWellFormed = (packet: Uint8Array) => makeHarmless(Uint8Array.from(packet));

test("packets of nodes and of other services are well-formed", () => {
  const own = [V4, V6].flatMap((segment) => recordsOf(ANNOUNCEMENT, segment));
  assert.ok(isWellFormed(answer(own)));
  const question = { name: "_watercooler._tcp.local", type: "PTR" } as const;
  assert.ok(isWellFormed(encode({ type: "query", questions: [question], answers: [...own] })));
  const printer: Answer[] = [
    { type: "HINFO", name: "printer.local", data: { cpu: "ARM", os: "LINUX" } },
    { type: "NSEC", name: "printer.local", data: { nextDomain: "printer.local", rrtypes: ["A"] } },
    { type: "TXT", name: "printer._ipp._tcp.local", data: ["rp=ipp", ""] },
  ];
  assert.ok(isWellFormed(answer(printer)));
  // A compressed name (RFC 1035, section 4.1.4).
  const compressed = Buffer.concat([
    answer([{ type: "A", name: "a.local", data: "10.0.0.1" }]),
    Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 10, 0, 0, 2]),
  ]);
  compressed.writeUInt16BE(2, 6);
  assert.ok(isWellFormed(compressed));
});

test("packets that would block the decoding library are not well-formed", () => {
  const found = readFileSync("test/system/fuzz/corpus/dns-sd/found-text-past-the-end");
  assert.ok(!isWellFormed(found));
  const good = answer([{ type: "TXT", name: "x.local", data: ["a=b"] }]);
  assert.ok(isWellFormed(good));
  for (let length = 0; length < good.length; length++) {
    assert.ok(!isWellFormed(good.subarray(0, length)), `cut to ${length}`);
  }
  for (const [at, value, what] of [
    [6, 0xffff, "65,535 answers"],
    [6, 257, "too many answers"],
    [good.length - 6, 0xffff, "data beyond the end"],
    [good.length - 4, 0x0961, "a text beyond its record"],
    [12, 0xc00c, "a name that points to itself"],
    [12, 0x4061, "an unknown label type"],
  ] as const) {
    const bad = Buffer.from(good);
    bad.writeUInt16BE(value, at);
    assert.ok(!isWellFormed(bad), what);
  }
});

test("a malformed packet of any length is decoded as an empty one, or not at all", () => {
  const packet = answer([{ type: "A", name: "a.local", data: "10.0.0.1" }]);
  packet.writeUInt16BE(0xffff, 6);
  assert.equal(makeHarmless(packet), false);
  assert.equal(decode(packet).answers?.length, 0);
  assert.equal(makeHarmless(Buffer.alloc(2)), false);
});

test("the library decodes no record that is hidden in another one, and no unchecked type", () => {
  const plain: Answer = { type: "A", name: "a.local", data: "10.0.0.1" };
  const hidden = answer([
    { type: "NSEC", name: "a", data: { nextDomain: "a", rrtypes: ["A", "TXT"] } },
  ]).subarray(12);
  // The library ends a HINFO record after its two texts, whatever its length says.
  const data = Buffer.concat([Buffer.from([0, 0]), hidden]);
  const packet = answer([{ type: "UNKNOWN_13", name: "a", data } as unknown as Answer, plain]);
  const types = () => decode(packet).answers?.map(({ type }) => type);
  assert.deepEqual(types(), ["HINFO", "NSEC"]);

  assert.ok(makeHarmless(packet));
  assert.deepEqual(types(), ["NULL", "A"]);
});

test("a name that is only short until a type changes is malformed", () => {
  // The second name points at the first record's type, whose second byte becomes a length.
  const first = [0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0x40];
  const second = [0xc0, 14, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 10, 0, 0, 1];
  const packet = Buffer.from([0, 0, 0x84, 0, 0, 0, 0, 2, 0, 0, 0, 0, ...first, ...second]);
  assert.equal(decode(packet).answers?.length, 2);
  assert.equal(makeHarmless(packet), false);
});
