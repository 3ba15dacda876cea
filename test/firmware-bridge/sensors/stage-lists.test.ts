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
import * as lists from "#firmware-bridge/sensors/stages/lists";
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
  return { sensor, readings, measure, clock, timers, lines };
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

test("a value just beyond a natural limit counts as that limit, but a failure doesn't", () => {
  const cases = [
    ["humidity", 101.7, 100],
    ["humidity", 118.99, undefined],
    ["humidity", 0, undefined],
    ["light", -0.3, 0],
    ["pm25", -0.4, 0],
    ["pm25", -1, undefined],
    ["temperature", 70.1, undefined],
    ["energy", -0.1, undefined],
    ["motion", 1.1, undefined],
  ] as const;
  for (const stages of Object.values(lists)) {
    for (const [kind, value, expected] of cases) {
      const { readings, measure } = startSensor({}, undefined, stages);
      measure(kind, value);
      assert.equal(readings[0]?.value, expected, `${kind} ${value}`);
    }
  }
});

/** Measures some values every hour. They can depend on the number of the hour. */
function measureHourly(
  { measure, timers }: ReturnType<typeof startSensor>,
  hours: number,
  valuesAt: (hour: number) => { readonly [K in Kind]?: number },
) {
  for (let hour = 0; hour < hours; hour++) {
    timers.advance(HOUR_MS);
    for (const [kind, value] of Object.entries(valuesAt(hour)))
      measure(kind as Kind, value ?? 0, 0);
  }
}

const DEVICE_STAGES = [CHIP_STAGES, lists.BOARD_STAGES, WIRELESS_STAGES];

test("a device whose values can rightly stay the same is never stuck", () => {
  const devices: Record<string, Parameters<typeof measureHourly>[2]> = {
    "whole degrees": () => ({ temperature: 18 }),
    "half degrees": () => ({ temperature: 18.5 }),
    "whole °F": () => ({ temperature: 17.78 }),
    "whole degrees with an offset": (hour) => ({ temperature: hour === 0 ? 18.7 : 17.7 }),
    "a DHT11": (hour) => ({ temperature: 18, humidity: 45 + (hour % 3) }),
    "a DHT11 in a cellar": () => ({ temperature: 12, humidity: 95 }),
    "another value changes": (hour) => ({ temperature: 12.3, co2: 420 + (hour % 2) }),
    "saturated air": (hour) => ({ humidity: hour === 0 ? 99.9 : 100 }),
    "an empty room": () => ({ co2: 400, light: 0, pm25: 0, motion: 0, contact: 1, count: 0 }),
    "a plug and a leak": () => ({ power: 0, energy: 1.23, voltage: 230.1, leak: 1 }),
    "a busy room": (hour) => ({ motion: hour % 20 === 0 ? 0 : 1 }),
  };
  for (const stages of DEVICE_STAGES) {
    for (const [name, valuesAt] of Object.entries(devices)) {
      const fixture = startSensor({}, undefined, stages);
      measureHourly(fixture, 96, valuesAt);
      assert.deepEqual(fixture.sensor.health(), { state: "ok" }, name);
    }
  }
});

test("a frozen device loses its measurements but not its alarm, until any value changes", () => {
  for (const stages of DEVICE_STAGES) {
    const fixture = startSensor({}, undefined, stages);
    const { sensor, readings, measure } = fixture;
    const others = { co2: 600, leak: 1 };
    measureHourly(fixture, 25, (hour) => ({ temperature: hour === 0 ? 18.1 : 18, ...others }));
    assert.equal(sensor.health().state, "ok");

    measureHourly(fixture, 1, () => ({ temperature: 18, ...others }));
    const stuck = fault("sensor-stuck", { kind: "temperature", value: 18, stuck_s: 86_400 });
    const isFresh = (kind: Kind) => readings.findLast((one) => one.kind === kind)?.everyMs !== 0;
    assert.deepEqual(sensor.health(), { state: "failing", fault: stuck });
    assert.deepEqual(
      [isFresh("temperature"), isFresh("co2"), isFresh("leak")],
      [false, false, true],
    );

    measure("co2", 601);
    measure("temperature", 18);
    assert.deepEqual([sensor.health().state, isFresh("temperature")], ["ok", true]);
  }
});

test("endless motion is ignored until it pauses, even if it was reported once, or after a restart", () => {
  const fixture = startSensor({}, undefined, WIRELESS_STAGES);
  fixture.measure("motion", 1);
  measureHourly(fixture, 24, (hour) => ({ light: 100 * hour }));
  const health = fixture.sensor.health();
  const stuck = health.state === "failing" ? health.fault : assert.fail("it isn't stuck");
  assert.deepEqual([stuck.type, stuck.figures.kind], ["sensor-stuck", "motion"]);
  assert.equal(fixture.readings.at(-1)?.value, 2_300, "the light is still used");

  const { sensor, readings, measure } = startSensor({}, stuck, lists.PIN_STAGES);
  measure("motion", 1);
  assert.deepEqual([sensor.health(), readings], [health, []]);
  for (const value of [0, 1]) measure("motion", value);
  assert.deepEqual([sensor.health().state, readings.at(-1)?.value], ["ok", 1]);
});

test("a device isn't stuck if another Pi has heard it change", () => {
  const fixture = startSensor({}, undefined, WIRELESS_STAGES);
  const { sensor, clock } = fixture;
  measureHourly(fixture, 48, (hour) => {
    const takenMs = clock.monotonicMs();
    sensor.adopt({ sensor: "climate", kind: "motion", value: 0, takenMs });
    sensor.adopt({ sensor: "climate", kind: "temperature", value: 21 + (hour % 2), takenMs });
    return { temperature: 21.3, motion: 1 };
  });
  assert.equal(sensor.health().state, "ok");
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
