import assert from "node:assert/strict";
import test from "node:test";
import type { Kind } from "#base/readings/kind";
import { EXAMPLE_KEY } from "#feature/fields";
import { parseDevice } from "#firmware-bridge/catalogue";
import type { Replica } from "#mesh/protocol/replica/replica";
import { hashSettings, matchesDevice } from "#office/devices/settings-hash";

const TOPIC = { platform: "mqtt_sensor", topic: "lab/board" };
const FIELDS = { ...TOPIC, field: "air.temp, leak" };
const BOARD = { platform: "esphome", address: "192.0.2.60", mac: "A4:C1:38:00:00:01" };
const PIN = { platform: "gpio", kind: "leak", pin: 5 };
const KINDS = ["temperature", "leak"] as const;

/** These readings name no generation, so the replica is never read. */
const replica = {} as Replica;

function createSensor(written: object) {
  const settings = { name: "Board", pi: EXAMPLE_KEY, ...written };
  const parsed = parseDevice("board", settings);
  assert.ok(parsed.ok && parsed.value.role === "sensor", JSON.stringify(parsed));
  return { ...parsed.value, id: "board", settings: settings as never, isAdopted: true };
}

/** Returns the kinds whose readings no longer count after a change to a sensor's settings. */
function listForgotten(settings: object, change: object): readonly Kind[] {
  const { config } = createSensor(settings);
  const changed = createSensor({ ...settings, ...change });
  return KINDS.filter((kind) => {
    const settingsHash = hashSettings(config, kind);
    return !matchesDevice(replica, changed, { sensor: "board", kind, settingsHash });
  });
}

test("a change to what a device reads forgets the kinds that it affects", () => {
  assert.deepEqual(listForgotten(TOPIC, { topic: "hall/board" }), ["temperature"]);
  assert.deepEqual(listForgotten(TOPIC, { kind: "co2" }), ["temperature"]);
  assert.deepEqual(listForgotten(BOARD, { mac: "A4:C1:38:00:00:02" }), ["temperature"]);
  assert.deepEqual(listForgotten(FIELDS, { field: "air.temp" }), []);

  const corrections = [
    { unit: "F" },
    { field: "leak, probe.temp" },
    { temperature: false },
    { temperature: { filters: [{ multiply: 0.1 }] } },
  ];
  for (const change of corrections) {
    assert.deepEqual(listForgotten(FIELDS, change), ["temperature"], JSON.stringify(change));
  }
  assert.deepEqual(listForgotten(BOARD, { channels: { temperature: "probe" } }), ["temperature"]);
});

test("other changes forget nothing", () => {
  const changes = [
    { name: "Cellar", room: "cellar" },
    { offsets: { temperature: -1 }, counts_for_room: false },
    { update_interval: "5min" },
    { unit: "Pa" },
    { field: "leak,air.temp, humidity" },
    { temperature: { filters: [{ median: 5 }] } },
  ];
  for (const change of changes) {
    assert.deepEqual(listForgotten(FIELDS, change), [], JSON.stringify(change));
  }
  assert.deepEqual(listForgotten(BOARD, { address: "192.0.2.61" }), []);
  assert.deepEqual(listForgotten({ platform: "bme280" }, { i2c_bus: 1 }), []);
});

test("a leak only ends with an edit after which no state could follow", () => {
  assert.deepEqual(listForgotten(TOPIC, { leak: false }), ["leak"]);
  assert.deepEqual(listForgotten(PIN, { kind: "motion" }), KINDS);
  assert.ok(!listForgotten(PIN, { pin: 6, inverted: true }).includes("leak"));
  assert.ok(!listForgotten({ ...TOPIC, kind: "leak" }, { field: "door" }).includes("leak"));
});

test("a reading from version 0.8.0 counts unless the settings rule out its kind", () => {
  const counts = (settings: object, kind: Kind) =>
    matchesDevice(replica, createSensor(settings), { sensor: "board", kind });

  assert.ok(counts(FIELDS, "temperature"));
  assert.ok(counts({ ...TOPIC, kind: "temperature" }, "temperature"));
  assert.ok(counts({ ...TOPIC, kind: "temperature" }, "leak"));
  assert.ok(!counts({ ...TOPIC, kind: "co2" }, "temperature"));
  assert.ok(!counts({ ...TOPIC, temperature: false }, "temperature"));
});

test("the hash of unchanged settings stays the same in later versions", () => {
  assert.equal(hashSettings(createSensor(FIELDS).config, "temperature"), 180_379);
});

test("a leak from version 0.9.0 counts, and a new one has no hash that 0.9.0 could reject", () => {
  const stored = { sensor: "board", kind: "leak", settingsHash: 269_410 } as const;
  for (const settings of [FIELDS, { ...FIELDS, topic: "hall/board" }]) {
    assert.ok(matchesDevice(replica, createSensor(settings), stored));
    assert.equal(hashSettings(createSensor(settings).config, "leak"), undefined);
  }
});
