// Guards the results of docs/internals/scale.md with a tenth of its nodes.
import assert from "node:assert/strict";
import test from "node:test";
import { measureFailure, measureTree } from "../scale/experiments.ts";

test("1,000 nodes form a random graph, which heals after 80 % of them have crashed", () => {
  const { graph, reachedAtFirst, healing } = measureFailure({ seed: 1, nodes: 1_000, failed: 0.8 });

  assert.equal(graph.components, 1);
  assert.ok(graph.clustering <= 0.01, `The clustering coefficient is ${graph.clustering}.`);
  // A random graph of 1,000 nodes with five neighbours each has an average path of 4.71 hops.
  assert.ok(graph.shortestPath <= 4.71 * 1.01, `The average path has ${graph.shortestPath} hops.`);
  assert.ok(reachedAtFirst >= 0.5, `The first broadcasts reached a share of ${reachedAtFirst}.`);
  assert.ok(Number(healing[20]) > 0.99, `After 20 s, they reached a share of ${healing[20]}.`);
});

for (const senders of ["one", "all"] as const) {
  test(`with ${senders} of 50 nodes sending, each node receives each entry about once`, () => {
    const { reached, redundancy } = measureTree({ seed: 1, nodes: 50, senders });

    assert.equal(reached, 1);
    assert.ok(redundancy < 0.1, `The redundancy is ${redundancy}.`);
  });
}
