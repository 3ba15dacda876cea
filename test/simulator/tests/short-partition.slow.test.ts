import assert from "node:assert/strict";
import test from "node:test";
import { World } from "../world.ts";

/** How long two halves may take to agree after a network partition. */
const HEALED_MS_MAX = 10_000;

/** Cuts six nodes into two groups for a while, and measures how long they then take to agree. */
function healMs(seed: number, partitionMs: number): number {
  const world = new World({ seed });
  const hosts = world.startHosts(6);
  const digests = () => new Set(hosts.map(({ process }) => process?.replica.digest().toHex())).size;
  assert.ok(world.runUntil(() => digests() === 1, 60_000) !== undefined);
  world.run(30_000);
  const reconnect = world.partition(hosts.slice(0, 2), hosts.slice(2));
  world.run(partitionMs);
  for (const host of hosts) host.write("setting", `by ${host.name}`, "durable");
  reconnect();
  const tookMs = world.runUntil(() => digests() === 1, 120_000);
  assert.ok(tookMs !== undefined);
  return tookMs;
}

test("two halves agree in time after a partition too short for nodes to count as silent", () => {
  for (let seed = 1; seed <= 12; seed++) {
    // Longer than connections survive (8 s), shorter than until a node counts as silent (30 s).
    const tookMs = healMs(seed, 11_000 + seed * 1_000);
    assert.ok(tookMs <= HEALED_MS_MAX, `seed ${seed}: agreed after ${tookMs} ms`);
  }
});
