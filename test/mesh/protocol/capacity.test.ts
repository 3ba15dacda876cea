import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import test from "node:test";
import { toHex, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { ALL_MEMBERS, SURPLUS_MEMBERS } from "#mesh/protocol/replica/capacity";
import type { Entry } from "#mesh/protocol/replica/entry";
import { encodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { ORIGIN_WEIGHT_MAX, weightOf } from "#mesh/protocol/replica/origin-limits";
import { Replica } from "#mesh/protocol/replica/replica";
import { deltasFor, lacksFrom, vectorOf } from "#mesh/protocol/replica/sync";
import { ringSize } from "#office/access/log";

const LARGE = new Uint8Array(8_000);
const SIGNATURE = new Uint8Array(64);
const self = "self" as NodeId;
// The first byte of a credential is the number of uses, and names the code.
const ONE_USE = 1;
const MANY_USES = 255;

function pi() {
  const checked = { count: 0 };
  const replica = new Replica({
    hash: (bytes) => createHash("sha256").update(bytes).digest(),
    verify: () => ++checked.count > 0,
    admit: () => true,
    takesBack: (key) => key.startsWith("removed/"),
    isInForce: ({ key }) => key !== "removed/junk",
    capacity: {
      self,
      ticketIn: ([uses = 0]) => ({
        code: `code-${uses}` as NodeId,
        uses: uses === MANY_USES ? Number.POSITIVE_INFINITY : uses,
      }),
      isSettled: () => false,
    },
  });
  const write = (name: string, key: string, seq: number, value: Uint8Array, incarnation = 1) => {
    const body = value === LARGE ? LARGE : utf8(`${name} ${key}`);
    const entry: Entry = {
      origin: name as NodeId,
      key,
      dot: { incarnation, seq },
      stamp: { wallMs: 0, counter: 0 },
      value,
      body,
      signature: SIGNATURE,
    };
    replica.join(entry, 0, 0);
  };
  const meet = (name: string, uses: number, incarnation = 1) => {
    const credential = Uint8Array.of(uses);
    const start = { base: 1, credential, boot: "", inReplyTo: 0, moved: 0, merged: [] };
    write(name, INCARNATION_KEY, 1, encodeIncarnationStart(start), incarnation);
  };
  const fill = (name: string, count = 250, value: Uint8Array = LARGE, incarnation = 1) => {
    for (let at = 0; at < count; at++) write(name, `junk/${at}`, at + 2, value, incarnation);
  };
  const names = () => [...replica.origins()].map(({ origin }) => origin as string);
  const weight = () => [...replica.origins()].reduce((sum, state) => sum + state.weight, 0);
  return { replica, checked, write, meet, fill, names, weight };
}

test("keys beyond the uses of a code share a small bound, and then cost one check each", () => {
  for (const [count, value] of [
    [250, LARGE],
    [4_000, new Uint8Array(1)],
  ] as const) {
    const { meet, fill, names, checked } = pi();
    meet("stolen", ONE_USE);
    meet("key-0", ONE_USE);
    fill("key-0", count, value);

    checked.count = 0;
    for (let key = 1; key < 30; key++) {
      meet(`key-${key}`, ONE_USE);
      fill(`key-${key}`, 100, value);
    }
    assert.equal(checked.count, 29);

    meet("honest", MANY_USES);
    fill("honest");
    assert.deepEqual(names(), ["stolen", "honest"]);
  }
});

test("the number of members is bounded, and a Pi never drops itself", () => {
  for (const [uses, most] of [
    [ONE_USE, SURPLUS_MEMBERS.members + 1],
    [MANY_USES, ALL_MEMBERS.members],
  ] as const) {
    const { meet, names } = pi();
    for (let key = 0; key < 400; key++) meet(`key-${key}`, uses);
    assert.equal(names().length, most);
    assert.equal(names().at(-1), `key-${most - 1}`);

    meet(self, uses);
    assert.equal(names().at(-1), self);
  }
});

test("when an early member grows, a full Pi drops those that it met last", () => {
  const { replica, meet, fill, names, weight } = pi();
  meet("honest", MANY_USES);
  for (let key = 0; key < 40; key++) {
    meet(`key-${key}`, MANY_USES);
    fill(`key-${key}`);
  }
  const before = names();
  fill("honest");
  assert.deepEqual(names(), before.slice(0, -1));
  assert.equal(replica.state("honest" as NodeId)?.rows.size, 251);
  assert.ok(weight() <= ALL_MEMBERS.weight);
});

test("one key can't fill a Pi with many incarnations", () => {
  const { meet, fill, weight } = pi();
  for (let incarnation = 1; incarnation <= 8; incarnation++) {
    meet("stolen", ONE_USE, incarnation);
    fill("stolen", 250, LARGE, incarnation);
  }
  assert.ok(weight() <= ORIGIN_WEIGHT_MAX, `${weight()}`);
});

test("of a dropped member, peers send only the removals that it carries", () => {
  const full = pi();
  const other = pi();
  for (const { meet } of [full, other]) meet("stolen", ONE_USE);
  for (const { meet } of [full, other]) meet("key", ONE_USE);
  full.fill("key");
  other.fill("key", 10);
  other.write("key", "removed/junk", 20, SIGNATURE);
  other.write("key", "removed/stolen", 21, SIGNATURE);
  const sent = () =>
    deltasFor(other.replica, vectorOf(full.replica), 1e6).deltas.flatMap(({ entries }) => entries);

  assert.deepEqual(
    sent().map(({ key }) => key),
    ["removed/stolen"],
  );
  assert.ok(sent().every((entry) => !full.replica.isKnown(entry)));
  assert.equal(lacksFrom(full.replica, vectorOf(other.replica)), false);
  assert.equal(lacksFrom(other.replica, vectorOf(full.replica)), false);

  full.replica.capacity.reopen();
  for (const entry of sent()) full.replica.join(entry, 0, 0);
  assert.equal(toHex(full.replica.digest()), toHex(other.replica.digest()));
});

test("the largest office leaves a third of the bound free after a year", () => {
  // Entries, and the bytes of each. The sizes are rounded up.
  const needs = {
    "260 Pis: start, name, links, problems, hashes of history": [260 * 16, 1_000],
    "1,000 devices: settings, find, sample, output, receipt": [1_000 * 5, 500],
    "hosts in two full subnets": [2 * 1_200, 250],
    "300 rooms: name, place, targets, thermostat": [300 * 5, 450],
    "12 floor plans": [12 * 16, 3_400],
    "the terms of reports": [1_300, 550],
    "full logs on all Pis": [260 * 2 * ringSize(260), 700],
  } as const;
  let weight = 0;
  for (const [count, bytes] of Object.values(needs)) weight += weightOf(count, count * bytes);
  assert.ok(weight < (2 / 3) * ALL_MEMBERS.weight, `${weight / 2 ** 20} MiB`);
});
