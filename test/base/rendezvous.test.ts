import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import type { NodeId } from "#base/id";
import { rendezvous } from "#base/rendezvous";

test("cached weights give the same order as full hashes, and each node is hashed only once", () => {
  const nodes = Array.from({ length: 50 }, (_, index) => `node-${index}` as NodeId);
  const hexOf = (node: NodeId) => createHash("sha256").update(`${node} lamp`).digest("hex");
  const weights = new Map<NodeId, number>();
  let hashes = 0;
  const hash = (bytes: Uint8Array) => {
    hashes += 1;
    return createHash("sha256").update(bytes).digest();
  };

  for (const subset of [nodes.slice(20), nodes, nodes.slice(0, 30)]) {
    const expected = subset.toSorted((left, right) => (hexOf(left) > hexOf(right) ? -1 : 1));
    assert.deepEqual(rendezvous("lamp", subset, hash, weights), expected);
  }
  assert.equal(hashes, nodes.length);
});
