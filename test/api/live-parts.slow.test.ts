// A change to one room only makes the live socket read that room, and loses nothing by doing so.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { LiveBoard } from "#api/live/live-board";
import { SeededRandom } from "#base/random";
import { SECOND_MS } from "#base/time/time";
import { sampleTable } from "#office/devices/tables";
import { roomsFeature } from "#office/rooms/feature";
import { MemoryOffice } from "../support/memory-office.ts";

const ROOMS = ["east", "north", "west"] as const;
const LISTS = new Set(["rooms", "thermostats"]);
const EVERY_MS = 3_600 * SECOND_MS;

/** Each room has a thermometer and a heater, and two of them share a boiler. */
async function watchedOffice(context: TestContext) {
  const office = new MemoryOffice(context);
  const pi = await office.add("hall-pi", "hall");
  const heater = { platform: "simulated_switch", kind: "heating", min_off_time: "0s" };
  const heaters = ROOMS.slice(1).map((room) => ({ ...heater, name: `heater-${room}`, room }));
  const boiler = { ...heater, name: "boiler", for_rooms: ["east", "north"] };
  for (const room of ROOMS) pi.measure(20, { room, sensor: room, everyMs: EVERY_MS });
  await pi.addDevices({ actuators: [...heaters, boiler] });
  for (const room of ROOMS) await pi.call(`PATCH /v1/thermostats/${room}`, { mode: "heat" });
  await office.run(10 * SECOND_MS);

  const board = new LiveBoard(pi.context);
  board.refresh(LISTS, 0);
  pi.context.subscribe((lists, _, entries) => board.markAffected(lists, entries));
  return { office, pi, board };
}

test("a new reading or target only reads its own room", async (context) => {
  const { office, pi, board } = await watchedOffice(context);
  const views = context.mock.method(pi.use(roomsFeature).current, "views");
  const readRooms = async (list: string) => {
    await office.run(0);
    views.mock.resetCalls();
    assert.ok(board.refresh(new Set([list]), 0, "affected"));
    return views.mock.calls.flatMap((call) => call.arguments[0]);
  };
  await pi.call("PUT /v1/targets/west/temperature", { value: 18 });
  await office.run(10 * SECOND_MS);
  board.refresh(LISTS, 0);

  pi.measure(21, { room: "west", sensor: "west", everyMs: EVERY_MS });
  assert.deepEqual(await readRooms("rooms"), ["west"]);

  await pi.call("PUT /v1/targets/west/temperature", { value: 24 });
  assert.deepEqual(await readRooms("rooms"), ["west"]);
  assert.deepEqual(await readRooms("thermostats"), ["west"]);
});

test("reading all rooms finds no change that reading the affected rooms has missed", async (context) => {
  const { office, pi, board } = await watchedOffice(context);
  const random = new SeededRandom(1);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T;
  const setTarget = () =>
    pi.call(`PUT /v1/targets/${pick(ROOMS)}/temperature`, { value: pick([17, 23]) });
  const clearTarget = () => pi.call(`DELETE /v1/targets/${pick(ROOMS)}/temperature`);
  // The sensor moves between the rooms, and the attic only exists while the sensor is there.
  const measure = () => {
    const room = pick([...ROOMS, "attic"]);
    pi.measure(pick([500, 1_500]), { kind: "co2", room, sensor: "air", everyMs: EVERY_MS });
  };
  const removeSensor = () => sampleTable.delete(pi.context, "air");

  for (let step = 0; step < 100; step++) {
    await pick([setTarget, setTarget, clearTarget, measure, measure, removeSensor])();
    await office.run(0);

    board.refresh(LISTS, 0, "affected");
    assert.equal(board.refresh(LISTS, 0), false, `step ${step}`);
  }
});
