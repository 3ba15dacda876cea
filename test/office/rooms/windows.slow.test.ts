// An update stops each Pi for about a minute. If an open window is forgotten for only a moment, the
// room's heater starts, and then stays on for its minimum run time.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import "#firmware-bridge/mqtt/sensor";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { isOpenContact, readingsIn, sampleRows } from "#office/devices/stored-readings";
import type { RoomDocument } from "#office/rooms/schemas";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "../../support/fakes/zigbee.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const CHECK_MS = 250;

async function startOffice(context: TestContext, size: number) {
  const office = new MemoryOffice(context);
  for (let number = 0; number < size; number++) await office.add(`pi-${number}`, "hall");

  const assertOpenFor = async (spanMs: Millis, pi: MemoryPi, expected: readonly string[]) => {
    for (let passedMs = 0; passedMs < spanMs; passedMs += CHECK_MS) {
      await office.run(CHECK_MS);
      const rooms = await pi.call<RoomDocument[]>("GET /v1/rooms");
      const open = rooms.flatMap(({ room, window_open }) => (window_open ? room : []));
      assert.deepEqual(open.sort(), expected);
    }
  };
  return { office, assertOpenFor };
}

test("a window that has been open for over an hour stays open while its Pi restarts", async (context) => {
  const { office, assertOpenFor } = await startOffice(context, 2);
  const [own = assert.fail(), other = assert.fail()] = office.pis;
  await own.addDevices({ sensors: [{ platform: "push", name: "window", room: "lab" }] });
  for (const value of [true, false]) {
    await office.run(SECOND_MS);
    await own.call("POST /v1/readings", { sensor: "window", kind: "contact", value });
  }
  office.world.run(70 * MINUTE_MS);

  await own.stop();
  await assertOpenFor(MINUTE_MS, other, ["lab"]);
  await own.start();
  await assertOpenFor(10 * SECOND_MS, other, ["lab"]);
  await assertOpenFor(SECOND_MS, own, ["lab"]);

  await own.stop();
  office.world.run(2 * HOUR_MS);
  await assertOpenFor(SECOND_MS, other, []);
});

test("Zigbee windows stay open when a Pi returns and takes their sensors back", async (context) => {
  const { office, assertOpenFor } = await startOffice(context, 4);
  // Each sensor has its own order of listeners, so the Pi that steps in is the first for some.
  const rooms = Array.from({ length: 8 }, (_, number) => `room-${number}`);
  const sensors = rooms.map((room, number) => {
    announceZigbee(office.broker, number, room, ZIGBEE_MODELS.window);
    return { platform: "mqtt_sensor", name: room, room, discovery_id: zigbeeId(number) };
  });
  const report = async (state: "open" | "closed") => {
    const message = { contact: state === "closed" };
    for (const room of rooms) office.broker.publish(`zigbee2mqtt/${room}`, message);
    await office.run(2 * SECOND_MS);
  };
  await office.pis[0]?.addDevices({ sensors });
  await office.run(30 * SECOND_MS);

  for (const pi of office.pis) {
    const other = office.pis.find((candidate) => candidate !== pi) ?? assert.fail();
    await pi.stop();
    await office.run(MINUTE_MS);
    await report("open");

    await pi.start();
    await assertOpenFor(25 * SECOND_MS, other, rooms);

    await report("closed");
    await assertOpenFor(25 * SECOND_MS, other, []);

    // An "open" that was still kept would count again as soon as "closed" became stale.
    await office.run(MINUTE_MS);
    const rows = [...other.context.replica.origins()].flatMap((state) => [...sampleRows(state)]);
    assert.deepEqual(rows.flatMap(({ entry }) => readingsIn(entry)).filter(isOpenContact), []);
  }
});
