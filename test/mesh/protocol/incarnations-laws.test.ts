import assert from "node:assert/strict";
import test from "node:test";
import { deltasFor, vectorOf } from "#mesh/protocol/replica/sync";
import { Node, settle } from "../replica-bench.ts";

const BYTES_MAX = 1_000;
/** The new incarnation of a node without files is higher than the old one for some of them. */
const SEEDS = [1, 2, 3, 4, 5, 6];

/** A node that lost its files, and a peer with its old and new entries. */
function afterLostFiles(seed: number): readonly [Node, Node] {
  const node = new Node(0, seed);
  const peer = new Node(1, seed);
  for (let at = 0; at < 60; at++) {
    // Each overwritten entry leaves a gap.
    for (const value of ["overwritten", "last"]) node.write(`key-${at}`, value);
  }
  node.restart(new Map());
  for (const entry of node.made) peer.receive(entry);
  return [node, peer];
}

test("a value from before the files were lost stays deleted", () => {
  for (const seed of SEEDS) {
    const [node, peer] = afterLostFiles(seed);
    assert.ok(settle([node, peer], 100 * BYTES_MAX));
    assert.equal(Object.values(node.live()).filter((value) => value === "last").length, 60);
    node.write("key-59", undefined);
    node.restart(node.disk());
    assert.ok(settle([node, peer], BYTES_MAX));
    assert.equal(peer.live()[`${node.id} key-59`], undefined, `seed ${seed}`);
  }
});

test("a new node gets an older incarnation that does not fit into one message", () => {
  for (const seed of SEEDS) {
    const node = new Node(0, seed);
    const peer = new Node(1, seed);
    for (let at = 0; at < 60; at++) node.write(`key-${at}`, "value");
    const disk = node.disk();
    node.restart(disk);
    node.restart(disk);
    for (const entry of node.made) peer.receive(entry);
    const newcomer = new Node(2, seed);
    assert.ok(settle([newcomer, peer], BYTES_MAX));
    assert.equal(newcomer.digest(), peer.digest(), `seed ${seed}`);
  }
});

test("a node is still heard after many restarts that each lost a write", () => {
  const node = new Node(0, 1);
  const peer = new Node(1, 1);
  node.write("saved", "value");
  for (let at = 0; at < 10; at++) {
    const disk = node.disk();
    node.write("unsaved", `${at}`);
    node.restart(disk);
  }
  node.write("newest", "value");
  for (const entry of node.made) peer.receive(entry);
  assert.equal(peer.live()[`${node.id} newest`], "value");
});

test("a value that was written and deleted after a backup stays deleted", () => {
  const node = new Node(0, 1);
  const peer = new Node(1, 1);
  const late = new Node(2, 1);
  const backup = node.disk();
  node.write("key", "value");
  late.pull(node, BYTES_MAX);
  node.write("key", undefined);
  peer.pull(node, BYTES_MAX);
  node.restart(backup);
  assert.ok(settle([node, peer], BYTES_MAX));
  for (const { entry } of late.replica.live()) peer.receive(entry);
  assert.equal(peer.live()[`${node.id} key`], undefined);
});

test("a value that is merged before the rest of its incarnation arrives is kept", () => {
  const node = new Node(0, 1);
  const peer = new Node(1, 1);
  node.write("key", "value");
  const early = node.made.slice(-1);
  node.write("other", "value");
  peer.pull(node, BYTES_MAX);
  node.restart(new Map());
  for (let at = 0; at < 2; at++) node.restart(node.disk());
  peer.pull(node, BYTES_MAX);
  for (const entry of early) node.receive(entry);
  const { deltas } = deltasFor(peer.replica, vectorOf(node.replica), 100 * BYTES_MAX);
  node.answer();
  for (const { origin, from, to, entries } of deltas) {
    for (const entry of entries) node.receive(entry);
    node.replica.cover(origin, from, to);
  }
  assert.ok(settle([node, peer], BYTES_MAX));
  assert.equal(peer.live()[`${node.id} key`], "value");
});

/** A node with the keys "key" and "other", and a second process with a copy of its disk. */
function withClone(seed: number): readonly [Node, Node] {
  const node = new Node(0, seed);
  const clone = new Node(0, seed + 100);
  for (const key of ["other", "key"]) node.write(key, "value");
  clone.made.length = 0;
  clone.restart(node.disk());
  return [node, clone];
}

test("a clone's copy of a deleted value is never shown, whenever it arrives", () => {
  for (const seed of SEEDS) {
    const [node, clone] = withClone(seed);
    node.write("key", undefined);
    node.restart(node.disk());
    for (const entries of [
      [...node.made, ...clone.made],
      [...clone.made, ...node.made],
    ]) {
      const peer = new Node(1, seed);
      for (const entry of entries) peer.receive(entry);
      assert.equal(peer.live()[`${node.id} key`], undefined, `seed ${seed}`);
      assert.equal(peer.live()[`${node.id} other`], "value");
      peer.restart(peer.disk());
      assert.equal(peer.live()[`${node.id} key`], undefined, `seed ${seed}, after a restart`);
    }
  }
});

test("a deletion outlasts a restart while a clone's incarnation is incomplete", () => {
  for (const seed of SEEDS) {
    const [node, clone] = withClone(seed);
    clone.write("key", "of the clone");
    for (const entry of clone.made) if (entry.key !== "other") node.receive(entry);
    node.answer();
    node.write("key", undefined);
    node.restart(node.disk());
    assert.equal(node.live()[`${node.id} key`], undefined, `seed ${seed}`);
  }
});

test("peers with equal entries agree on a copy that only one of them had hidden", () => {
  for (const seed of SEEDS) {
    const [node, clone] = withClone(seed);
    node.write("key", undefined);
    node.made.length = 0;
    node.restart(node.disk());
    node.write("other", "newer");
    const informed = new Node(1, seed);
    const late = new Node(2, seed);
    for (const entry of [...node.made, ...clone.made]) informed.receive(entry);
    // Without the overwritten copy of "other", the node's incarnation seems incomplete.
    const sent = node.made.filter(({ written }) => written === undefined);
    for (const entry of [...sent, ...clone.made]) late.receive(entry);
    assert.notDeepEqual(late.live(), informed.live());
    assert.notDeepEqual(late.replica.digest(), informed.replica.digest(), `seed ${seed}`);
    assert.ok(settle([informed, late], BYTES_MAX));
    assert.equal(late.live()[`${node.id} key`], undefined, `seed ${seed}`);
  }
});
