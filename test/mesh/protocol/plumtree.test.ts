import assert from "node:assert/strict";
import test from "node:test";
import { utf8 } from "#base/bytes/bytes";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import { Plumtree } from "#mesh/protocol/overlay/plumtree";
import type { Dot, Entry } from "#mesh/protocol/replica/entry";
import { simHash } from "../../simulator/trust.ts";

const idOf = (name: string): NodeId => nodeIdOfKey(simHash(utf8(name)));
const ONE = idOf("one");
const OTHER = idOf("other");
const ENTRY: Entry = {
  origin: idOf("self"),
  key: "room",
  dot: { incarnation: 1, seq: 1 },
  stamp: { wallMs: 0, counter: 0 },
  value: utf8("lab"),
  body: utf8("body"),
  signature: new Uint8Array(64),
};

/** A node that knows the first `known` writes of the origin. */
function tree(neighbours: readonly NodeId[], known = 0, queued = new Set<NodeId>()): Plumtree {
  const source = {
    knows: (_: NodeId, { seq }: Dot) => seq <= known,
    isQueued: (origin: NodeId) => queued.has(origin),
    entryAt: () => undefined,
  };
  const plumtree = new Plumtree(DEFAULT_PARAMETERS, source, new SeededRandom(1));
  for (const peer of neighbours) plumtree.neighborUp(peer, 0);
  return plumtree;
}

test("a PRUNE makes a connection lazy if another one is eager", () => {
  const plumtree = tree([ONE, OTHER]);
  assert.deepEqual(plumtree.onPrune(ONE, 0), []);
  assert.deepEqual([[...plumtree.eager], [...plumtree.lazy]], [[OTHER], [ONE]]);
});

test("a PRUNE of the last eager connection is answered with a GRAFT", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  const [graft] = plumtree.onPrune(OTHER, 0);
  assert.deepEqual(graft, { type: "send", to: OTHER, message: { type: "graft", wanted: [] } });
  plumtree.broadcast(ENTRY, 0, undefined, 0);
  const pushed = plumtree.flush().map((effect) => effect.type === "send" && effect.to);
  assert.deepEqual(pushed, [OTHER]);
});

test("a GRAFT makes a lazy connection eager, even if it requests no entry", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  plumtree.onGraft(ONE, [], 0);
  assert.ok(plumtree.eager.has(ONE) && !plumtree.lazy.has(ONE));
});

test("a node grafts its lazy connections at once when an eager peer goes down", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  const grafts = plumtree.neighborDown(OTHER, 0);
  assert.deepEqual(grafts, [{ type: "send", to: ONE, message: { type: "graft", wanted: [] } }]);
  assert.ok(plumtree.eager.has(ONE));
  assert.deepEqual(plumtree.neighborDown(OTHER, 0), [], "it was not in the tree");
});

const { ihaveMs, ihaveSettledMs, settleMs } = DEFAULT_PARAMETERS;
const ANNOUNCEMENT = { origin: ENTRY.origin, dot: ENTRY.dot, round: 1 };
const sent = (effects: readonly OverlayEffect[]) =>
  effects.map((effect) => effect.type === "send" && [effect.to, effect.message.type]);

test("an announced entry is not requested while entries of its origin wait to be checked", () => {
  const queued = new Set([ENTRY.origin]);
  const plumtree = tree([ONE, OTHER], 0, queued);
  plumtree.onIhave(ONE, [ANNOUNCEMENT], 0);
  assert.deepEqual(plumtree.wake(plumtree.wakeAtMs()), []);
  queued.clear();
  assert.deepEqual(sent(plumtree.wake(plumtree.wakeAtMs())), [[ONE, "graft"]]);
});

test("announcements are fast after a change of the tree, and slow once it is stable", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  plumtree.broadcast(ENTRY, 0, undefined, 0);
  assert.deepEqual(plumtree.wake(ihaveMs - 1), []);
  assert.deepEqual(sent(plumtree.wake(ihaveMs)), [[ONE, "ihave"]]);
  // A quiet time proves nothing about the tree, so the next five batches are fast too.
  let laterMs = 10 * settleMs;
  for (let batch = 0; batch < 5; batch++, laterMs += settleMs) {
    plumtree.broadcast(ENTRY, 0, undefined, laterMs);
    assert.equal(plumtree.wakeAtMs(), laterMs + ihaveMs);
    assert.deepEqual(sent(plumtree.wake(laterMs + ihaveMs)), [[ONE, "ihave"]]);
  }
  plumtree.broadcast(ENTRY, 0, undefined, laterMs);
  assert.deepEqual(plumtree.wake(laterMs + ihaveSettledMs / 2), []);
  assert.deepEqual(sent(plumtree.wake(laterMs + ihaveSettledMs * 1.5)), [[ONE, "ihave"]]);
  plumtree.broadcast(ENTRY, 0, undefined, laterMs);
  plumtree.onGraft(OTHER, [], laterMs);
  assert.deepEqual(sent(plumtree.wake(laterMs + ihaveMs)), [[ONE, "ihave"]]);
});

test("an entry is not announced to a peer that has announced it", () => {
  const plumtree = tree([ONE, OTHER], 1);
  plumtree.onPrune(ONE, 0);
  plumtree.broadcast(ENTRY, 0, undefined, 0);
  plumtree.onIhave(ONE, [ANNOUNCEMENT], 10);
  assert.deepEqual(plumtree.wake(ihaveMs), []);
  const later = { ...ENTRY, dot: { incarnation: 1, seq: 2 } };
  plumtree.onIhave(ONE, [{ ...ANNOUNCEMENT, dot: later.dot }], 10);
  plumtree.broadcast(later, 0, OTHER, 20);
  assert.deepEqual(plumtree.wake(20 + ihaveMs), []);
});

test("announcements from a peer do not delay the announcements to it", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  plumtree.broadcast(ENTRY, 0, undefined, 0);
  for (let seq = 2; seq < 8; seq += 1) {
    const dot = { incarnation: 1, seq };
    plumtree.broadcast({ ...ENTRY, dot }, 0, OTHER, seq * 10);
    plumtree.onIhave(ONE, [{ ...ANNOUNCEMENT, dot }], seq * 10 + 5);
  }
  const [effect] = plumtree.wake(ihaveMs);
  assert.ok(effect?.type === "send" && effect.message.type === "ihave");
  assert.deepEqual(effect.message.announcements, [ANNOUNCEMENT]);
});

test("a connection with only duplicates is pruned, a connection with new entries is not", () => {
  const { pruneAfter, pruneMs } = DEFAULT_PARAMETERS;
  const plumtree = tree([ONE, OTHER]);
  for (let at = 0; at < 3 * pruneAfter; at += 1) {
    assert.deepEqual(plumtree.onDuplicate(ONE, at * pruneMs * 2), []);
    plumtree.onNews(ONE);
  }
  const effects = Array.from({ length: pruneAfter }, (_, at) =>
    plumtree.onDuplicate(OTHER, (100 + at) * pruneMs),
  ).flat();
  assert.deepEqual(effects, [{ type: "send", to: OTHER, message: { type: "prune" } }]);
});

test("the wait before a GRAFT is longer if the tree is slow", () => {
  const plumtree = tree([ONE, OTHER]);
  const { graftMs } = DEFAULT_PARAMETERS;
  const lateMs = graftMs * 2;
  plumtree.onIhave(ONE, [ANNOUNCEMENT], 0);
  assert.equal(plumtree.wakeAtMs(), graftMs);
  plumtree.broadcast(ENTRY, 0, OTHER, lateMs);
  const later = { ...ANNOUNCEMENT, dot: { incarnation: 1, seq: 2 } };
  plumtree.onIhave(ONE, [later], lateMs);
  assert.equal(plumtree.wakeAtMs(), lateMs + 2 * lateMs);
});

test("a missing entry is requested from each announcer in turn, which joins the tree", () => {
  const plumtree = tree([ONE, OTHER]);
  const wake = () => plumtree.wake(plumtree.wakeAtMs());
  const message = { type: "graft", wanted: [ANNOUNCEMENT] };
  plumtree.onPrune(ONE, 0);
  for (const peer of [ONE, OTHER]) plumtree.onIhave(peer, [ANNOUNCEMENT], 0);

  assert.deepEqual(wake(), [{ type: "send", to: ONE, message }]);
  assert.ok(plumtree.eager.has(ONE));
  assert.deepEqual(wake(), [{ type: "send", to: OTHER, message }]);
  assert.deepEqual([wake(), plumtree.wakeAtMs()], [[], Infinity]);
});

test("a lazy connection that brings a new entry becomes eager", () => {
  const plumtree = tree([ONE, OTHER]);
  plumtree.onPrune(ONE, 0);
  plumtree.onNews(ONE);
  assert.ok(plumtree.eager.has(ONE));
});
