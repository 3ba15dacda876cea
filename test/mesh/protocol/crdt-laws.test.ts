import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { type NodeId, nodeIdOfKey } from "#base/id";
import type { Stamp } from "#base/time/hlc";
import type { Lattice } from "#mesh/protocol/crdt/lattice";
import {
  addToCounter,
  counterValue,
  type PnCounter,
  pnCounter,
} from "#mesh/protocol/crdt/pn-counter";
import { compareWriteIds, replacing } from "#mesh/protocol/crdt/versioned-register";
import { concurrentWrites, type StoredWrite } from "#mesh/tables/lww-map-write";
import { checkLattice, three } from "./lattice-laws.ts";

const ORIGINS = [1, 2, 3].map((byte) => nodeIdOfKey(new Uint8Array(32).fill(byte)));
const origin = fc.constantFrom(...ORIGINS);
const stamp: fc.Arbitrary<Stamp> = fc.record(
  { wallMs: fc.nat(3), counter: fc.nat(2) },
  { noNullPrototype: true },
);
const write = fc
  .record({
    version: fc.integer({ min: 1, max: 3 }),
    stamp,
    origin,
    value: fc.constantFrom("x", "y", "z"),
  })
  .map(
    (fields): StoredWrite => ({
      ...fields,
      by: fields.origin,
      seen: [],
      below: 0,
      author: undefined,
      edits: [],
      itemChanges: [],
    }),
  );

type Step<O> =
  | { readonly type: "act"; readonly at: number; readonly what: O }
  | { readonly type: "join"; readonly at: number; readonly from: number };

function schedule<O>(what: fc.Arbitrary<O>): fc.Arbitrary<readonly Step<O>[]> {
  const at = fc.nat(ORIGINS.length - 1);
  return fc.array(
    fc.oneof(
      fc.record({ type: fc.constant("act" as const), at, what }),
      fc.record({ type: fc.constant("join" as const), at, from: at }),
    ),
    { maxLength: 30 },
  );
}

/** Runs a schedule on three replicas and returns every state. */
function run<T, O>(
  lattice: Lattice<T>,
  steps: readonly Step<O>[],
  act: (state: T, origin: NodeId, what: O) => T,
): { readonly ends: readonly T[]; readonly all: readonly T[] } {
  const ends = ORIGINS.map(() => lattice.empty);
  const all = [lattice.empty];
  for (const step of steps) {
    const mine = ends[step.at] as T;
    const next =
      step.type === "act"
        ? act(mine, ORIGINS[step.at] as NodeId, step.what)
        : lattice.join(mine, ends[step.from] as T);
    ends[step.at] = next;
    all.push(next);
  }
  return { ends, all };
}

/** Three states from one history. */
function reached<T, O>(
  lattice: Lattice<T>,
  what: fc.Arbitrary<O>,
  act: (state: T, origin: NodeId, what: O) => T,
): fc.Arbitrary<readonly [T, T, T]> {
  return schedule(what).chain((steps) => {
    const { all } = run(lattice, steps, act);
    return three(fc.nat(all.length - 1).map((at) => all[at] as T));
  });
}

test("counters are a lattice", async () => {
  await checkLattice(pnCounter, reached(pnCounter, fc.integer({ min: -9, max: 9 }), addToCounter));
});

test("the order of writes is total, even if an origin signs two values with one version", async () => {
  const order = compareWriteIds;
  await fc.assert(
    fc.property(write, write, write, (a, b, c) => {
      assert.equal(Math.sign(order(a, b)), -Math.sign(order(b, a)) + 0);
      assert.deepEqual(concurrentWrites([a, b]), concurrentWrites([b, a]));
      const twin = { ...a, value: b.value };
      assert.deepEqual(concurrentWrites([a, twin]), concurrentWrites([twin, a]));
      if (order(a, b) <= 0 && order(b, c) <= 0) assert.ok(order(a, c) <= 0);
    }),
  );
});

test("a write replaces the writes that it had seen, whatever the clocks say", async () => {
  await fc.assert(
    fc.property(write, write, (seen, other) => {
      const later = { ...other, ...replacing([seen]) };
      assert.deepEqual(concurrentWrites([seen, later]), [later]);
    }),
  );
});

test("a counter is exact after all replicas were joined", async () => {
  await fc.assert(
    fc.property(schedule(fc.integer({ min: -9, max: 9 })), (steps) => {
      let sum = 0;
      for (const step of steps) if (step.type === "act") sum += step.what;
      const { ends } = run<PnCounter, number>(pnCounter, steps, addToCounter);
      assert.equal(counterValue(ends.reduce(pnCounter.join)), sum);
    }),
  );
});
