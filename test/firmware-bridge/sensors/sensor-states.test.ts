import assert from "node:assert/strict";
import test from "node:test";
import { convertUnit } from "#base/readings/convert-unit";
import { pause } from "#base/time/deadline";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import { BlockingBudget } from "#firmware-bridge/buses/blocking-budget";
import { I2cQueue } from "#firmware-bridge/buses/i2c/queue";
import { type PolledDriver, PolledSensor } from "#firmware-bridge/sensors/polled-sensor";
import { MemoryI2cBus } from "../../support/fakes/i2c.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";
import { errorOf, machine, serialBox } from "./logged-sensors.ts";

test("a sensor stays healthy and logs only one line if every second read fails", async () => {
  const { fixture, lines, deps } = machine();
  let reads = 0;
  const driver: PolledDriver = {
    measure: async () => {
      if (reads++ % 2 === 0) throw new Error("no answer");
      return [{ kind: "temperature", value: 21 }];
    },
    close: async () => {},
  };
  const sensor = new PolledSensor("iio", driver, { name: "dht", updateIntervalMs: 2_000 }, deps);
  const states = new Set<string>();
  let values = 0;
  sensor.start(() => {
    values++;
  });

  for (let step = 0; step < 300; step++) {
    await fixture.pass(1_000);
    states.add(sensor.health().state);
  }

  assert.deepEqual([...states], ["ok"]);
  assert.ok(values >= 135, `${values} values in 5 min, retried at once`);
  assert.equal(lines.length, 1, lines.join("\n"));
  assert.match(lines[0] ?? "", /^sensor is unreliable/);

  await fixture.finish(sensor.stop());
  assert.equal(fixture.timers.count, 1, "only the timer of the log");
});

test("a chip that answers without ever measuring anything is failing", async () => {
  const { fixture, deps } = machine();
  const driver: PolledDriver = {
    measure: async () => [],
    close: async () => {},
  };
  const sensor = new PolledSensor("scd4x", driver, { name: "air", updateIntervalMs: 10_000 }, deps);
  sensor.start(() => {});

  await fixture.pass(MINUTE_MS);
  assert.equal(errorOf(sensor), "");
  await fixture.pass(2 * MINUTE_MS);
  assert.match(errorOf(sensor), /isn't taking measurements/);
  await fixture.finish(sensor.stop());
});

test("a port that opens and closes again at once is failing", async () => {
  const { fixture, device, sensor } = await serialBox();
  for (let turn = 0; turn < 30; turn++) {
    device.unplug("the device is gone");
    device.plugIn();
    await fixture.pass(1_000);
  }
  assert.equal(errorOf(sensor), "the device is gone");
  await fixture.finish(sensor.stop());
});

test("a repeated message is logged five times, and then summarised once an hour", async () => {
  const { fixture, lines, deps } = machine();
  for (let turn = 0; turn < 100; turn++) {
    deps.log.write("info", "connected", { peer: "a" });
    deps.log.write("warn", "lost", { peer: "a", reason: `${turn}` });
  }
  deps.log.write("warn", "lost", { peer: "b" });
  assert.equal(lines.length, 11);

  fixture.timers.advance(HOUR_MS);
  assert.deepEqual(lines.slice(11), [
    'connected {"peer":"a","lines":95}',
    'lost {"peer":"a","reason":"99","lines":95}',
  ]);

  deps.log.write("warn", "lost", { peer: "a" });
  assert.equal(lines.length, 13);
  fixture.timers.advance(2 * HOUR_MS);
  deps.log.write("warn", "lost", { peer: "a" });
  assert.equal(lines.length, 15, "at once again after a quiet hour");
});

test("a board that only sends unsupported lines is reported, with an example line", async () => {
  const formats = {
    "45.30\t21.40": /45\.30 21\.40.*No readings were found/,
    '{"a":21.4,"b":45.3}': /None of the labels/,
    '{"sensor":"dht","kind":"temperature","value":nan}': /nan.*has no value/,
    '{\n  "kind": "temperature",\n  "value": 21.4\n}': /as one line/,
    '{"sensor":"Noise!","kind":"sound","value":41.5}': /"sensor" is invalid/,
    '{"kind":"temperature","value":21.4,"unit":"furlong"}': /"furlong" isn't supported/,
  };
  for (const [text, expected] of Object.entries(formats)) {
    const { fixture, device, sensor, values } = await serialBox();
    device.send('torn":1}\n');
    await fixture.pass(2_000);
    assert.equal(errorOf(sensor), "", "the port was opened in the middle of a line");

    device.send(`${text}\r\n`);
    await fixture.pass(2_000);
    assert.match(errorOf(sensor), expected);

    device.send('{"kind":"sound","value":41.5}\n');
    assert.deepEqual(sensor.health(), { state: "ok" });
    assert.deepEqual(values(), [["box", "sound", 41.5]]);
    await fixture.finish(sensor.stop());
  }
});

test("an ESP32's boot messages are ignored, but a board that stays silent is reported", async () => {
  const { fixture, device, sensor } = await serialBox();
  device.send("ets Jul 29 2019 12:21:46\r\n\r\nrst:0x1 (POWERON_RESET),boot:0x13\r\n");
  device.send("mode:DIO, clock div:1\r\nload:0x3fff0030,len:1184\r\nentry 0x400805e4\r\n");
  device.send("I (27) boot: ESP-IDF v4.4\r\n");
  await fixture.pass(4 * MINUTE_MS);
  assert.deepEqual(sensor.health(), { state: "ok" });
  await fixture.pass(2 * MINUTE_MS);
  assert.match(errorOf(sensor), /^The board hasn't sent anything/);
  await fixture.finish(sensor.stop());
});

test("a line in another unit is converted, and a line with an old timestamp is dropped", async () => {
  const { fixture, device, sensor, values } = await serialBox();
  const timestampAgo = (agoMs: number) => new Date(fixture.clock.wallMs() - agoMs).toISOString();
  const line = (fields: object) => device.send(`${JSON.stringify(fields)}\n`);

  line({ sensor: "us", kind: "temperature", value: 71.6, unit: "F" });
  line({ sensor: "ru", kind: "pressure", value: 753.3, unit: "mmHg" });
  line({ sensor: "late", kind: "temperature", value: 19.5, at: timestampAgo(HOUR_MS) });
  line({ sensor: "new", kind: "temperature", value: 19.5, at: timestampAgo(1_000), unit: null });
  line({ sensor: "uptime", kind: "co2", value: 600, at: 81_234 });
  line({ sensor: "unset", kind: "co2", value: 610, at: "2000-01-01T00:00:12Z" });
  line({ sensor: "door", kind: "contact", value: true, unit: "" });

  assert.deepEqual(values(), [
    ["box.us", "temperature", 22],
    ["box.ru", "pressure", 1004.3176],
    ["box.new", "temperature", 19.5],
    ["box.uptime", "co2", 600],
    ["box.unset", "co2", 610],
    ["box.door", "contact", 1],
  ]);
  await fixture.finish(sensor.stop());
});

test("units are converted in the spellings that boards use", () => {
  const cases = [
    ["temperature", 295.15, "K", 22],
    ["temperature", 22, "°C", 22],
    ["temperature", 22, "℃", 22],
    ["temperature", 22, "ºC", 22],
    ["temperature", 22, "", 22],
    ["motion", 1, "on/off", 1],
    ["temperature", 71.6, "degrees Fahrenheit", 22],
    ["pressure", 29.92, "inHg", 1013.2076],
    ["pressure", 101_325, "Pa", 1013.25],
    ["pressure", 101.325, "kPa", 1013.25],
    ["pressure", 14.696, "psi", 1013.2535],
    ["co2", 0.06, "%", 600],
    ["voltage", 3_300, "mV", 3.3],
    ["humidity", 45, "%RH", 45],
    ["temperature", 45, "%", undefined],
    ["temperature", 45, "constructor", undefined],
  ] as const;
  for (const [kind, value, unit, expected] of cases) {
    assert.equal(convertUnit(kind, value, unit), expected, `${value} ${unit}`);
  }
});

test("a bus whose module loads slowly does not hang", async () => {
  const fixture = new Fixture();
  const { timers } = fixture;
  const slow = Object.assign(new MemoryI2cBus(), { load: () => pause(timers, 5_000) });
  const bus = new I2cQueue({ number: 1, wire: slow, timers, budget: new BlockingBudget() });
  await assert.rejects(fixture.finish(bus.probe(0x77)), /No sensor is responding at address 0x77/);
});
