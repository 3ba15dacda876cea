import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import "#firmware-bridge/buses/serial/lasting-port";
import "#firmware-bridge/mqtt/topic-sensor";
import "#firmware-bridge/sensors/serial";
import { LINE_LENGTH_MAX, readLine } from "#base/readings/lines/read-line";
import { SECOND_MS } from "#base/time/time";
import { SENSOR_PLATFORMS } from "#firmware-bridge/sensors/drivers/catalogue";
import type { Platform } from "#firmware-bridge/sensors/platform";
import type { DeviceDocument } from "#office/devices/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { MemoryDevice } from "#test/support/fakes/byte-stream";
import { MemoryOffice } from "#test/support/memory-office";

const TOPIC = "v3/office@ttn/devices/sink/up";
const FIELD = "uplink_message.decoded_payload.water_leak";
const WAYS = ["mqtt", "serial", "http"] as const;

/** An uplink of The Things Stack, which describes each gateway that has received it. */
function uplink(gatewayCount: number): string {
  const rx_metadata = Array.from({ length: gatewayCount }, (_, index) => ({
    gateway_ids: { gateway_id: `city-gateway-${index}`, eui: "B827EBFFFE000000" },
    time: "2026-01-05T08:00:00.123456Z",
    timestamp: 2_463_457_000 + index,
    rssi: -97,
    channel_rssi: -97,
    snr: 7.25,
    location: { latitude: 38.7223, longitude: -9.1393, altitude: 45, source: "SOURCE_REGISTRY" },
    uplink_token: "C".repeat(240),
    channel_index: 2,
    received_at: "2026-01-05T08:00:00.145678901Z",
  }));
  return JSON.stringify({
    end_device_ids: { device_id: "sink", application_ids: { application_id: "office" } },
    uplink_message: { f_port: 85, f_cnt: 12, decoded_payload: { water_leak: true }, rx_metadata },
  });
}

async function startOffice(context: TestContext) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab", "lab");
  const board = new MemoryDevice();
  const serial: Platform = SENSOR_PLATFORMS.serial;
  const { create } = serial;
  const createWithBoard: Platform["create"] = (config, deps) =>
    create(config, { ...deps, openSerial: () => board.open });
  context.mock.method(serial, "create", createWithBoard);

  const settings = {
    mqtt: { platform: "mqtt_sensor", topic: TOPIC, field: FIELD },
    serial: { platform: "serial", path: "/dev/serial0", field: FIELD },
    http: { platform: "push" },
  };
  await pi.addDevices({ sensors: WAYS.map((id) => ({ id, name: id, room: id, ...settings[id] })) });
  await office.run(5 * SECOND_MS);
  board.send("\nThe board has started.\n");

  const senders = {
    mqtt: (line: string) => office.broker.publish(TOPIC, line),
    serial: (line: string) => board.send(`${line}\n`),
    http: (line: string) => pi.call("POST /v1/readings", { sensor: "http", field: FIELD, line }),
  };
  const send = async (way: (typeof WAYS)[number], line: string) => {
    await senders[way](line);
    await office.run(3 * SECOND_MS);
  };
  return { pi, send };
}

for (const way of WAYS) {
  test(`a leak that 60 LoRaWAN gateways have received arrives over ${way}`, async (context) => {
    const { pi, send } = await startOffice(context);
    await send(way, uplink(60));

    const { readings } = await pi.call<RoomDocument>(`GET /v1/rooms/${way}`);
    assert.equal(readings.leak?.value, true);
  });
}

test("a message beyond the limit is refused visibly on every way in", async (context) => {
  const { pi, send } = await startOffice(context);
  const line = uplink(150);
  await assert.rejects(send("http", line), { status: 400 });

  for (const way of ["mqtt", "serial"] as const) {
    await send(way, line);
    const { refused = [] } = await pi.call<DeviceDocument>(`GET /v1/devices/${way}`);
    assert.equal(refused[0]?.diagnosis?.code, "line-too-long", way);
  }
});

test("JSON that is nested as deeply as the limit allows is refused without an exception", () => {
  const depth = LINE_LENGTH_MAX / 2 - 50;
  const nested = "[".repeat(depth) + "]".repeat(depth);
  const objects = ["a", "at", "kind", "unit", "value"].map((key) => `{"${key}":${nested}}`);

  for (const line of [nested, ...objects, ...objects.map((object) => `[${object}]`)]) {
    const { results } = readLine(line, { kind: "temperature" }, 0);
    assert.ok(results.length > 0 && results.every(({ ok }) => !ok));
  }
});
