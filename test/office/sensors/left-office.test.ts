import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { networkFeature } from "#office/network/feature";
import type { RoomDocument } from "#office/rooms/schemas";
import { MemoryOffice } from "#test/support/memory-office";

const TOPIC = "lab/board";

for (const awayMs of [2 * MINUTE_MS, 20 * MINUTE_MS]) {
  test(`a laptop keeps its MQTT readings for ${awayMs / MINUTE_MS} minutes away`, async (context) => {
    const office = new MemoryOffice(context);
    const laptop = await office.add("laptop", "lab");
    const sensor = { id: "board", name: "Board", platform: "mqtt_sensor", topic: TOPIC };
    await laptop.addDevices({ sensors: [{ ...sensor, room: "lab" }] });
    await office.run(5 * SECOND_MS);
    office.broker.publish(TOPIC, '{"temperature":17,"door":"closed"}');
    await office.run(15 * SECOND_MS);

    const hasLeft = context.mock.method(laptop.use(networkFeature).office, "hasLeft", () => true);
    await office.run(awayMs);
    hasLeft.mock.restore();
    await office.run(30 * SECOND_MS);

    const { readings } = await laptop.call<RoomDocument>("GET /v1/rooms/lab");
    assert.equal(readings.temperature?.value, 17);
    assert.equal(readings.temperature?.stale, false);
    assert.notEqual(readings.contact, undefined);
  });
}
