import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { RoomDocument } from "#office/rooms/schemas";
import "#firmware-bridge/mqtt/sensor";
import type { Problem } from "#base/problems/problem";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { FakeBroker } from "#test/support/fakes/broker";
import { announceZigbee, ZIGBEE_MODELS, zigbeeAddress, zigbeeId } from "#test/support/fakes/zigbee";
import { MemoryOffice } from "#test/support/memory-office";

const LEAK_SENSOR = {
  "binary_sensor/water_leak": { device_class: "moisture", payload_on: true, payload_off: false },
};
const MODELS = [LEAK_SENSOR, ZIGBEE_MODELS.window, ZIGBEE_MODELS.thermometer];
const LEAK = zigbeeAddress(0);
const WINDOW = zigbeeAddress(1);

interface Options {
  readonly retain?: boolean;
}

interface Config {
  readonly device_options: Options;
  readonly devices: Record<string, Options>;
}

/** The device options of Zigbee2MQTT 2.14, which it publishes again after each change. */
class FakeOptions {
  /** The addresses for which a request has arrived. */
  readonly requested: string[] = [];
  isListening = true;
  private readonly broker: FakeBroker;
  private readonly config: Config;

  constructor(broker: FakeBroker, config: Config) {
    this.broker = broker;
    this.config = config;
    this.publishInfo();
    broker.onPublish = (topic, text) => {
      assert.equal(topic, "zigbee2mqtt/bridge/request/device/options");
      const { id, options } = JSON.parse(text);
      this.requested.push(id);
      if (!this.isListening) return;

      config.devices[id] = { ...config.devices[id], ...options };
      this.publishInfo();
    };
  }

  report(address: string, state: object): void {
    const { retain } = { ...this.config.device_options, ...this.config.devices[address] };
    this.broker.publish(`zigbee2mqtt/${address}`, state, retain ? "retained" : "once");
  }

  private publishInfo(): void {
    this.broker.publish("zigbee2mqtt/bridge/info", { config: this.config }, "retained");
  }
}

async function startOffice(context: TestContext, config: Partial<Config> = {}) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab", "lab");
  const zigbee = new FakeOptions(office.broker, { device_options: {}, devices: {}, ...config });
  const sensors = MODELS.map((entities, number) => {
    announceZigbee(office.broker, number, zigbeeAddress(number), entities);
    const id = `sensor-${number}`;
    return { id, name: id, platform: "mqtt_sensor", discovery_id: zigbeeId(number) };
  });
  await pi.addDevices({ sensors });
  return { office, pi, zigbee };
}

test("a Zigbee leak that begins while no Pi is running is alerted afterwards", async (context) => {
  const { office, pi, zigbee } = await startOffice(context);
  await office.run(10 * SECOND_MS);

  pi.kill();
  zigbee.report(LEAK, { water_leak: true });
  await pi.start();
  await office.run(30 * SECOND_MS);

  const alerts = await pi.call<Problem[]>("GET /v1/alerts");
  assert.equal(alerts.filter(({ severity }) => severity === "critical").length, 1);
  assert.deepEqual(zigbee.requested.toSorted(), [LEAK, WINDOW]);
});

test("a Zigbee window that is opened while no Pi is running is open afterwards", async (context) => {
  const { office, pi, zigbee } = await startOffice(context);
  await office.run(20 * SECOND_MS);
  zigbee.report(WINDOW, { contact: true });
  await office.run(10 * SECOND_MS);
  const readContact = async () =>
    (await pi.call<RoomDocument>("GET /v1/rooms/lab")).readings.contact?.value;
  assert.equal(await readContact(), true);

  pi.kill();
  zigbee.report(WINDOW, { contact: false });
  await pi.start();
  await office.run(30 * SECOND_MS);
  assert.equal(await readContact(), false);
});

test("only a sensor that Zigbee2MQTT doesn't retain yet is changed", async (context) => {
  const config = { device_options: { retain: true }, devices: { [LEAK]: { retain: false } } };
  const { office, zigbee } = await startOffice(context, config);
  await office.run(10 * SECOND_MS);

  assert.deepEqual(zigbee.requested, [LEAK]);
});

test("a request for retain is repeated until it takes effect, but seldom", async (context) => {
  const { office, zigbee } = await startOffice(context, {
    devices: { [WINDOW]: { retain: true } },
  });
  zigbee.isListening = false;
  await office.run(MINUTE_MS);
  assert.deepEqual(zigbee.requested, [LEAK]);

  zigbee.isListening = true;
  await office.run(11 * MINUTE_MS);
  assert.deepEqual(zigbee.requested, [LEAK, LEAK]);
});

test("a sensor that is paired later is retained too", async (context) => {
  const { office, pi, zigbee } = await startOffice(context);
  await office.run(10 * SECOND_MS);

  announceZigbee(office.broker, 7, "later", LEAK_SENSOR);
  await pi.addDevices({
    sensors: [{ name: "later", platform: "mqtt_sensor", discovery_id: zigbeeId(7) }],
  });
  await office.run(10 * SECOND_MS);
  assert.equal(zigbee.requested.at(-1), zigbeeAddress(7));
});
