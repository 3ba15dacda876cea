import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { silentLog } from "#base/log";
import { englishOf } from "#base/problems/diagnosis";
import { SeededRandom } from "#base/random";
import type { Kind } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import type { SensorConfig } from "#firmware-bridge/catalogue";
import type { FilterSpec } from "#firmware-bridge/sensors/filters/filter-spec";
import { type PushedValue, PushSensor } from "#firmware-bridge/sensors/push";
import { createSensor } from "#firmware-bridge/sensors/sensors";
import { MemoryDevice } from "../../support/fakes/byte-stream.ts";
import { MemoryHeader } from "../../support/fakes/gpio.ts";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { problemPattern, sentenceOfHealth } from "../../support/problems.ts";
import { settle } from "../../support/settle.ts";

const SERIAL = { platform: "serial", path: "/dev/ttyACM0", baud: 115_200 } as const;

/** Starts a sensor called `box`. It is a push sensor unless the settings say otherwise. */
async function startSensor(settings: Partial<SensorConfig> = {}, files = new MemoryFiles()) {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const device = new MemoryDevice();
  const hardware = { i2c: () => assert.fail(), openLine: new MemoryHeader().open, files };
  const deps = { clock, timers, hardware, random: new SeededRandom(1), log: silentLog };
  const config = { platform: "push", name: "box", updateIntervalMs: 10_000, filters: {} };
  const sensor = await createSensor({ ...config, ...settings } as SensorConfig, {
    ...deps,
    openSerial: () => device.open,
  });

  const readings: Reading[] = [];
  sensor.start((reading) => readings.push(reading));
  await settle();

  /** Returns why the values were refused, or an empty text. */
  const pushAll = (values: readonly PushedValue[]) => {
    assert.ok(sensor instanceof PushSensor);
    return values.map((value) => englishOf(sensor.push(value) ?? "")).join("");
  };
  const push = (kind: Kind, value: number) => pushAll([{ kind, value }]);
  const line = (fields: object) => device.send(`${JSON.stringify(fields)}\n`);
  const problem = () => sentenceOfHealth(sensor.health());
  const values = () => readings.map(({ value }) => value);
  return { sensor, readings, values, clock, timers, device, push, pushAll, line, problem };
}

test("a pushed backlog doesn't replace a newer value, but a slightly delayed value does", async () => {
  const { values, pushAll } = await startSensor();
  pushAll([
    { kind: "co2", value: 500, ageMs: 2 * MINUTE_MS },
    { kind: "co2", value: 600 },
    { kind: "co2", value: 700, ageMs: MINUTE_MS },
    { kind: "co2", value: 800, ageMs: 15_000 },
  ]);
  assert.deepEqual(values(), [500, 600, 800]);
});

test("a push sensor accepts plausible readings, and refuses others with a reason", async () => {
  const filters = { temperature: [{ offset: 1 }, { delta: 0.5 }] };
  const { sensor, readings, timers, push, pushAll } = await startSensor({ filters });
  assert.equal(push("temperature", 20) + push("temperature", 20.2), "");
  assert.equal(pushAll([{ kind: "motion", value: true }]), "");
  const reported = { sensor: "box", simulated: false, everyMs: 300_000, ageMs: 0 };
  assert.deepEqual(
    readings.map(({ pauses: _pauses, overdueMs: _overdueMs, ...reading }) => reading),
    [
      { ...reported, kind: "temperature", value: 21 },
      { ...reported, kind: "motion", value: 1 },
    ],
  );

  for (const value of [Number.NaN, Infinity, 200, 69.5]) {
    assert.match(push("temperature", value), /outside the possible range \(-35 to 70 °C\)/);
  }

  await sensor.stop();
  assert.equal(timers.count, 0);
  assert.match(push("co2", 500), /isn't running/);
});

test("freezer and summer temperatures are plausible, but those of broken chips are not", async () => {
  const { push } = await startSensor();
  const refused = [-50, -45, -40, -28, 48, 85].filter((value) => push("temperature", value) !== "");
  assert.deepEqual(refused, [-50, -45, -40, 85]);
});

test("a kind that is left out is not reported, and can't fail", async () => {
  const { readings, line, problem } = await startSensor({ ...SERIAL, leftOut: ["temperature"] });
  for (const value of [31, 85, 85]) line({ kind: "temperature", value });
  line({ kind: "co2", value: 500 });
  assert.deepEqual(
    readings.map(({ kind }) => kind),
    ["co2"],
  );
  assert.equal(problem(), "");
});

for (const way of ["serial", "push", "iio"] as const) {
  test(`impossible CO₂ values over ${way} are reported, and the last good one becomes stale`, async () => {
    const files = new MemoryFiles();
    const show = (co2: number) =>
      files.put("/sys/bus/iio/devices/iio:device0", {
        name: "scd41",
        in_temp_input: "21000",
        in_concentration_co2_raw: String(co2),
        in_concentration_co2_scale: "0.0001",
      });
    show(600);
    const fixture = await startSensor(way === "serial" ? SERIAL : { platform: way }, files);
    const measure = async (co2: number) => {
      show(co2);
      fixture.timers.advance(10_000);
      await settle();
      for (const measurement of [
        { kind: "co2", value: co2 },
        { kind: "temperature", value: 21 },
      ] as const) {
        if (way === "serial") fixture.line(measurement);
        if (way === "push") fixture.pushAll([measurement]);
      }
    };

    await measure(700);
    await measure(0);
    assert.equal(fixture.problem(), "", "one bad value is a lost bit");

    await measure(0);
    assert.match(fixture.problem(), /^The CO. reading of 0 ppm .* \(300 to 20000 ppm\)\. Check/);
    await measure(150);
    assert.match(fixture.problem(), /^The CO. reading of 150 ppm is outside/);

    await measure(700);
    assert.equal(fixture.problem(), "");

    const co2 = fixture.readings.filter(({ kind }) => kind === "co2").slice(-3);
    assert.deepEqual(
      co2.map(({ value, ageMs, everyMs }) => [value, ageMs, everyMs]),
      [
        [700, 0, 300_000],
        [700, 20_000, 0],
        [700, 0, 300_000],
      ],
    );
  });
}

test("when a script stops pushing, its last value becomes stale and a problem is reported", async () => {
  const { readings, timers, push, problem } = await startSensor();
  push("temperature", 18);
  timers.advance(1_000);
  push("temperature", 18);
  timers.advance(119_000);
  assert.deepEqual([problem(), readings.length], ["", 1]);

  timers.advance(HOUR_MS);
  assert.deepEqual(
    readings.map(({ ageMs, everyMs }) => [ageMs, everyMs]),
    [
      [0, 300_000],
      [121_000, 0],
    ],
  );
  assert.match(problem(), problemPattern("sensor-silent", { silent_s: "2 min" }));
});

test("silence is no problem within the configured interval, or for a motion sensor", async () => {
  const hourly = await startSensor({ updateIntervalMs: HOUR_MS });
  const motion = await startSensor();
  motion.push("motion", 1);
  for (let hour = 0; hour < 3; hour++) {
    hourly.push("temperature", 18);
    for (const { timers } of [hourly, motion]) timers.advance(HOUR_MS);
    assert.equal(hourly.problem() + motion.problem(), "");
  }
  assert.deepEqual(
    hourly.readings.map(({ everyMs }) => everyMs),
    [HOUR_MS, HOUR_MS, HOUR_MS],
  );
});

test("no filter sends an old value as new", async () => {
  const after = async (spec: FilterSpec, steps: readonly [value: number, waitMs: number][]) => {
    const { readings, timers, push } = await startSensor({ filters: { temperature: [spec] } });
    for (const [value, waitMs] of steps) {
      push("temperature", value);
      timers.advance(waitMs);
    }
    const fresh = readings.filter(({ everyMs }) => everyMs > 0);
    return fresh.map(({ value, ageMs }) => `${value} ${ageMs}`).join(", ");
  };
  const often = (value: number, count: number): [number, number][] =>
    Array.from({ length: count }, () => [value, MINUTE_MS]);

  assert.equal(await after({ delta: 5 }, [...often(18, 1), ...often(19, 6)]), "18 0, 19 0");
  assert.equal(await after({ delayed_on: 90_000 }, [[18, HOUR_MS]]), "18 90000");
  const steps = [...often(18, 1), [18, HOUR_MS] as [number, number], ...often(25, 1)];
  assert.equal(await after({ median: 5 }, steps), "18 0, 18 0, 25 0");
});

test("a serial line's timestamp determines the age of its reading", async () => {
  const { readings, clock, line } = await startSensor(SERIAL);
  line({ kind: "co2", value: 700, at: new Date(clock.wallMs() - 90_000).toISOString() });
  line({ kind: "co2", value: 800, at: new Date(clock.wallMs() + 90_000).toISOString() });
  assert.deepEqual(
    readings.map(({ ageMs }) => ageMs),
    [90_000, 0],
  );
});

test("a new offset applies at once, keeps the reading's age, and corrects the humidity", async () => {
  const { sensor, readings, timers, push } = await startSensor();
  push("humidity", 40);
  push("temperature", 26);
  timers.advance(MINUTE_MS);
  for (const offset of [-4, -4]) sensor.calibrate?.("box", "temperature", offset);
  assert.deepEqual(
    readings.slice(2).map(({ value, ageMs }) => [Math.round(value), ageMs]),
    [
      [22, MINUTE_MS],
      [51, MINUTE_MS],
    ],
  );
});

test("a humidity that comes before its temperature is corrected too", async () => {
  const { sensor, values, push } = await startSensor();
  sensor.calibrate?.("box", "temperature", -4);
  push("humidity", 40);
  push("temperature", 26);
  assert.deepEqual(values().map(Math.round), [40, 22, 51]);
});

test("an offset neither makes a value impossible nor hides a dead chip", async () => {
  const { sensor, values, push } = await startSensor();
  sensor.calibrate?.("box", "light", -5);
  sensor.calibrate?.("box", "co2", 400);
  assert.equal(push("light", 0), "");
  assert.match(push("co2", 0), /CO₂ reading of 0 ppm is outside/);
  assert.deepEqual(values(), [0]);
});

test("adjusting the offset by the displayed error always gives the reference value", async () => {
  const between = (min: number, max: number) => fc.double({ min, max, noNaN: true });
  const kinds = fc.constantFrom<Kind>("temperature", "humidity");
  const small = between(-3, 3);
  const value = between(15, 30);
  await fc.assert(
    fc.property(kinds, small, small, between(0.8, 1.5), value, value, async (...args) => {
      const [kind, old, offset, multiply, raw, reference] = args;
      const specs = [{ offset }, { multiply }, { median: 3 }, { round: 1 }];
      const fixture = await startSensor({ filters: { temperature: specs, humidity: specs } });
      const shown = () => fixture.readings.findLast((reading) => reading.kind === kind)?.value ?? 0;

      fixture.sensor.calibrate?.("box", kind, old);
      fixture.push("temperature", 22);
      fixture.push(kind, raw);
      fixture.sensor.calibrate?.("box", kind, old + reference - shown());
      assert.ok(Math.abs(shown() - reference) < 1e-6);
    }),
  );
});

test("each sensor of a serial board has its own filters", async () => {
  const { readings, line } = await startSensor(SERIAL);
  for (const sensor of ["a", "b", "a"]) line({ sensor, kind: "co2", value: 700 });
  assert.deepEqual(
    readings.map(({ sensor }) => sensor),
    ["box.a", "box.b"],
  );
});

test("a serial board is limited to 64 sensors and 256 values, and any excess is reported", async () => {
  const kinds = ["count", "voltage", "sound", "light", "motion"];
  for (const [sensors, kindsEach, used] of [
    [65, 1, 64],
    [52, 5, 256],
  ] as const) {
    const { readings, line, problem } = await startSensor(SERIAL);
    for (let index = 0; index < sensors; index++) {
      assert.equal(problem(), "");
      for (const kind of kinds.slice(0, kindsEach)) line({ sensor: `s${index}`, kind, value: 1 });
    }
    assert.equal(readings.length, used);
    assert.match(
      problem(),
      /^A device can have at most 64 sensors or rooms, with up to 256 values/,
    );
  }
});

test("the errors for an LD2410 radar and a silent MH-Z19 explain how to connect them", async () => {
  const radar = await startSensor(SERIAL);
  const frame = Buffer.from("f4f3f2f10d0002aa0251000048003b00005500f8f7f6f5", "hex");
  for (let turn = 0; turn < 5; turn++) radar.device.send(frame);
  radar.timers.advance(2_000);
  assert.match(radar.problem(), /LD2410 radar.* Connect its OUT pin to a GPIO pin/);
  assert.doesNotMatch(radar.problem(), /baud/);

  const silent = await startSensor(SERIAL);
  silent.timers.advance(6 * MINUTE_MS);
  assert.match(silent.problem(), /An MH-Z19 sensor can't be connected directly: it needs a board/);
});

test("a simulated sensor reports far fewer readings than it measures", async () => {
  const { sensor, readings, timers } = await startSensor({
    platform: "simulated",
    updateIntervalMs: 1_000,
    kinds: ["temperature", "co2"],
  });
  assert.deepEqual(sensor.health(), { state: "simulated" });
  timers.advance(3_600_000);
  assert.ok(readings.length >= 24 && readings.length < 1_800, `${readings.length} of 7200`);
  await sensor.stop();
  assert.equal(timers.count, 0);
});

test("a sensor that dies after its first reading is reported after three hours", async () => {
  const { timers, line, problem } = await startSensor({ ...SERIAL, updateIntervalMs: 0 });
  line({ temperature: 18 });
  timers.advance(3 * HOUR_MS - MINUTE_MS);
  assert.equal(problem(), "");

  timers.advance(2 * MINUTE_MS);
  assert.match(problem(), problemPattern("sensor-silent", { silent_s: "3 h" }));
  line({ temperature: 18 });
  assert.equal(problem(), "");
});

test("a new script, or a new sensor that only reports changes, may stay silent", async () => {
  const script = await startSensor({ updateIntervalMs: 0 });
  script.push("temperature", 18);
  script.timers.advance(24 * HOUR_MS);
  assert.equal(script.problem(), "");

  // A button has no value of its own, but may report the voltage of its battery.
  const messages = [{ leak: 0, temperature: 18 }, { motion: 0, lux: 9 }, { voltage: 3 }];
  for (const fields of messages) {
    const { readings, timers, line, problem } = await startSensor({
      ...SERIAL,
      updateIntervalMs: 0,
    });
    line(fields);
    assert.equal(readings.length, Object.keys(fields).length);
    timers.advance(24 * HOUR_MS);
    assert.equal(problem(), "");
  }
});
