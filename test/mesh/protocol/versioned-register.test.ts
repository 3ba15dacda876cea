// Which writes replace which, including the rare cases that random histories seldom reach.
import assert from "node:assert/strict";
import test from "node:test";
import { nodeIdOfKey } from "#base/id";
import {
  compareWriteIds,
  hasSeenVersion,
  type Replacing,
  replacing,
  unreplaced,
} from "#mesh/protocol/crdt/versioned-register";

function writeBy(node: number, wallMs: number, ...seen: Replacing<null>[]): Replacing<null> {
  const origin = nodeIdOfKey(new Uint8Array(32).fill(node));
  return { origin, stamp: { wallMs, counter: 0 }, value: null, ...replacing(seen) };
}

test("concurrent writes both remain, and the later one ranks higher", () => {
  const first = writeBy(1, 50);
  const earlier = writeBy(3, 10, first);
  const later = writeBy(2, 20, first);

  assert.deepEqual(unreplaced([first, earlier, later]), [earlier, later]);
  assert.ok(compareWriteIds(later, earlier) > 0);
});

test("a version that is reused after a loss of data isn't replaced, unless it is a copy", () => {
  const first = writeBy(1, 10);
  const reused = writeBy(1, 40);
  const afterFirst = writeBy(2, 30, first);
  const afterSecond = writeBy(2, 30, writeBy(1, 20, first));

  for (const other of [afterFirst, afterSecond]) {
    assert.deepEqual(unreplaced([first, other, reused]), [other, reused]);
  }
  assert.deepEqual(unreplaced([afterSecond, { ...reused, isCopy: true }]), [afterSecond]);
});

test("a write replaces more writes than it can list, and so does its successor", () => {
  const many = Array.from({ length: 60 }, (_, node) => writeBy(node, 10));
  const next = writeBy(0, 20, ...many);
  const last = writeBy(0, 30, next);
  const unlisted = many.at(-1) ?? assert.fail();

  for (const write of [next, last]) {
    assert.deepEqual(unreplaced([unlisted, write]), [write]);
    assert.ok(hasSeenVersion(write, unlisted));
  }
});
