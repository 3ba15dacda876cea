// Tests how the readings of several devices are combined into the value of a room.

import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { deviceTable, sampleTable } from "#office/devices/tables";
import { roomRules } from "#office/rooms/combining-rules";
import { doorFolds } from "#office/rooms/doors";
import { combinedColumn } from "#office/rooms/room-rule";
import { passagesTable } from "#office/rooms/tables";
import { connect, meet, Site, sampleOf } from "../../support/office-site.ts";
import { readingViews, roomViews } from "../../support/reading-views.ts";

/** Three Pis that joined in the lab, in this order, and one that joined elsewhere. */
function office() {
  const sites = [1, 2, 3, 4].map((number) => new Site(number, `pi-${number}`));
  const [a, b, c] = sites as [Site, Site, Site];
  for (const site of sites) connect(site, ...sites);
  const arrivals = new Map([["lab", [a.self, b.self, c.self]]]);

  const measure = (pi: Site, key: string, value: number, room = "lab") =>
    pi.write(sampleTable.entryKey(key), sampleOf({ value, room, everyMs: 60_000 }), 0);
  const adopt = (pi: Site, id: string, more: object = { room: "lab" }) =>
    a.change(deviceTable.change(id, { platform: "push", name: id, pi: pi.self, ...more }), 0);
  const remove = (id: string) => [deviceTable.change(id)].map((change) => a.change(change, 0));

  const readings = () => {
    meet(sites, 0);
    return readingViews(a.replica, { self: a.self, nowMs: 0, arrivals });
  };
  const lab = () => {
    const rooms = roomViews(readings(), { rules: roomRules(a.replica, arrivals) });
    return rooms.find(({ room }) => room === "lab")?.readings[0]?.value;
  };
  return { a, b, c, sites, measure, adopt, remove, readings, lab };
}

test("thermometers at 20, 21 and 25 °C give 21, whichever Pis report them", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(3), { minLength: 3, maxLength: 3 }), (pis) => {
      const { sites, adopt, measure, lab } = office();
      for (const [index, value] of [20, 21, 25].entries()) {
        const pi = sites[pis[index] ?? 0] as Site;
        adopt(pi, `t${index}`);
        measure(pi, `t${index}`, value);
      }
      assert.equal(lab(), 21);
    }),
    { numRuns: 20 },
  );
});

test("two Bluetooth thermometers both count, even if they belong to different Pis", () => {
  const { a, b, adopt, measure, lab } = office();
  adopt(a, "window", { platform: "bluetooth", mac: "a4:c1:38:00:00:01", room: "lab" });
  adopt(b, "door", { platform: "bluetooth", mac: "a4:c1:38:00:00:02", room: "lab" });
  measure(a, "window", 18);
  measure(b, "door", 22);
  assert.equal(lab(), 20);
});

test("a board with several sensors counts once, with the median of their values", () => {
  const { a, b, adopt, measure, lab } = office();
  for (const id of ["board", "desk"]) adopt(a, id);
  adopt(b, "wall");
  for (const [index, value] of [22, 23, 30, 31, 32].entries()) measure(a, `board.p${index}`, value);
  measure(a, "desk", 20);
  measure(b, "wall", 21);
  assert.equal(lab(), 21);
});

test("only a device's current Pi supplies its reading, and a removed device has none", () => {
  const { a, b, c, adopt, remove, measure, readings } = office();
  const shown = () => readings().map(({ sensor, value }) => `${sensor} ${value}`);
  adopt(b, "desk");
  measure(b, "desk", 20);
  measure(c, "desk", 21);
  assert.deepEqual(shown(), ["pi-2/desk 20"]);

  adopt(c, "desk");
  assert.deepEqual(shown(), ["pi-3/desk 21"]);

  remove("desk");
  measure(a, "desk.part", 22);
  assert.deepEqual(shown(), []);
});

test("a sensor that doesn't count for its room still doesn't after moving to another Pi", () => {
  const { b, c, adopt, measure, lab } = office();
  for (const pi of [b, c]) {
    adopt(pi, "desk", { room: "lab", counts_for_room: { "right.temperature": false } });
    measure(pi, "desk.left", 20);
    measure(pi, "desk.right", 4);
    assert.equal(lab(), 20);
  }
});

test("a door counter keeps its totals on a new Pi, and removing it removes the room's count", () => {
  const { a, b, c, adopt, remove, readings } = office();
  const pass = (pi: Site, ins: number) =>
    passagesTable.set(pi.at(0), { room: "lab", sensor: "door" }, { ins, outs: 0, run: "run" });
  const count = () => readings() && doorFolds(a.replica, 0).get("lab")?.net;

  adopt(b, "door");
  pass(b, 3);
  adopt(c, "door");
  pass(c, 2);
  assert.equal(count(), 5);

  remove("door");
  assert.equal(count(), undefined);
});

test("two recorded targets that overlap are never averaged", () => {
  const [earlier, later] = [Float64Array.of(21), Float64Array.of(22.5)];
  for (const groups of [[[earlier, later]], [[earlier], [later]]]) {
    assert.deepEqual([...combinedColumn("setpoint", groups)], [22.5]);
  }
});
