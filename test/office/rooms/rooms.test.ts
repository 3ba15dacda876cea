import assert from "node:assert/strict";
import test from "node:test";
import type { NodeId } from "#base/id";
import type { Kind } from "#base/readings/kind";
import { ok } from "#base/result";
import { sampleTable } from "#office/devices/tables";
import { arrivalsOf } from "#office/nodes/arrivals";
import { Naming } from "#office/nodes/naming";
import { roomRules } from "#office/rooms/combining-rules";
import { type RoomRule, roomValue } from "#office/rooms/room-rule";
import { targetTable } from "#office/rooms/tables";
import { idOf } from "../../support/example-views.ts";
import { contextWith } from "../../support/fakes/context.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { connect, meet, Site, sampleOf } from "../../support/office-site.ts";
import { readingViews, roomViews } from "../../support/reading-views.ts";

const A = idOf(1);
const B = idOf(2);
const C = idOf(3);
const D = idOf(4);
const ALL: RoomRule = { nodes: [A, B, C, D] };
const EVERY_MS = 10_000;

const from = (node: NodeId, value: number, sensor = "climate") => ({ node, sensor, value });
const combined = (kind: Kind, values: readonly ReturnType<typeof from>[], rule = ALL) =>
  roomValue(kind, values, rule)?.value;

test("sensors combine into one value for the room, in whatever order they report", () => {
  const chips = [from(A, 21.2), from(A, 25.2, "air")];
  assert.equal(combined("temperature", chips), 23.2);
  assert.equal(combined("temperature", [...chips].reverse()), 23.2);
  assert.equal(combined("voltage", [from(B, 12), from(A, 3.3)]), 3.3, "never a mean of two lines");
  assert.equal(combined("motion", [from(A, 0), from(B, 1)]), 1, "one sensor sees motion");
  assert.equal(combined("contact", [from(A, 1), from(B, 0)]), 0, "one window is open");
});

test("each thermometer counts once, however many of them a Pi has", () => {
  assert.equal(combined("temperature", [from(A, 21), from(B, 22)]), 21.5);

  const ofOnePi = [from(D, 23, "x"), from(D, 24, "y"), from(D, 25, "z")];
  assert.equal(combined("temperature", [...ofOnePi, from(A, 21)]), 23.5);
  assert.equal(combined("temperature", [...ofOnePi, from(A, 21), from(B, 22)]), 23);
});

function measure(site: Site, room: string, value: number, nowMs: number, restored?: 1): void {
  const record = { value, room, ageMs: 0, everyMs: EVERY_MS, simulated: undefined, restored };
  const bytes = sampleOf(record);
  site.write(sampleTable.entryKey("climate"), bytes, nowMs);
}

function contextOf(site: Site, nowMs: number) {
  const ticks: (() => void)[] = [];
  const mesh = {
    write: (key: string, value: Uint8Array | undefined) => {
      site.write(key, value, nowMs);
      return ok(undefined);
    },
    onOverlay: () => () => {},
    onEntries: () => () => {},
    every: (_: number, tick: () => void) => void ticks.push(tick),
  };
  const { self, replica } = site;
  return { ticks, context: contextWith({ self, replica, clock: new ManualClock(nowMs), mesh }) };
}

/**
 * Creates an office whose Pis joined in the given order. Each argument is "NAME" or "NAME ROOM".
 */
function office(...joined: readonly string[]) {
  const namesOf = joined.map((text) => text.split(" "));
  const sites = namesOf.map(([name = ""], index) => new Site(index + 1, name));
  const joinedAs = (id: NodeId) => {
    const rank = sites.findIndex(({ self }) => self === id);
    return { rank, names: namesOf[rank] ?? [] };
  };
  const settle = (nowMs: number) => meet(sites, nowMs);

  const viewsOf = ({ replica, self }: Site, nowMs: number) => {
    const arrivals = arrivalsOf({ replica, joinedAs });
    const readings = readingViews(replica, { self, nowMs, arrivals });
    const rooms = roomViews(readings, { rules: roomRules(replica, arrivals) });
    return { readings, rooms };
  };

  const shown = (site: Site, nowMs: number) => {
    const [reading] = viewsOf(site, nowMs).rooms.flatMap(({ readings }) => readings);
    return reading && [reading.value, reading.stale, ...(reading.sensors ?? [])];
  };

  const namingOf = (site: Site, nowMs: number, roomSource: "name" | "configured" = "name") => {
    const { ticks, context } = contextOf(site, nowMs);
    const room = roomSource === "name" ? site.name : "lab";
    const configured = { name: site.name, room };
    const arrivals = () => arrivalsOf({ replica: site.replica, joinedAs });
    const naming = new Naming(context, { configured, roomSource, arrivals });
    naming.start();
    for (const tick of ticks) tick();
    return { name: naming.name, room: naming.room };
  };

  return { sites, settle, viewsOf, shown, namingOf };
}

test("a dead sensor is ignored if its room has a working one", () => {
  const { sites, settle, shown } = office("hall-pi kitchen", "lab-pi kitchen");
  const [first, second] = sites as [Site, Site];
  connect(first, second);
  connect(second, first);

  measure(first, "kitchen", 21, 0);
  settle(0);
  measure(second, "kitchen", 25, 0);
  settle(0);
  assert.equal(shown(second, 0)?.[0], 23);

  measure(second, "kitchen", 25, 100_000);
  settle(100_000);
  assert.deepEqual(shown(second, 100_000)?.slice(0, 2), [25, false], "the first one is silent");

  measure(first, "kitchen", 21, 101_000, 1);
  settle(101_000);
  assert.deepEqual(shown(second, 101_000)?.slice(0, 2), [25, false], "the first one restarts");

  measure(first, "kitchen", 21, 102_000);
  settle(102_000);
  assert.equal(shown(second, 102_000)?.[0], 23, "the first one is back");
});

test("Pis that start from the same image get different names, and the first keeps its name", () => {
  const { sites, settle, namingOf } = office("raspberrypi", "raspberrypi", "raspberrypi");
  const [first, second, third] = sites as [Site, Site, Site];
  settle(0);
  assert.equal(namingOf(second, 0).name, "raspberrypi", "the first one may be its old card");

  connect(first, second, third);
  connect(second, first, third);
  connect(third, first, second);
  settle(0);
  assert.deepEqual(namingOf(first, 0), { name: "raspberrypi", room: "raspberrypi" });
  const names = [second, third].map((site) => namingOf(site, 0).name);
  assert.match(names.join(), /^raspberrypi-\w{4},raspberrypi-\w{4}$/);
  assert.equal(new Set(names).size, 2);

  const named = namingOf(second, 0, "configured");
  assert.equal(named.room, "lab", "a configured room stays");
});

test("power and relay readings belong to a device, and aren't values or targets of its room", () => {
  const { sites, viewsOf } = office("lab-pi lab");
  const [site] = sites as [Site];
  const readings = [
    { kind: "power", value: 1_200 },
    { kind: "relay", value: 1 },
  ];
  site.write("sample/heater", sampleTable.encode({ room: "lab", everyMs: EVERY_MS, readings }), 0);

  const shown = viewsOf(site, 0);
  const values = shown.readings.map(({ value, unit }) => `${value} ${unit}`);
  assert.deepEqual(values, ["1200 W", "true boolean"]);
  assert.deepEqual(shown.rooms[0]?.readings, []);
  assert.equal(targetTable.keyOf("target/lab/power"), undefined);
});
