// Zigbee plugs offer their power-on state in several forms.

import assert from "node:assert/strict";
import test from "node:test";
import type { Switched } from "#base/readings/actuator";
import { MqttSwitch } from "#firmware-bridge/mqtt/switch";
import { FakeBroker } from "../../support/fakes/broker.ts";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "../../support/fakes/zigbee.ts";
import { ManualClock } from "../../support/manual-time.ts";

const RELAY = ZIGBEE_MODELS.plug["switch/switch"];
const TWO_RELAYS = { "switch/switch_l1": RELAY, "switch/switch_l2": RELAY };

const select = (name: string) => ({
  [`select/${name}`]: {
    command_topic: `@/set/${name}`,
    entity_category: "config",
    options: ["off", "on", "toggle", "previous"],
  },
});

/** Reads a relay twice, and returns the options that were written. */
async function listWrites(
  entities: Parameters<typeof announceZigbee>[3],
  entity: string,
  safe: Switched,
) {
  const broker = new FakeBroker();
  announceZigbee(broker, 1, "plug", entities);
  const writes: string[] = [];
  broker.onPublish = (topic, text) => {
    const [, option] = topic.split("/set/");
    if (option !== undefined) writes.push(`${option} ${text}`);
    broker.publish("zigbee2mqtt/plug", { state: "ON" });
  };

  const clock = new ManualClock();
  const set = (afterMs: number, run: () => void) => {
    if (afterMs < 1_000) queueMicrotask(run);
    return () => {};
  };
  const deps = { clock, timers: { set }, openBroker: broker.opener({ host: { process: 1 } }) };
  const plug = new MqttSwitch({ discovery_id: zigbeeId(1), entity, kind: "switch", safe }, deps);
  await plug.read();
  await plug.read();
  await plug.close();
  return writes;
}

test("a freezer's Zigbee plug is set to start switched on", async () => {
  const entities = { "switch/switch": RELAY, ...select("power_on_behavior") };
  assert.deepEqual(await listWrites(entities, "switch", "on"), ["power_on_behavior on"]);
});

test("an Aqara plug only remembers its last state if its safe state is on", async () => {
  const memory = {
    command_topic: "@/set/power_outage_memory",
    entity_category: "config",
    payload_off: "false",
    payload_on: "true",
  };
  const entities = { "switch/switch": RELAY, "switch/switch_power_outage_memory": memory };
  assert.deepEqual(await listWrites(entities, "switch", "off"), ["power_outage_memory false"]);
  assert.deepEqual(await listWrites(entities, "switch", "on"), ["power_outage_memory true"]);
});

test("one of several relays only changes a power-on state of its own", async () => {
  const own = {
    ...TWO_RELAYS,
    ...select("power_on_behavior_l1"),
    ...select("power_on_behavior_l2"),
  };
  assert.deepEqual(await listWrites(own, "switch_l2", "off"), ["power_on_behavior_l2 off"]);

  const shared = { ...TWO_RELAYS, ...select("power_on_behavior") };
  assert.deepEqual(await listWrites(shared, "switch_l2", "off"), []);
});
