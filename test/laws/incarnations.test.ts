import assert from "node:assert/strict";
import test from "node:test";
import { Node, settle } from "./replica-bench.ts";

const BYTES_MAX = 1_000;
/** The new incarnation of a node without files is higher than the old one for some of them. */
const SEEDS = [1, 2, 3, 4, 5, 6];

/** A node that lost its files, and a peer with its old and new entries. */
function afterLostFiles(seed: number): readonly [Node, Node] {
  const [node, peer] = [new Node(0, seed), new Node(1, seed)];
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
    const [node, peer] = [new Node(0, seed), new Node(1, seed)];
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
  const [node, peer] = [new Node(0, 1), new Node(1, 1)];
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
