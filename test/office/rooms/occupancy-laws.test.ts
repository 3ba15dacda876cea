import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import type { NodeId } from "#base/id";
import { tables } from "#daemon/features";
import { pnCounter } from "#mesh/protocol/crdt/pn-counter";
import {
  type DoorFold,
  decideReset,
  doorFolds,
  type ResetFacts,
  writeReset,
} from "#office/rooms/doors";
import { likelihoodOf, occupancyIn } from "#office/rooms/occupancy";
import { passagesTable } from "#office/rooms/tables";
import { meet, Site } from "../../support/office-site.ts";

const ROOM = "hall";
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const HALF_LIFE_MS = 5 * MINUTE_MS;

/** A node with a door sensor. */
class DoorSite extends Site {
  private ins = 0;
  private outs = 0;

  walk(ins: number, outs: number, nowMs: number): void {
    this.ins += ins;
    this.outs += outs;
    const value = { ins: this.ins, outs: this.outs, run: "run", quietMs: 0 };
    this.write(
      passagesTable.entryKey({ room: ROOM, sensor: "door" }),
      passagesTable.encode(value),
      nowMs,
    );
  }

  reset(nowMs: number): void {
    const fold = this.fold(nowMs);
    if (fold === undefined) return;
    const from = pnCounter.join(fold.from, fold.passed);
    writeReset(this.at(nowMs), ROOM, from);
  }

  fold(nowMs: number): DoorFold | undefined {
    return doorFolds(this.replica, nowMs).get(ROOM);
  }

  shown(nowMs: number): number | undefined {
    const fold = doorFolds(this.replica, nowMs).get(ROOM);
    const options = { halfLifeMs: HALF_LIFE_MS, nowMs, rules: () => ({ nodes: [] }) };
    return occupancyIn(this.replica, this.self, [], { ...options, room: ROOM, fold })?.count;
  }
}

const threeSites = () =>
  [new DoorSite(1, "a"), new DoorSite(2, "b"), new DoorSite(3, "c")] as const;

const walk = fc.record({ at: fc.nat(2), ins: fc.nat(3), outs: fc.nat(3) });
const hear = fc.record({ from: fc.nat(2), to: fc.nat(2) });
const reset = fc.record({ resetAt: fc.nat(2) });

test("all replicas have the same count, it includes everybody, and it is never negative", async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(walk, walk, hear), { maxLength: 30 }), (steps) => {
      const sites = threeSites();
      let nowMs = 0;
      let net = 0;
      for (const step of steps) {
        nowMs += 10;
        if ("from" in step) sites[step.to]?.hear(sites[step.from] as DoorSite, nowMs);
        else {
          sites[step.at]?.walk(step.ins, step.outs, nowMs);
          net += step.ins - step.outs;
        }
        for (const site of sites) assert.ok((site.shown(nowMs) ?? 0) >= 0);
      }

      meet(sites, nowMs);
      for (const site of sites) assert.equal(site.fold(nowMs)?.net ?? 0, net);
    }),
    { numRuns: 200 },
  );
});

test("a reset only removes the passages that its writer had seen, in any order", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(walk, hear, reset), { maxLength: 20 }),
      fc.array(walk, { maxLength: 5 }),
      (steps, later) => {
        const sites = threeSites();
        for (const site of sites) site.walk(0, 0, 0);
        meet(sites, 0);

        let nowMs = 0;
        for (const step of steps) {
          nowMs += 10;
          if ("resetAt" in step) sites[step.resetAt]?.reset(nowMs);
          else if ("from" in step) sites[step.to]?.hear(sites[step.from] as DoorSite, nowMs);
          else sites[step.at]?.walk(step.ins, step.outs, nowMs);
        }

        meet(sites, nowMs);
        const [first, ...others] = sites;
        for (const other of others) assert.equal(other.fold(nowMs)?.net, first.fold(nowMs)?.net);

        // One node resets the count. Only the concurrent passages at other nodes remain.
        first.reset(nowMs + 1);
        let net = 0;
        for (const { at, ins, outs } of later) {
          sites[at]?.walk(ins, outs, nowMs + 1);
          net += ins - outs;
        }
        meet(sites, nowMs + 2);
        for (const site of sites) assert.equal(site.fold(nowMs + 2)?.net, net);
      },
    ),
    { numRuns: 200 },
  );
});

test("a reset needs a door sensor in the room, and never removes more than was counted", () => {
  const [a, b] = threeSites();
  a.walk(3, 0, 0);
  b.hear(a, 1);
  b.reset(2);
  a.hear(b, 3);
  assert.equal(a.fold(3)?.net, 3, "b has no door sensor there");

  writeReset(a.at(4), ROOM, new Map([[a.self, { plus: 99, minus: 99 }]]));
  assert.equal(a.fold(5)?.net, 0);
  a.walk(96, 1, 6);
  assert.equal(a.fold(7)?.net, 0, "counted from 99 on");
  a.walk(1, 0, 8);
  assert.equal(a.fold(8)?.net, 1);
});

test("the likelihood of occupancy halves each half-life, but more slowly if people were counted", async () => {
  const ages = fc.nat(10 * HOUR_MS);
  const count = fc.option(fc.nat(9), { nil: undefined });
  await fc.assert(
    fc.property(ages, ages, count, (movedMs, passedMs, counted) => {
      const likelihoodAt = (moved: number, passed: number) =>
        likelihoodOf({ movedMs: moved, passedMs: passed, count: counted }, HALF_LIFE_MS);
      const now = likelihoodAt(movedMs, passedMs);
      assert.ok(now >= 0 && now <= 1);
      assert.ok(likelihoodAt(movedMs + MINUTE_MS, passedMs + MINUTE_MS) <= now, "it never rises");
    }),
  );

  const moved = (movedMs: number | undefined, count?: number, passedMs = Infinity) =>
    likelihoodOf({ movedMs, count, passedMs }, HALF_LIFE_MS);
  assert.equal(moved(0), 1);
  assert.equal(moved(HALF_LIFE_MS), 0.5);
  assert.equal(moved(undefined), 0);
  assert.ok(moved(undefined, 2, HOUR_MS) > 0.8, "two people sit still");
  assert.ok(
    moved(9 * HOUR_MS, 2, 9 * HOUR_MS) < 0.3,
    "the sensor probably missed somebody leaving",
  );
  assert.equal(moved(10_000, 0, 5_000), 0, "the motion was that of the person who left");
  assert.equal(moved(0, 0, 10 * MINUTE_MS), 1, "the door sensor missed somebody");
});

test("a count is reset if the room has been quiet for long enough, or if it stays negative", () => {
  const a = new DoorSite(1, "a");
  const b = new DoorSite(2, "b");
  a.walk(2, 0, 0);
  b.walk(0, 0, 0);
  meet([a, b], 0);

  const [first, second] = [a, b].sort((left, right) => (left.self < right.self ? -1 : 1));
  const none: ReadonlySet<NodeId> = new Set();
  const due = (nowMs: number, over: Partial<ResetFacts> = {}, site = first) => {
    const fold = site?.fold(nowMs);
    assert.ok(fold && site);
    const question = { self: site.self, fold, ownReset: pnCounter.empty, silent: none, lost: none };
    const clock = { movedMs: undefined, sinceResetHourMs: undefined };
    return decideReset({ ...question, ...clock, ...over });
  };

  const night = { sinceResetHourMs: MINUTE_MS };
  assert.equal(due(5 * HOUR_MS), undefined, "during the day a room can be without motion for long");
  assert.notEqual(due(6 * HOUR_MS), undefined, "empty at any hour");
  assert.equal(due(6 * HOUR_MS, { movedMs: HOUR_MS }), undefined, "there was motion");
  assert.equal(due(29 * MINUTE_MS, night), undefined);
  assert.notEqual(due(30 * MINUTE_MS, night), undefined, "no motion at night");
  assert.equal(due(HOUR_MS, { sinceResetHourMs: 4 * HOUR_MS }), undefined, "the night is over");
  assert.equal(due(HOUR_MS, night, second), undefined, "another node resets it");

  const firstGone = new Set(first === undefined ? [] : [first.self]);
  assert.notEqual(
    due(HOUR_MS, { ...night, silent: firstGone, lost: firstGone }, second),
    undefined,
  );

  const from = due(HOUR_MS, night) ?? pnCounter.empty;
  if (first) writeReset(first.at(HOUR_MS), ROOM, from);
  meet([a, b], HOUR_MS);
  assert.equal(due(2 * HOUR_MS, { ...night, ownReset: from }), undefined, "only once");
  assert.deepEqual(due(2 * HOUR_MS, night, second), from, "the other Pis repeat it");

  a.walk(0, 1, 3 * HOUR_MS);
  meet([a, b], 3 * HOUR_MS);
  const reset = { ownReset: from };
  assert.equal(due(3 * HOUR_MS + MINUTE_MS, reset), undefined, "an entry can still be in transit");
  assert.notEqual(due(3 * HOUR_MS + 2 * MINUTE_MS, reset), undefined, "the sensor missed somebody");

  const offline = {
    silent: new Set([second?.self as NodeId]),
    lost: new Set([second?.self as NodeId]),
  };
  assert.equal(
    due(3 * HOUR_MS + 2 * MINUTE_MS, { ...reset, ...offline }),
    undefined,
    "or the other node is offline",
  );
});

test("passages keep their age when their entry is copied", () => {
  const key = passagesTable.entryKey({ room: ROOM, sensor: "door" });
  const value = passagesTable.encode({ ins: 3, outs: 1, run: "run", quietMs: 5 });
  const copy = passagesTable.read({
    origin: new Site(1, "a").self,
    key,
    value: tables.aged(key, value, HOUR_MS),
  });
  assert.ok(copy);
  assert.deepEqual(copy.value, { ins: 3, outs: 1, run: "run", quietMs: HOUR_MS + 5 });
});
