import assert from "node:assert/strict";
import test from "node:test";
import type { Problem } from "#base/problems/problem";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { guideCalls } from "./guide.ts";
import { GuideBroker } from "./guide-broker.ts";
import { NAMES, Zigbee2mqtt } from "./zigbee2mqtt.ts";

const installed = process.env.ZIGBEE2MQTT_FOLDER;
const skip = installed === undefined && "needs Zigbee2MQTT. Run: npm run tool -- test-zigbee2mqtt";
const WET = { zonestatus: 1, extendedstatus: 0, zoneID: 0, delay: 0 };

type DeviceOptions = Record<string, { readonly friendly_name: string; readonly retain?: boolean }>;

test("a leak during an outage is alerted if nobody has set retain", { skip }, async (context) => {
  const broker = new GuideBroker();
  const zigbee = new Zigbee2mqtt(installed ?? "", { "device_options:\n  retain: true\n": "" });
  context.after(() => zigbee.remove());
  context.after(() => broker.remove());

  await broker.start();
  const [office] = await Promise.all([RealOffice.start(context, ["lab"]), zigbee.start()]);
  const [pi = assert.fail()] = office.nodes;

  const client = await broker.client();
  context.after(() => client.end(true));
  let devices: DeviceOptions = {};
  let isWet = false;
  client.on("message", (topic, payload) => {
    const message = JSON.parse(String(payload));
    if (topic.endsWith("/info")) devices = message.config.devices;
    else isWet = message.water_leak;
  });
  await client.subscribeAsync(["zigbee2mqtt/bridge/info", "zigbee2mqtt/leak"]);
  const listRetained = () =>
    Object.values(devices).flatMap(({ friendly_name, retain }) => (retain ? friendly_name : []));

  // The sensors are added before the broker, so they run as those of an updated office do.
  for (const name of ["thermometer", "window", "leak"] as const) {
    const discovery_id = `zigbee2mqtt_0x00124b000000000${NAMES.indexOf(name) + 1}`;
    const added = await pi.cli(
      "devices",
      "add",
      "mqtt_sensor",
      `discovery_id=${discovery_id}`,
      "--name",
      name,
    );
    assert.equal(added.code, 0, JSON.stringify(added));
  }
  for (const words of guideCalls("watercooler", "mqtt.url")) await pi.cli(...words);
  await until("two sensors are retained", () => listRetained().length >= 2);

  await pi.end("SIGKILL");
  zigbee.report("leak", "ssIasZone", WET);
  await until("the broker has received the leak", () => isWet);
  await pi.up();

  await until("the leak is alerted", async () => {
    const alerts = (await pi.get<Problem[]>("/v1/alerts")) ?? [];
    return alerts.some(({ severity, room }) => severity === "critical" && room === "lab");
  });
  assert.deepEqual(listRetained().sort(), ["leak", "window"]);
});
