import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import { BY_MQTT } from "#feature/author";
import type { FeatureContext } from "#feature/feature";
import { QUOTAS, Quota } from "#mesh/quota";
import { OfficeTime } from "#office/nodes/office-clock";
import { roomChange } from "#office/rooms/changes";
import { CurrentRooms } from "#office/rooms/current-rooms";
import { placeTable } from "#office/rooms/tables";
import { targetViews } from "#office/rooms/targets/stored-targets";
import { Targets } from "#office/rooms/targets/targets";
import { contextWith } from "../../support/fakes/context.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { Site } from "../../support/office-site.ts";
import { allRooms } from "../../support/reading-views.ts";

/**
 * Sets three targets, a name and a position on the plan for each of 200 rooms, all through one Pi.
 */
function largeOffice() {
  const site = new Site(1, "pi");
  const { self, replica, mesh } = site.at(0);
  const context = contextWith({ self, replica, mesh, clock: new ManualClock(0) });
  // Without thermostats, targets use no other feature.
  const targets = new Targets(context as FeatureContext, new OfficeTime(context));

  for (let index = 0; index < 200; index++) {
    const room = `room-${index}`;
    assert.ok(targets.set(room, "temperature", 21, BY_MQTT).ok);
    assert.ok(targets.set(room, "humidity", 45, BY_MQTT).ok);
    assert.ok(targets.set(room, "co2", 800, BY_MQTT).ok);
    site.change(roomChange({ room }, { name: `Meeting room ${index}`, floor: "2" }), 0);
    site.change(placeTable.change(room, { x: index / 201, y: index / 203 }), 0);
  }
  return { site, targets };
}

test("changing one of 600 targets only recomputes that target and its room", () => {
  const { site, targets } = largeOffice();
  const current = new CurrentRooms(site.replica);
  const rules = () => ({ nodes: [] });
  const now = { self: site.self, nowMs: 0, halfLifeMs: MINUTE_MS, rules, details: new Map() };
  const allTargets = () => targetViews(site.replica);
  const listViews = () => [
    ...allTargets(),
    ...allRooms(current, { ...now, targets: allTargets() }),
  ];

  const before = new Set(listViews());
  assert.ok(targets.set("room-77", "temperature", 23, BY_MQTT).ok);
  const computed = listViews().filter((view) => !before.has(view));
  assert.deepEqual(
    computed.map(({ room }) => room),
    ["room-77", "room-77"],
  );
});

test("the settings of 200 rooms take less than a ninth of one Pi's quota", () => {
  const { site } = largeOffice();
  const quota = new Quota(site.replica, site.self, tables);
  assert.ok(quota.hasRoom(placeTable.entryKey("new"), 1, QUOTAS.durable / 9));
});
