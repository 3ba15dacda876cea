// Sends the same readings and silences through every platform in the catalogue, and expects the
// same status from all of them. See "When a sensor stops reporting" in docs/wiring.md.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import "#firmware-bridge/mqtt/sensor";
import "#firmware-bridge/mqtt/topic-sensor";
import "#firmware-bridge/sensors/serial";
import type { Problem } from "#base/problems/problem";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { parseLine } from "#cli/commands/send/line";
import { PLATFORM_LIST, type PlatformName } from "#firmware-bridge/sensors/drivers/catalogue";
import type { Platform } from "#firmware-bridge/sensors/platform";
import { createPollingDriver } from "#firmware-bridge/wifi/polling";
import type { DeviceDocument } from "#office/devices/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { MemoryDevice } from "../../support/fakes/byte-stream.ts";
import { addressOf, leakSensor, thermometer } from "../../support/fakes/radio.ts";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "../../support/fakes/zigbee.ts";
import { bluetoothOffice } from "../devices/wireless/bluetooth-office.ts";

interface Way {
  readonly settings?: object;
  /** Delivers a value. `line` has it as JSON. Omitted for a sensor that the Pi polls. */
  readonly send?: (sent: { id: string; value: number; line: string }) => unknown;
  readonly create?: (real: Platform["create"]) => Platform["create"];
}

const ZIGBEE_LEAK = {
  "binary_sensor/leak": { device_class: "moisture", payload_on: true, payload_off: false },
};

/** Starts an office with a sensor for each way in which `kind` can arrive, each in its own room. */
async function everyWay(
  context: TestContext,
  kind: "temperature" | "leak",
  sends: "regularly" | "changes",
) {
  const { office, send: broadcast } = await bluetoothOffice(context, 1);
  const [pi = assert.fail()] = office.pis;
  const isLeak = kind === "leak";
  const board = new MemoryDevice();
  const mac = addressOf(1);
  announceZigbee(office.broker, 1, "air", isLeak ? ZIGBEE_LEAK : ZIGBEE_MODELS.thermometer);

  let current: number | undefined;
  const measure = async () => [{ kind, value: current ?? assert.fail("no answer") }];
  const chip: Way = { create: () => async () => ({ measure }) };
  const wifi = (number: number): Way => ({
    settings: { address: `192.0.2.${number}`, mac: addressOf(number) },
    create: () => async (config, deps) =>
      createPollingDriver(config, deps, async () => ({ values: await measure() })),
  });
  const packetOf = (value: number) => (isLeak ? leakSensor(mac, "wet") : thermometer(mac, value));
  const post = (body: unknown) => pi.call("POST /v1/readings", body);
  const pipe: Way["send"] = ({ id, line }) => {
    const parsed = parseLine(line, { room: id, sensor: id }, pi.context.clock.wallMs());
    return post(parsed.ok ? parsed.value : assert.fail(parsed.error));
  };

  const described: Partial<Record<PlatformName, readonly Way[]>> = {
    iio: [chip],
    w1: [chip],
    // An analogue input only reports the kind in its settings.
    ads1115: [{ ...chip, settings: { address: 0x48, kind } }],
    esphome: [wifi(2)],
    shelly_sensor: [wifi(3)],
    airgradient: [wifi(4)],
    gpio: isLeak ? [{ settings: { pin: 17, kind }, send: () => pi.header.drive(17, 1) }] : [],
    bluetooth: [
      { settings: { mac, sends }, send: ({ value }) => broadcast(packetOf(value), [-60]) },
    ],
    mqtt_sensor: [
      { settings: { topic: "air" }, send: ({ line }) => office.broker.publish("air", line) },
      {
        settings: { discovery_id: zigbeeId(1) },
        send: ({ line }) => office.broker.publish("zigbee2mqtt/air", line),
      },
    ],
    serial: [
      {
        settings: { path: "/dev/ttyACM0" },
        create: (real) => (config, deps) => real(config, { ...deps, openSerial: () => board.open }),
        send: ({ line }) => board.send(`${line}\n`),
      },
    ],
    push: [{ send: ({ id, line }) => post({ sensor: id, line }) }, { send: pipe }],
    // These take no temperature or leak from outside. `every-platform.ts` covers them.
    door_counter: [],
    simulated: [],
  };
  const ways = PLATFORM_LIST.flatMap(([name, platform], at) => {
    const onBus = platform.i2c && [{ ...chip, settings: { address: 0x10 + at } }];
    const all = described[name] ?? onBus ?? assert.fail(`describe how ${name} gets its readings`);
    return all
      .filter(({ send }) => send || sends === "regularly")
      .map((way, number) => {
        if (way.create) context.mock.method(platform, "create", way.create(platform.create));
        return { ...way, platform: name, id: `${name.replace("_", "-")}-${number}` };
      });
  });
  await pi.addDevices({
    sensors: ways.map(({ id, platform, settings }) => ({
      id,
      platform,
      name: id,
      room: id,
      ...settings,
    })),
  });
  await office.run(20 * SECOND_MS);

  const assertForAll = (expectedOf: (id: string) => unknown, actualOf: (id: string) => unknown) =>
    assert.deepEqual(
      ways.map(({ id }) => `${id}: ${actualOf(id)}`),
      ways.map(({ id }) => `${id}: ${expectedOf(id)}`),
    );

  return {
    office,
    /** Reports a value and waits. Only the ways that take JSON also get the fields in `more`. */
    async report(value: number, waitMs: Millis, more: (nowMs: Millis) => object = () => ({})) {
      const line = JSON.stringify({
        [kind]: isLeak ? value === 1 : value,
        ...more(pi.context.clock.wallMs()),
      });
      current = value;
      for (const { id, send } of ways) await send?.({ id, value, line });
      await office.run(waitMs);
      current = undefined;
    },
    /** Checks that all sensors have this state, and that their readings and alerts agree. */
    async assertState(state: DeviceDocument["state"], sleepingState = state) {
      const devices = await pi.call<DeviceDocument[]>("GET /v1/devices");
      const readings = await pi.call<ReadingDocument[]>("GET /v1/readings");
      const alerts = await pi.call<Problem[]>("GET /v1/alerts");
      const expectedOf = (id: string) => (id.startsWith("bluetooth") ? sleepingState : state);
      assertForAll(expectedOf, (id) => devices.find((device) => device.id === id)?.state);
      assertForAll(
        () => state === "ok",
        (id) => readings.some(({ device, stale }) => device === id && !stale),
      );
      assertForAll(
        (id) => expectedOf(id) === "failing",
        (id) => alerts.some(({ room }) => room === id),
      );
    },
    async assertAlarm() {
      const alerts = await pi.call<Problem[]>("GET /v1/alerts");
      assertForAll(
        () => true,
        (id) => alerts.some(({ room, severity }) => room === id && severity === "critical"),
      );
    },
  };
}

test("a regular sensor that stops is reported within 3 minutes, however it is connected", async (context) => {
  const { office, report, assertState } = await everyWay(context, "temperature", "regularly");
  for (let step = 0; step < 15; step++) await report(21, 10 * SECOND_MS);
  await assertState("ok");

  await office.run(170 * SECOND_MS);
  await assertState("failing");

  for (let step = 0; step < 9; step++) await report(21, 10 * SECOND_MS);
  await assertState("ok");
});

test("a sensor that has paused for 100 minutes is trusted for 3 hours, even after quick changes", async (context) => {
  const { office, report, assertState } = await everyWay(context, "temperature", "changes");
  await assertState("waiting");

  await report(18.9, 100 * MINUTE_MS, () => ({ humidity: 45 }));
  for (let step = 0; step < 35; step++)
    await report(19 + step / 10, MINUTE_MS, () => ({ humidity: 45 }));
  await office.run(3 * HOUR_MS - 6 * MINUTE_MS);
  await assertState("ok");

  await office.run(10 * MINUTE_MS);
  // The Bluetooth sensor is known to sleep until something changes, so its silence is no fault.
  await assertState("failing", "stale");
});

for (const ageMs of [0, HOUR_MS]) {
  test(`a leak from ${ageMs / MINUTE_MS} minutes ago is reported, and outlasts its sensor`, async (context) => {
    const { office, report, assertAlarm } = await everyWay(context, "leak", "regularly");
    await report(1, MINUTE_MS, (nowMs) => ({ time: new Date(nowMs - ageMs).toISOString() }));
    await assertAlarm();

    await office.run(15 * MINUTE_MS);
    await assertAlarm();
  });
}
