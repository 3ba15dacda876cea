import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { demoParameters } from "#demo/overlay-parameters";
import { World } from "../simulator/world.ts";

const PIS = 5;
/** Set `DEMO_SEEDS=100` for a longer, more thorough run. */
const SEEDS = Number(process.env.DEMO_SEEDS ?? 3);

function connectionsOf({ hosts }: World): readonly string[] {
  const connections = hosts.flatMap(({ id, process }) => {
    const neighbours = [...(process?.overlay.membership.views.active.keys() ?? [])];
    return neighbours.map((other) => [id, other].sort().join());
  });
  return [...new Set(connections)].sort();
}

/**
 * Asserts that the overlay settles on seven connections. Five Pis can only have that many if they
 * form a single mesh.
 */
function assertSettles(world: World, what: string): void {
  world.run(15 * SECOND_MS);
  const connections = connectionsOf(world).join();
  assert.equal(connectionsOf(world).length, 7, what);

  const changedMs = world.runUntil(() => connectionsOf(world).join() !== connections, MINUTE_MS);
  assert.equal(changedMs, undefined, `${what}: the connections still change`);
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`the demo's overlay repairs itself and settles after any Pi is unplugged (seed ${seed})`, () => {
    const world = new World({ seed, parameters: demoParameters(PIS), protocol: "unchecked" });
    const hosts = world.startHosts(PIS);
    assertSettles(world, "the start");

    for (const host of hosts) {
      const before = connectionsOf(world);
      host.kill();
      const hasNewConnection = () =>
        connectionsOf(world).some((connection) => !before.includes(connection));
      assert.notEqual(world.runUntil(hasNewConnection, 5 * SECOND_MS), undefined, host.name);

      host.start();
      assertSettles(world, `${host.name} is back`);
    }

    const reconnect = world.partition(hosts.slice(0, 3), hosts.slice(3));
    world.run(30 * SECOND_MS);
    assert.equal(connectionsOf(world).length, 3 + 1, "both halves are connected");

    reconnect();
    assertSettles(world, "the cut is healed");
  });
}
