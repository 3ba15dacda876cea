import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { utf8 } from "#base/bytes/bytes";
import { HLC_DRIFT_MS_MAX } from "#base/time/hlc";
import { type Entry, NO_DOT } from "#mesh/protocol/replica/entry";
import { encodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { DELETED_KEYS_MAX } from "#mesh/protocol/replica/writer";
import { simSign } from "../../simulator/trust.ts";
import { type Disk, Node, newReplica, settle, signed } from "../replica-bench.ts";

const KEYS = ["k", "l/1", "l/2"] as const;
const BYTES_MAX = 1_000;

type Step =
  | {
      readonly type: "write";
      readonly at: number;
      readonly key: string;
      readonly isDeleted: boolean;
    }
  | { readonly type: "receive"; readonly at: number; readonly from: number; readonly which: number }
  | { readonly type: "pull"; readonly at: number; readonly from: number }
  | { readonly type: "restart"; readonly at: number };

const at = fc.nat(2);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant("write" as const),
      at,
      key: fc.constantFrom(...KEYS),
      isDeleted: fc.boolean(),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ type: fc.constant("receive" as const), at, from: at, which: fc.nat() }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant("pull" as const), at, from: at }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("restart" as const), at }) },
);
const steps = fc.array(step, { minLength: 40, maxLength: 80, size: "max" });
const bytesMax = fc.constantFrom(1, 300, 100_000);

/** Runs a schedule on three nodes. `expected` has the last write of each key. */
function play(seed: number, schedule: readonly Step[]) {
  const nodes = [0, 1, 2].map((number) => new Node(number, seed));
  const wrote = new Map<string, string>();
  const node = (number: number) => nodes[number] as Node;
  for (const [number, next] of schedule.entries()) {
    const one = node(next.at);
    if (next.type === "write") {
      one.write(next.key, next.isDeleted ? undefined : `v${number}`);
      if (next.isDeleted) wrote.delete(`${one.id} ${next.key}`);
      else wrote.set(`${one.id} ${next.key}`, `v${number}`);
    } else if (next.type === "restart") one.restart(one.disk());
    else if (next.type === "pull") one.pull(node(next.from), BYTES_MAX);
    else {
      const { made } = node(next.from);
      // Any earlier entry, possibly again: this covers loss, repetition and reordering.
      one.receive(made[next.which % made.length] as Entry);
    }
  }
  return { nodes, expected: sorted(wrote) };
}

function sorted(values: ReadonlyMap<string, string>): Record<string, string> {
  return Object.fromEntries([...values].sort(([one], [other]) => (one < other ? -1 : 1)));
}

function agree(nodes: readonly Node[], expected: Record<string, string>): void {
  for (const node of nodes) {
    assert.deepEqual(node.live(), expected);
    assert.equal(node.digest(), nodes[0]?.digest());
    const isBelow = ({ entry }: HeldEntry) => entry.key.startsWith("l/");
    assert.deepEqual([...node.replica.live("l/")], [...node.replica.live()].filter(isBelow));
  }
}

/** A case found by chance: sending complete origins again and again blocked all other entries. */
const FOUND = { seed: -1305046467, path: "20" };

test("replicas are equal after any schedule of loss, repetition, reordering and restarts", async () => {
  const property = fc.property(fc.nat(), steps, bytesMax, (seed, schedule, most) => {
    const { nodes, expected } = play(seed, schedule);
    assert.ok(settle(nodes, most), "the exchange does not end");
    agree(nodes, expected);
  });
  await fc.assert(property, { numRuns: 1, ...FOUND });
  await fc.assert(property, { numRuns: 300 });
});

test("receiving an old entry again changes nothing", async () => {
  await fc.assert(
    fc.property(fc.nat(), steps, fc.nat(), (seed, schedule, which) => {
      const { nodes, expected } = play(seed, schedule);
      settle(nodes, BYTES_MAX);
      const all = nodes.flatMap(({ made }) => made);
      const digest = nodes[0]?.digest();
      for (const [number, node] of nodes.entries()) {
        const again = all[(which + number) % all.length] as Entry;
        const outcome = node.receive(again);
        assert.deepEqual([outcome.fresh, outcome.changed], [false, false]);
        assert.equal(node.digest(), digest);
      }
      agree(nodes, expected);
    }),
    { numRuns: 150 },
  );
});

const writes = fc.array(fc.record({ key: fc.constantFrom(...KEYS), isDeleted: fc.boolean() }), {
  maxLength: 8,
});

test("a restored backup keeps entries that were written after it", async () => {
  const when = fc.constantFrom("before", "after");
  // The starts of incarnations are sent first, so a delta needs room for more than these.
  const room = fc.constantFrom(1_000, 100_000);
  await fc.assert(
    fc.property(
      fc.nat(),
      writes,
      writes,
      writes,
      when,
      room,
      (seed, one, two, three, met, most) => {
        const nodes = [0, 1].map((number) => new Node(number, seed));
        const [mine, witness] = nodes as [Node, Node];
        const wrote = new Map<string, string>();
        const write = (list: typeof one, name: string) => {
          for (const [number, { key, isDeleted }] of list.entries()) {
            mine.write(key, isDeleted ? undefined : `${name}${number}`);
            if (isDeleted) wrote.delete(`${mine.id} ${key}`);
            else wrote.set(`${mine.id} ${key}`, `${name}${number}`);
          }
        };
        write(one, "one");
        const backup: Disk = mine.disk();
        if (met === "before") settle(nodes, most);
        write(two, "two");
        witness.pull(mine, 1_000_000);
        mine.restart(backup);
        write(three, "three");
        assert.ok(settle(nodes, most), "the exchange does not end");
        agree(nodes, sorted(wrote));
      },
    ),
    { numRuns: 300 },
  );
});

test("a forged entry never changes anything", async () => {
  await fc.assert(
    fc.property(fc.nat(), steps, fc.nat(), fc.nat(511), (seed, schedule, which, bit) => {
      const { nodes } = play(seed, schedule);
      const [one, other] = nodes as [Node, Node];
      const entry = other.made[which % other.made.length] as Entry;
      const digest = one.digest();
      const signature = entry.signature.slice();
      const place = bit >> 3;
      signature[place] = (signature[place] as number) ^ (1 << (bit % 8));
      assert.equal(one.receive({ ...entry, signature }).changed, false);
      const invented = signed({
        ...entry,
        value: utf8("forged"),
        dot: { incarnation: 2 ** 50, seq: 1 },
      });
      const outcome = one.receive({ ...invented, signature: entry.signature });
      // The signature is not checked if the origin is unknown.
      const isKnown =
        entry.key === INCARNATION_KEY || one.replica.state(entry.origin) !== undefined;
      assert.equal(outcome.refusal, isKnown ? "forged" : "unadmitted");
      assert.equal(one.digest(), digest);
    }),
    { numRuns: 150 },
  );
});

test("entries of an origin are refused until its credential has arrived", () => {
  const { id } = new Node(5, 1);
  const start = (credential: string) =>
    encodeIncarnationStart({
      base: 1,
      credential: utf8(credential),
      boot: "b",
      inReplyTo: 0,
      moved: 0,
      merged: [],
    });
  const dot = { incarnation: 2 ** 32, seq: 1 };
  const write = signed({ origin: id, key: "k", dot: { ...dot, seq: 2 }, value: utf8("v") });
  const stranger = signed({ origin: id, key: INCARNATION_KEY, dot, value: start("") });
  const member = signed({ origin: id, key: INCARNATION_KEY, dot, value: start("member") });
  const replica = newReplica();
  assert.equal(replica.join(write, 0, 0).refusal, "unadmitted");
  assert.equal(replica.join(stranger, 0, 0).refusal, "unadmitted");
  assert.equal(replica.join(write, 0, 0).refusal, "unadmitted");
  assert.equal(replica.size(), 0);
  assert.equal(replica.join(member, 0, 0).changed, true);
  assert.equal(replica.join(write, 0, 0).changed, true);
});

test("the size depends on live keys, not on the number of writes", () => {
  const mine = new Node(0, 1);
  const peer = new Node(1, 1);
  for (let round = 0; round < 2_000; round++) {
    mine.write(KEYS[round % KEYS.length] as string, `v${round}`);
    mine.write(`passing ${round}`, "v");
    mine.write(`passing ${round}`, undefined);
    if (round % 100 === 0) mine.restart(mine.disk());
    if (round % 10 === 0) settle([mine, peer], BYTES_MAX);
  }
  settle([mine, peer], BYTES_MAX);
  const most = KEYS.length + DELETED_KEYS_MAX + 4;
  assert.ok(mine.replica.size() <= most, `${mine.replica.size()} rows here`);
  assert.ok(peer.replica.size() <= most, `${peer.replica.size()} rows at the peer`);
});

test("two entries with the same dot are reported, and all replicas keep the same one", async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.string(), fc.string(), (seed, left, right) => {
      fc.pre(left !== right);
      const [origin, one, other] = [0, 1, 2].map((number) => new Node(number, seed)) as [
        Node,
        Node,
        Node,
      ];
      const start = origin.made[0] as Entry;
      const dot = { ...start.dot, seq: 2 };
      const entries = [left, right].map((text) =>
        signed({ origin: origin.id, key: "k", dot, value: utf8(text) }),
      ) as [Entry, Entry];
      for (const node of [one, other]) node.receive(start);
      one.receive(entries[0]);
      other.receive(entries[1]);
      assert.notDeepEqual(
        one.replica.originDigest(origin.id),
        other.replica.originDigest(origin.id),
      );
      assert.equal(one.receive(entries[1]).equivocation, true);
      assert.equal(other.receive(entries[0]).equivocation, true);
      const digests = [one, other].map(({ replica }) => replica.originDigest(origin.id));
      assert.deepEqual(digests[0], digests[1], "both replicas keep the same entry");
      assert.ok(settle([one, other], BYTES_MAX));
      assert.deepEqual(
        one.replica.get(origin.id, "k")?.entry.body,
        other.replica.get(origin.id, "k")?.entry.body,
      );
      assert.equal(one.digest(), other.digest());
    }),
    { numRuns: 100 },
  );
});

test("an exchange resolves two entries with the same dot", () => {
  const [origin, one, other] = [0, 1, 2].map((number) => new Node(number, 1)) as [Node, Node, Node];
  const start = origin.made[0] as Entry;
  const dot = { ...start.dot, seq: 2 };
  for (const [node, text] of [
    [one, "left"],
    [other, "right"],
  ] as const) {
    node.receive(start);
    node.receive(signed({ origin: origin.id, key: "k", dot, value: utf8(text) }));
  }
  assert.ok(settle([one, other], BYTES_MAX));
  assert.equal(one.digest(), other.digest());
});

test("an entry signed by somebody else than its origin is refused", () => {
  const one = new Node(0, 1);
  const other = new Node(1, 1);
  const start = other.made[0] as Entry;
  const outcome = one.receive({ ...start, signature: simSign(one.id, start.body) });
  assert.equal(outcome.refusal, "forged");
  assert.equal(one.replica.state(other.id), undefined);
});

test("an exchange resolves them even if the origin does not fit into one delta", () => {
  const [origin, one, other] = [0, 1, 2].map((number) => new Node(number, 1)) as [Node, Node, Node];
  for (let count = 0; count < 50; count++) origin.write(`key ${count}`, "v");
  for (const node of [one, other]) settle([origin, node], BYTES_MAX);
  const dot = { ...(origin.made.at(-1) as Entry).dot, seq: origin.made.length + 1 };
  for (const [node, text] of [
    [one, "left"],
    [other, "right"],
  ] as const) {
    node.receive(signed({ origin: origin.id, key: "k", dot, value: utf8(text) }));
  }
  assert.ok(settle([one, other], BYTES_MAX));
  assert.equal(one.digest(), other.digest());
});

test("a peer that wrongly calls a range complete can't hide entries", () => {
  const [origin, one, other] = [0, 1, 2].map((number) => new Node(number, 1)) as [Node, Node, Node];
  origin.write("first", "v");
  for (const node of [one, other]) settle([origin, node], BYTES_MAX);
  const { incarnation } = (origin.made.at(-1) as Entry).dot;
  const lie = { incarnation, seq: 1_000_000 };
  one.replica.cover(origin.id, { incarnation: 0, seq: 0 }, lie);
  origin.write("second", "v");
  assert.ok(one.receive(origin.made.at(-1) as Entry).changed, "later entries are accepted");
  origin.write("third", "v");
  origin.write("fourth", "v");
  one.receive(origin.made.at(-1) as Entry);
  one.replica.cover(origin.id, { incarnation: 0, seq: 0 }, lie);
  assert.ok(settle([origin, one], BYTES_MAX));
  assert.equal(one.digest(), origin.digest(), "the hidden entries are fetched");
});

test("a range that a peer calls complete ends at the last signed entry", () => {
  const origin = new Node(0, 1);
  const reader = new Node(1, 1);
  origin.write("first", "v");
  for (const entry of origin.made) reader.receive(entry);
  const last = (origin.made.at(-1) as Entry).dot;

  reader.replica.cover(origin.id, NO_DOT, { ...last, seq: 1_000_000 });

  const state = reader.replica.state(origin.id);
  assert.deepEqual(state?.position(), last);
  assert.equal(state?.knows({ ...last, seq: last.seq + 1 }), false);
});

test("a write is stamped after the entries that its node has joined, unless they are far ahead", () => {
  const origin = new Node(0, 1);
  const reader = new Node(1, 1);
  const start = origin.made[0] as Entry;
  reader.receive(start);
  const stampAfterJoining = (seq: number, wallMs: number) => {
    const dot = { ...start.dot, seq };
    reader.receive(signed({ origin: origin.id, key: "k", dot, value: utf8("v") }, wallMs));
    reader.write("own", "v");
    return reader.made.at(-1)?.stamp;
  };

  // The reader's wall clock stands at 1,000 ms.
  assert.deepEqual(stampAfterJoining(2, 5_000), { wallMs: 5_000, counter: 1 });
  assert.deepEqual(stampAfterJoining(3, 1_001 + HLC_DRIFT_MS_MAX), { wallMs: 5_000, counter: 2 });
});

const shortRun = fc.record({
  writes: fc.nat(2),
  /** The entries that arrive, counted from the last one, and the node that receives them. */
  arrivals: fc.array(fc.record({ back: fc.nat(5), at: fc.constantFrom(1, 2) }), { maxLength: 4 }),
  pull: fc.constantFrom("none", "origin", "other"),
  /** Whether the disk has the entries of this run. */
  isSaved: fc.boolean(),
});

test("nodes agree after many short runs whose first entries were lost", async () => {
  const runs = fc.array(shortRun, { minLength: 10, maxLength: 24, size: "max" });
  const property = fc.property(fc.nat(), runs, (seed, all) => {
    const nodes = [0, 1, 2].map((number) => new Node(number, seed)) as [Node, Node, Node];
    const [origin, one, other] = nodes;
    for (const key of KEYS) origin.write(key, "v");
    let disk = origin.disk();
    for (const { writes, arrivals, pull, isSaved } of all) {
      origin.restart(disk);
      const start = origin.made.findLast(({ key }) => key === INCARNATION_KEY) as Entry;
      for (let count = 0; count < writes; count++) origin.write("k", `v${count}`);
      for (const { back, at: number } of arrivals) {
        nodes[number]?.receive(start);
        nodes[number]?.receive(origin.made.at(-1 - back) as Entry);
      }
      if (pull === "other") one.pull(other, BYTES_MAX);
      if (pull === "origin") {
        origin.pull(one, BYTES_MAX);
        origin.answer();
      }
      if (isSaved) disk = origin.disk();
    }
    assert.ok(settle(nodes, 100_000), "the exchange does not end");
    for (const node of [one, other]) assert.equal(node.digest(), origin.digest());
  });
  await fc.assert(property, { numRuns: 60 });
});
