import assert from "node:assert/strict";
import test from "node:test";
import type { Log } from "#base/log";
import { type Fault, fault } from "#base/problems/fault";
import type { Kind } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { HOUR_MS } from "#base/time/time";
import { FilteredSensor } from "#firmware-bridge/sensors/filtered-sensor";
import type { FilterSpec } from "#firmware-bridge/sensors/filters/filter-spec";
import type { Sensor } from "#firmware-bridge/sensors/sensor";
import { CHIP_STAGES, WIRELESS_STAGES } from "#firmware-bridge/sensors/stages/lists";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

/** Starts a filtered sensor with a fake driver, which emits the values passed to `measure`. */
function startSensor(
  filters: { readonly [K in Kind]?: readonly FilterSpec[] } = {},
  lastFault?: Fault,
  stages = CHIP_STAGES,
) {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const lines: string[] = [];
  const log: Log = {
    write: (_level, message, fields) => lines.push(`${message} ${JSON.stringify(fields)}`),
  };
  let emit = (_reading: Reading) => {};
  const driver: Sensor = {
    name: "climate",
    platform: "sht3x",
    start: (listener) => {
      emit = listener;
    },
    health: () => ({ state: "ok" }),
    stop: async () => {},
  };
  const deps = { clock, timers, log, lastFault };
  const sensor = new FilteredSensor(driver, stages, { filters, updateIntervalMs: 0 }, deps);
  const readings: Reading[] = [];
  sensor.start((reading) => readings.push(reading));
  const measure = (kind: Kind, value: number, afterMs = 10_000) => {
    timers.advance(afterMs);
    emit({ sensor: "climate", kind, value, simulated: false, everyMs: 10_000 });
  };
  return { sensor, readings, measure, timers, lines };
}

test("a temperature offset corrects the humidity", () => {
  const { sensor, readings, measure } = startSensor();
  sensor.calibrate("climate", "temperature", -4);
  measure("temperature", 26);
  measure("humidity", 40);
  assert.deepEqual(
    readings.map(({ kind, value }) => [kind, Math.round(value)]),
    [
      ["temperature", 22],
      ["humidity", 51],
    ],
  );
});

test("a filter that converts the temperature's unit doesn't change the humidity", () => {
  const filters = { temperature: [{ offset: -32 }, { multiply: 5 / 9 }] };
  const { sensor, readings, measure } = startSensor(filters);
  measure("temperature", 78.8);
  measure("humidity", 40);
  assert.equal(readings.at(-1)?.value, 40);

  // The offset applies to the converted temperature of 26 °C.
  sensor.calibrate("climate", "temperature", -4);
  assert.equal(Math.round(readings.at(-1)?.value ?? 0), 51);
});

test("without an offset the humidity is not changed", () => {
  const { readings, measure } = startSensor({ temperature: [{ median: 3 }] });
  measure("temperature", 26);
  measure("humidity", 40);
  assert.equal(readings[1]?.value, 40);
});

test("spikes and implausible values are dropped, counted and logged", () => {
  const { sensor, readings, measure, lines } = startSensor();
  measure("temperature", 21);
  for (const value of [55, 21, -20, 21, Number.NaN, 21.5]) measure("temperature", value);
  assert.deepEqual(
    readings.map(({ value }) => value),
    [21, 21.5],
  );
  assert.deepEqual(Object.fromEntries(sensor.refusedReadings()), {
    "temperature spike": 2,
    "implausible temperature": 1,
  });
  assert.deepEqual(lines, [
    'refused a reading {"sensor":"climate","reason":"temperature spike"}',
    'refused a reading {"sensor":"climate","reason":"temperature spike"}',
    'refused a reading {"sensor":"climate","reason":"implausible temperature"}',
  ]);
});

test("a value that is stuck for a day is ignored until it changes, even after a restart", () => {
  const { sensor, readings, measure, timers } = startSensor();
  measure("temperature", 21.53);
  for (let hour = 0; hour < 25; hour++) {
    timers.advance(HOUR_MS);
    measure("temperature", 21.53);
  }
  const stuck = fault("sensor-stuck", { kind: "temperature", value: 21.53, stuck_s: 86_400 });
  assert.deepEqual(sensor.health(), { state: "failing", fault: stuck });
  assert.equal(readings.at(-1)?.everyMs, 0, "it is stale");

  measure("temperature", 21.54);
  assert.deepEqual(sensor.health(), { state: "ok" });
  assert.equal(readings.at(-1)?.value, 21.54);

  const restarted = startSensor({}, stuck);
  restarted.measure("temperature", 21.53);
  assert.deepEqual(restarted.sensor.health(), { state: "failing", fault: stuck });
  assert.deepEqual(restarted.readings, []);
  for (const value of [21.54, 21.53]) restarted.measure("temperature", value);
  assert.deepEqual(restarted.sensor.health(), { state: "ok" });
});

test("a wireless temperature spike is ignored, even after an hour's gap or if it is resent", () => {
  const { sensor, readings, measure } = startSensor({}, undefined, WIRELESS_STAGES);
  measure("temperature", 22.4);
  measure("temperature", 0, HOUR_MS);
  // Zigbee2MQTT sends all values again when the humidity arrives.
  measure("temperature", 0, 200);
  measure("temperature", 0, 200);
  assert.equal(sensor.health().state, "ok");

  for (const value of [22.3, 5, 5]) measure("temperature", value);
  for (const value of [40, 90]) measure("humidity", value);
  assert.deepEqual(
    readings.map(({ value }) => value),
    [22.4, 22.3, 5, 40, 90],
  );
});

test("a temperature spike is ignored even if four advertisements carry it", () => {
  const { readings, measure } = startSensor({}, undefined, WIRELESS_STAGES);
  for (const value of [22.4, 0, 0, 0, 0, 22.3]) measure("temperature", value, 2_500);
  assert.deepEqual(
    readings.map(({ value }) => value),
    [22.4, 22.3],
  );
});

test("a temperature that climbs by more than 5 °C per reading is followed", () => {
  for (const stages of [CHIP_STAGES, WIRELESS_STAGES]) {
    const { sensor, readings, measure } = startSensor({}, undefined, stages);
    for (const value of [22, 28, 34, 40, 46, 52, 58]) {
      measure("temperature", value);
      assert.equal(sensor.health().state, "ok");
    }
    assert.deepEqual(
      readings.map(({ value }) => value),
      [22, 34, 46, 58],
    );
  }
});
