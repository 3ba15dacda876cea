import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { silentNodes, unreachedNodes } from "#office/nodes/contact";
import { clockFaults } from "#office/nodes/office-clock";
import { connectionsTable } from "#office/nodes/tables";
import type { SimHost } from "../../simulator/host.ts";
import { at, within } from "../../simulator/scenarios/scenario.ts";
import {
  cutOffAt,
  KILLED_MS_MAX,
  killAndUnplug,
  longestMistakeMs,
  longestMistakeWithLossMs,
  noticedAfterMs,
  offlineAt,
  quietOffice,
  UNPLUGGED_MS_MAX,
  viewOf,
  WRONGLY_LOST_MS_MAX,
} from "./contact-office.ts";

type Hosts = readonly [SimHost, ...SimHost[]];

const areAllAlive = (hosts: readonly SimHost[]) => hosts.flatMap(offlineAt).length === 0;

/** Makes a Pi publish an empty list instead of its connections. */
function hideConnections({ process }: SimHost): void {
  assert.ok(process);
  const { node } = process;
  const write = node.write.bind(node);
  const connections = connectionsTable.encode({ active: [] });
  node.write = (key, value, how) =>
    write(key, connectionsTable.has(key) ? connections : value, how);
  node.write(connectionsTable.name, connections, "batched");
}

test("a killed Pi is offline within 5 s, and an unplugged Pi within 15 s", () => {
  for (const count of [3, 20]) {
    const { killedMs, unpluggedMs } = killAndUnplug(count);
    assert.ok(killedMs <= KILLED_MS_MAX, `killed among ${count}: ${killedMs} ms`);
    assert.ok(unpluggedMs <= UNPLUGGED_MS_MAX, `unplugged among ${count}: ${unpluggedMs} ms`);
  }
});

test("a floor that loses power is offline, although its Pis still list each other", () => {
  const { world, hosts } = quietOffice(20);
  const floor = hosts.slice(0, 9);
  const rest = hosts.slice(9);
  for (const host of floor) host.powerCut();
  assert.ok(noticedAfterMs(world, rest, floor) <= UNPLUGGED_MS_MAX);
});

test("the smaller side of a partition reports that it is cut off, until the partition ends", () => {
  const { world, hosts } = quietOffice(6);
  const firstPi = hosts.slice(0, 1);
  const secondPi = hosts.slice(1, 2);
  const majority = hosts.slice(2);

  const heal = world.partition([...firstPi, ...secondPi], majority);
  world.run(UNPLUGGED_MS_MAX);
  assert.deepEqual(cutOffAt(at(firstPi, 0)), { reached: 1, others: 5 });
  assert.equal(cutOffAt(at(majority, 0)), undefined);

  const reconnect = world.partition(firstPi, secondPi);
  world.run(UNPLUGGED_MS_MAX);
  assert.equal(cutOffAt(at(firstPi, 0))?.reached, 0);

  heal();
  reconnect();
  within(world, 20 * SECOND_MS, "all are back", () => areAllAlive(hosts));
  assert.ok(hosts.every((host) => cutOffAt(host) === undefined));
});

test("a Pi that shuts down cleanly is shown as stopped at once, but gets time to restart", () => {
  const { world, hosts } = quietOffice(2);
  const stopping = at(hosts, 0);
  const other = at(hosts, 1);

  stopping.stop();
  world.run(100);
  assert.equal(unreachedNodes(...viewOf(other))[0]?.state, "stopped");

  world.run(15 * SECOND_MS);
  assert.equal(cutOffAt(other), undefined);
  assert.deepEqual(silentNodes(...viewOf(other)), []);

  world.run(10 * SECOND_MS);
  assert.deepEqual(silentNodes(...viewOf(other)), [stopping.id]);

  stopping.start();
  within(world, 2 * SECOND_MS, "it is back", () => areAllAlive(hosts));
});

// The result depends on the order in which the entries arrive, so one seed isn't enough.
for (const seed of [1, 2, 3, 4]) {
  test(`a restart marks no running Pi as offline, and no dead Pi as online (seed ${seed})`, () => {
    const { world, hosts } = quietOffice(8, seed);
    const [starting, dead, ...rest] = hosts as readonly [SimHost, ...Hosts];

    // The heartbeats of these six minutes are not yet saved to the SD card when the Pi is killed.
    world.run(6 * MINUTE_MS);
    starting.kill();
    dead.kill();
    world.run(30 * SECOND_MS);

    starting.start();
    for (let step = 0; step < 60; step++) {
      assert.deepEqual(
        offlineAt(starting).filter((id) => id !== dead.id),
        [],
      );
      assert.ok(rest.every((host) => offlineAt(host).includes(dead.id)));
      world.run(100);
    }
    assert.deepEqual(offlineAt(starting), [dead.id]);
  });
}

test("a frozen Pi is offline, and is back soon after it runs again", () => {
  const { world, hosts } = quietOffice(8);
  const [frozen, ...rest] = hosts as Hosts;
  frozen.isFrozen = true;
  assert.ok(noticedAfterMs(world, rest, [frozen]) <= UNPLUGGED_MS_MAX);

  world.run(30 * SECOND_MS);
  frozen.thaw();
  assert.deepEqual(silentNodes(...viewOf(frozen)), []);
  within(world, 5 * SECOND_MS, "all are back", () => areAllAlive(hosts));
});

test("Pis whose only neighbour fails to publish the connection are not offline", () => {
  const { world, hosts } = quietOffice(3);
  const left = at(hosts, 1);
  const right = at(hosts, 2);
  hideConnections(at(hosts, 0));
  world.partition([left], [right]);
  assert.equal(longestMistakeMs(world, [left, right], 30 * SECOND_MS), 0);
});

test("with 20 % packet loss, no running Pi seems offline for over 10 s", () => {
  assert.ok(longestMistakeWithLossMs(8, 3 * MINUTE_MS) <= WRONGLY_LOST_MS_MAX);
});

test("the alert about an idle Pi's wrong clock ends when the clock is corrected", () => {
  const { world, hosts } = quietOffice(3);
  const wrong = at(hosts, 0).parts.clock;
  const [replica, self] = viewOf(at(hosts, 0));
  const faults = () =>
    clockFaults({ replica, self, clock: wrong })
      .map(({ type }) => type)
      .join();

  wrong.step(60 * MINUTE_MS);
  within(world, 5 * SECOND_MS, "the alarm", () => faults() === "clock-wrong");

  wrong.step(-60 * MINUTE_MS);
  within(world, 5 * SECOND_MS, "its end", () => faults() === "");
});
