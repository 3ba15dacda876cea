import assert from "node:assert/strict";
import test from "node:test";
import type { Passage } from "#base/readings/passage";
import type { Sensor } from "#firmware-bridge/sensors/sensor";
import { DoorCounter } from "#office/rooms/door-counter";
import { doorFolds } from "#office/rooms/doors";
import { occupancyIn } from "#office/rooms/occupancy";
import type { SimHost, SimProcess } from "../../simulator/host.ts";
import { World } from "../../simulator/world.ts";
import { contextWith } from "../../support/fakes/context.ts";
import { readingViews } from "../../support/reading-views.ts";

const ROOM = "hall";
const MINUTE_MS = 60_000;
const CONVERGE_MS_MAX = 2 * MINUTE_MS;

/** A door sensor that the test controls. */
class Door implements Sensor {
  readonly name = "door";
  readonly platform = "door_counter";
  private listener: (passage: Passage) => void = () => {};
  kinds = () => ["count"] as const;
  start = () => {};
  health = () => ({ state: "ok" }) as const;
  stop = async () => {};

  onPassage(listener: (passage: Passage) => void): void {
    this.listener = listener;
    this.walk(0, 0);
  }

  walk(ins: number, outs: number, room?: string): void {
    const where = room === undefined ? {} : { room };
    this.listener({ sensor: this.name, ins, outs, ...where });
  }
}

/** A simulated mesh in which each Pi counts people at its own door of the same room. */
class Hall {
  readonly world: World;
  private readonly doors = new Map<SimHost, { door: Door; process: SimProcess | undefined }>();
  private readonly resetMinute: number | undefined;

  constructor(count: number, resetMinute?: number, seed = 7) {
    this.resetMinute = resetMinute;
    this.world = new World({ seed });
    this.world.startHosts(count);
    for (const host of this.world.hosts) this.doorOf(host);
    this.world.run(MINUTE_MS);
  }

  /** Returns a Pi's door sensor. A restarted Pi gets a new sensor. */
  doorOf(host: SimHost): Door {
    const known = this.doors.get(host);
    if (known !== undefined && known.process === host.process) return known.door;

    const { process } = host;
    const door = new Door();
    this.doors.set(host, { door, process });
    if (process === undefined) return door;

    const { node, replica, boot: run } = process;
    const { clock } = host.parts;
    const { resetMinute } = this;
    const context = contextWith({ self: host.id, replica, clock, mesh: node });
    const naming = { name: "hall-pi", room: ROOM };
    const readings = () =>
      readingViews(context.replica, { self: context.self, nowMs: context.clock.monotonicMs() });
    const counter = new DoorCounter(context, { naming, run, resetMinute, readingsIn: readings });
    door.onPassage((passage) => counter.count(passage));
    counter.start();
    return door;
  }

  walk(host: SimHost, ins: number, outs = 0): void {
    this.doorOf(host).walk(ins, outs);
  }

  counts(hosts = this.world.hosts): readonly (number | undefined)[] {
    return hosts.map(({ process, id, parts }) => {
      if (process === undefined) return undefined;
      const nowMs = parts.clock.monotonicMs();
      const fold = doorFolds(process.replica, nowMs).get(ROOM);
      const options = { halfLifeMs: 5 * MINUTE_MS, nowMs, rules: () => ({ nodes: [] }) };
      return occupancyIn(process.replica, id, [], { ...options, room: ROOM, fold })?.count;
    });
  }

  waitForCount(count: number, hosts = this.world.hosts): void {
    const tookMs = this.world.runUntil(
      () => this.counts(hosts).every((shown) => shown === count),
      CONVERGE_MS_MAX,
    );
    assert.notEqual(tookMs, undefined, `${this.counts(hosts)} instead of ${count}`);
  }
}

test("counts from two Pis add up, even after a network partition and a restart", () => {
  const hall = new Hall(3);
  const [left, right, third] = hall.world.hosts as [SimHost, SimHost, SimHost];
  hall.walk(left, 3);
  hall.walk(right, 0, 1);
  hall.waitForCount(2);

  const reconnect = hall.world.partition([left], [right, third]);
  hall.walk(left, 1);
  hall.walk(right, 0, 2);
  hall.walk(right, 1);
  hall.waitForCount(3, [left]);
  hall.waitForCount(1, [right, third]);

  reconnect();
  hall.waitForCount(2);

  left.kill();
  hall.world.run(10_000);
  left.start();
  hall.walk(left, 0, 1);
  hall.waitForCount(1);
});

test("passages lost in a power cut come back from the other Pis", () => {
  let lost = 0;
  for (let round = 0; round < 6; round++) {
    // Each round has its own seed, so its power cut loses different data.
    const hall = new Hall(3, undefined, round);
    const [left, right] = hall.world.hosts as [SimHost, SimHost, SimHost];
    hall.walk(left, 5);
    hall.waitForCount(5);

    left.powerCut();
    hall.world.run(5_000);
    left.start();
    const [known = 0] = hall.counts([left]);
    if (known < 5) lost += 1;

    // More people pass before the other Pis have sent the lost passages back.
    hall.walk(left, 2, 1);
    hall.walk(right, 0, 1);
    hall.waitForCount(5);
  }
  assert.ok(lost > 0, "no power cut lost a passage, so nothing was tested");
});

test("a new Pi continues the count of the one it replaces", () => {
  const hall = new Hall(3);
  const [old] = hall.world.hosts as [SimHost, SimHost, SimHost];
  hall.walk(old, 4);
  hall.waitForCount(4);

  old.kill();
  const rest = hall.world.hosts.slice(1);
  const fresh = hall.world.add("pi-new");
  fresh.start();
  hall.walk(fresh, 0, 3);
  hall.waitForCount(1, [...rest, fresh]);
});

test("missing a person who enters doesn't make later counts too low", () => {
  const hall = new Hall(3);
  const [left, right] = hall.world.hosts as [SimHost, SimHost, SimHost];
  hall.walk(left, 1);
  hall.walk(right, 0, 3);
  hall.waitForCount(0);

  // Two more people left than entered. After a while the count restarts at 0.
  hall.world.run(4 * MINUTE_MS);
  hall.walk(left, 1);
  hall.waitForCount(1);
});

test("a person who enters while an empty room is reset stays counted", () => {
  const hall = new Hall(3);
  const [left, right, third] = hall.world.hosts as [SimHost, SimHost, SimHost];
  hall.walk(left, 2);
  hall.waitForCount(2);

  const reconnect = hall.world.partition([right], [left, third]);
  hall.world.run(6 * 60 * MINUTE_MS - 10_000);
  hall.walk(right, 1);
  hall.waitForCount(3, [right]);
  // The other Pis have counted nobody for six hours, so they reset the count.
  hall.waitForCount(0, [left, third]);

  reconnect();
  hall.waitForCount(1);
});

test("half an hour without passages resets the count at the reset time, but not hours later", () => {
  const clock = new World({ seed: 7 }).add("clock").parts.clock;
  const local = new Date(clock.wallMs());
  const minute = local.getUTCHours() * 60 + local.getUTCMinutes();

  for (const [agoMinutes, expectedCount] of [
    [0, 0],
    [4 * 60, 2],
  ] as const) {
    const hall = new Hall(3, (minute - agoMinutes + 24 * 60) % (24 * 60));
    const [first] = hall.world.hosts as [SimHost, SimHost, SimHost];
    hall.walk(first, 2);
    hall.world.run(29 * MINUTE_MS);
    hall.waitForCount(2);
    hall.world.run(3 * MINUTE_MS);
    hall.waitForCount(expectedCount);
  }
});

test("a node reports at most 64 doors", () => {
  const hall = new Hall(3);
  const [first, second] = hall.world.hosts as [SimHost, SimHost, SimHost];
  const door = hall.doorOf(first);
  for (let index = 0; index < 100; index++) door.walk(1, 0, `room-${index}`);
  door.walk(1, 0);
  hall.waitForCount(1);

  const keys = [...(second.process?.replica.state(first.id)?.held.keys() ?? [])];
  assert.equal(keys.filter((key) => key.startsWith("passages/")).length, 64);
});
