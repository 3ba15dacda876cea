// Wireless sensors in an office whose power, network, clocks or broker fail.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { deviceTable } from "#office/devices/tables";
import "#firmware-bridge/mqtt/sensor";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { ReadingDocument, RoomDocument } from "#office/rooms/schemas";
import { addressOf, contact } from "#test/support/fakes/radio";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "#test/support/fakes/zigbee";
import { bluetoothOffice, shownValues } from "./bluetooth-office.ts";

const mac = addressOf(1);

/** Creates `count` Pis, and adds one wireless sensor to the lab. */
async function officeWith(t: TestContext, count: number, settings: object) {
  const { office, send } = await bluetoothOffice(t, count);
  const [near = assert.fail(), far = near] = office.pis;
  const usual = { platform: "bluetooth", name: "Sensor", pi: near.host.id, room: "lab" };
  await near.change([deviceTable.change("sensor", { ...usual, ...settings })]);
  await office.run(5 * SECOND_MS);

  const shownAfter = async (spanMs: number) => {
    await office.run(spanMs);
    return Promise.all(office.pis.map(async (pi) => (await shownValues(pi)).get("lab")));
  };
  return { office, send, near, far, shownAfter };
}

test("a Pi that was cut off neither hides an open window nor reopens a closed one", async (t) => {
  const { office, send, near, far, shownAfter } = await officeWith(t, 2, { mac, sends: "changes" });
  for (const state of ["open", "closed"] as const) {
    send(contact(mac, "open"), [-60, -90]);
    await office.run(SECOND_MS);

    const heal = office.partition([near], [far]);
    await office.run(4 * MINUTE_MS);
    send(contact(mac, state), [-60]);
    const isClosed = state === "closed";
    assert.deepEqual(await shownAfter(2 * MINUTE_MS), [isClosed, false]);

    heal();
    assert.deepEqual(await shownAfter(90 * SECOND_MS), [isClosed, isClosed]);
    assert.deepEqual(await shownAfter(6 * MINUTE_MS), [isClosed, isClosed]);
  }
});

test("a window keeps its state when clocks step, and is unknown after a power cut", async (t) => {
  const { office, send, near, shownAfter } = await officeWith(t, 2, { mac, sends: "changes" });
  for (const hours of [3, -6, 3]) {
    send(contact(mac, "open"), [-60, -70]);
    near.host.parts.clock.step(hours * HOUR_MS);
    assert.deepEqual(await shownAfter(6 * MINUTE_MS), [false, false]);
    send(contact(mac, "closed"), [undefined, -70]);
    assert.deepEqual(await shownAfter(SECOND_MS), [true, true]);
  }

  for (const pi of office.pis) pi.kill("powerCut");
  for (const pi of office.pis) await pi.start();
  assert.deepEqual(await shownAfter(2 * MINUTE_MS), [undefined, undefined]);

  send(contact(mac, "open"), [-60, -70]);
  assert.deepEqual(await shownAfter(SECOND_MS), [false, false]);
});

test("a window that was closed shortly before all Pis died is not open afterwards", async (t) => {
  const { office, send, near } = await officeWith(t, 2, { mac, sends: "changes" });
  const isOpen = async () =>
    (await near.call<RoomDocument[]>("GET /v1/rooms")).some((room) => room.window_open);

  send(contact(mac, "open"), [-60, -70]);
  await office.run(16 * MINUTE_MS);
  assert.ok(await isOpen());

  send(contact(mac, "closed"), [-60, -70]);
  await office.run(2 * MINUTE_MS);
  for (const pi of office.pis) pi.kill();
  for (const pi of office.pis) await pi.start();
  await office.run(MINUTE_MS);
  assert.ok(!(await isOpen()));
});

test("a value becomes stale if its sensor keeps reporting without it", async (t) => {
  const { office, send, near } = await officeWith(t, 1, { mac });
  const freshAfter = async (minutes: number, humidity: string) => {
    const data = Buffer.from(`0510cc${humidity}ffff0000000000008980000000a4c138f00d12`, "hex");
    const ruuvi = { serviceData: new Map(), manufacturerData: new Map([[0x0499, data]]) };
    for (let minute = 0; minute < minutes; minute++) {
      send({ ...ruuvi, address: mac }, [-60]);
      await office.run(MINUTE_MS);
    }
    const readings = await near.call<ReadingDocument[]>("GET /v1/readings");
    return readings.flatMap(({ kind, stale }) => (stale ? [] : kind)).sort();
  };

  assert.deepEqual(await freshAfter(1, "4740"), ["humidity", "temperature"]);
  assert.deepEqual(await freshAfter(18, "ffff"), ["temperature"]);
  assert.deepEqual(await freshAfter(1, "4740"), ["humidity", "temperature"]);
});

test("a Zigbee window sensor survives a rename, and restarts of the broker and Zigbee2MQTT", async (t) => {
  const settings = { platform: "mqtt_sensor", discovery_id: zigbeeId(1) };
  const { office, near, shownAfter } = await officeWith(t, 1, settings);
  const { broker } = office;
  const bridge = (state: string) =>
    broker.publish("zigbee2mqtt/bridge/state", { state }, "retained");
  const restartBroker = async () => {
    broker.refused.add(near);
    await office.run(30 * SECOND_MS);
    broker.refused.clear();
  };

  announceZigbee(broker, 1, "old", ZIGBEE_MODELS.window);
  await office.run(20 * SECOND_MS);
  broker.publish("zigbee2mqtt/old", { contact: false });
  for (const topic of [...broker.retained.keys()]) broker.publish(topic, "", "retained");
  await office.run(2 * SECOND_MS);
  announceZigbee(broker, 1, "window", ZIGBEE_MODELS.window);
  await restartBroker();
  assert.deepEqual(await shownAfter(11 * MINUTE_MS), [false]);

  bridge("offline");
  assert.deepEqual(await shownAfter(11 * MINUTE_MS), [undefined]);
  await office.run(SECOND_MS);
  broker.publish("zigbee2mqtt/window", { contact: true });
  assert.deepEqual(await shownAfter(11 * MINUTE_MS), [true], 'its last will, "offline", stayed');

  broker.retained.clear();
  await restartBroker();
  await office.run(10 * SECOND_MS);
  broker.publish("zigbee2mqtt/window", { contact: false });
  assert.deepEqual(await shownAfter(SECOND_MS), [false]);
});

test("a value becomes stale on every Pi as soon as no Pi can reach its broker", async (t) => {
  const settings = { platform: "mqtt_sensor", discovery_id: zigbeeId(1) };
  const { office, near } = await officeWith(t, 3, settings);
  const { broker, pis } = office;
  const statesAfter = async (spanMs: number) => {
    await office.run(spanMs);
    const rooms = await Promise.all(pis.map((pi) => pi.call<RoomDocument>("GET /v1/rooms/lab")));
    return [...new Set(rooms.map(({ state, readings }) => `${state} ${readings.motion?.stale}`))];
  };

  announceZigbee(broker, 1, "pir", ZIGBEE_MODELS.motion);
  await office.run(20 * SECOND_MS);
  broker.publish("zigbee2mqtt/pir", { occupancy: false });
  assert.deepEqual(await statesAfter(5 * SECOND_MS), ["free false"]);

  broker.refused.add(near);
  assert.deepEqual(await statesAfter(90 * SECOND_MS), ["free false"]);

  for (const pi of pis) broker.refused.add(pi);
  assert.deepEqual(await statesAfter(40 * SECOND_MS), ["unknown true"]);

  broker.refused.clear();
  assert.deepEqual(await statesAfter(2 * MINUTE_MS), ["free false"]);
});
