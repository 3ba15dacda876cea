// Tests the shared parts of Bluetooth, MQTT and Wi-Fi sensors: readings, silence and the rate limit.

import assert from "node:assert/strict";
import test from "node:test";
import { fault } from "#base/problems/fault";
import { settingFault } from "#base/problems/fault-error";
import type { Reading } from "#base/readings/reading";
import { type Reception, WirelessSensor } from "#firmware-bridge/wireless/wireless-sensor";
import { Fixture } from "./bridge-hardware-fixture.ts";

function startSensor() {
  const fixture = new Fixture();
  const listeners: Reception[] = [];
  const listen = (listener: Reception) => {
    listeners.push(listener);
    return () => {};
  };
  const config = { name: "desk", updateIntervalMs: 10_000 };
  const sensor = new WirelessSensor("bluetooth", { silenceMs: 20_000, listen }, config, fixture);
  const readings: Reading[] = [];
  sensor.start((reading) => readings.push(reading));
  return { fixture, sensor, readings, device: listeners[0] ?? assert.fail() };
}

test("a wireless sensor reports each value once, until it is stopped", async () => {
  const { sensor, readings, device } = startSensor();
  device.hear({ values: [{ kind: "co2", value: 600 }], battery: 80, signal: -60 });
  device.hear({ values: [{ kind: "co2", value: 700, part: "left" }], battery: 255 });
  assert.deepEqual([sensor.status().battery, sensor.status().signal], [80, -60]);

  await sensor.stop();
  device.hear({ values: [{ kind: "co2", value: 800 }] });
  const shown = readings.map((reading) => `${reading.sensor} ${reading.value}`);
  assert.deepEqual(shown, ["desk 600", "desk.left 700"]);
});

test("a wireless sensor fails after silence or lasting errors, until its next message", async () => {
  const { fixture, sensor, device } = startSensor();
  const stateAfter = async (spanMs: number) => {
    await fixture.pass(spanMs);
    return sensor.health().state;
  };
  assert.equal(await stateAfter(19_000), "ok");
  assert.equal(await stateAfter(2_000), "failing");
  assert.equal(sensor.status().isAlive, false);

  device.hear({ values: [] });
  for (const state of ["ok", "failing"]) {
    device.fail(settingFault("device-needs-broker"));
    assert.equal(await stateAfter(8_000), state);
  }

  device.hear({ values: [] });
  assert.deepEqual([sensor.health().state, sensor.status().isAlive], ["ok", true]);
});

test("a flood from a wireless sensor is held back, but its last value arrives", async () => {
  const { fixture, sensor, readings, device } = startSensor();
  for (let value = 1; value <= 500; value++) device.hear({ values: [{ kind: "co2", value }] });
  await fixture.pass(11_000);

  assert.deepEqual([readings.length, readings.at(-1)?.value], [101, 500]);
  assert.deepEqual(sensor.health(), { state: "failing", fault: fault("sensor-flooding") });
});
