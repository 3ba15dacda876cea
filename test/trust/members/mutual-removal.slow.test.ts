import assert from "node:assert/strict";
import test from "node:test";
import { addressOf } from "#base/id";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { SimHost } from "../../simulator/host.ts";
import { MESH_PORT } from "../../simulator/transport.ts";
import { simRemoval } from "../../simulator/trust.ts";
import { World } from "../../simulator/world.ts";

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item) =>
    permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
  );
}

/**
 * Lets Pis a and b remove each other while all four Pis are isolated, and then connects one pair at
 * a time, such as "ac". Returns the Pis that c and d finally consider removed, such as "ab".
 */
function removedAfter(meetings: readonly string[]): string {
  const world = new World({ seed: 1, protocol: "unchecked" });
  const hosts = world.startHosts(4);
  const [a, b, c, d] = hosts as [SimHost, SimHost, SimHost, SimHost];
  const named = (letter = "") => hosts["abcd".indexOf(letter)] as SimHost;
  const removedAt = ({ process }: SimHost) =>
    [..."ab"].filter((letter) => process?.replica.isRetired(named(letter).id)).join("");
  world.run(5 * SECOND_MS);

  const isolate = (host: SimHost, others: readonly SimHost[]) => world.partition([host], others);
  let heals = [isolate(a, [b, c, d]), isolate(b, [c, d]), isolate(c, [d])];
  world.run(10 * SECOND_MS);
  a.write(...simRemoval(b.id), "durable");
  b.write(...simRemoval(a.id), "durable");

  for (const [left, right] of meetings) {
    const first = named(left);
    const second = named(right);
    const [third, fourth] = hosts.filter((host) => host !== first && host !== second) as [
      SimHost,
      SimHost,
    ];

    for (const heal of heals) heal();
    heals = [isolate(third, [first, second, fourth]), isolate(fourth, [first, second])];
    const addresses = [addressOf(second.name, MESH_PORT)];
    first.process?.node.onHint({ id: second.id, addresses, source: "configured" });
    world.run(12 * SECOND_MS);
  }

  const heard = [...new Set(removedAt(c) + removedAt(d))].sort().join("");
  for (const heal of heals) heal();
  const digestAt = ({ process }: SimHost) => String(process?.replica.digest());
  const isSettled = () =>
    removedAt(c) === heard && removedAt(d) === heard && digestAt(c) === digestAt(d);
  assert.notEqual(world.runUntil(isSettled, 2 * MINUTE_MS), undefined, meetings.join());
  return heard;
}

test("if two Pis remove each other, the others all apply every removal that any of them heard", () => {
  const outcomes = permutations(["ac", "ad", "bc", "bd", "cd"]).map(removedAfter);
  assert.deepEqual([...new Set(outcomes)].sort(), ["a", "ab", "b"]);
});
