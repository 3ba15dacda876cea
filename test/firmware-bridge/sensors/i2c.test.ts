import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { englishOf } from "#base/problems/diagnosis";
import { BLOCKING_COUNT_MAX, BlockingBudget } from "#firmware-bridge/buses/blocking-budget";
import { crc8, wordsOf, wordWithCrc } from "#firmware-bridge/buses/i2c/driver";
import { i2cError } from "#firmware-bridge/buses/i2c/port";
import { I2cQueue, OPERATION_MS_MAX } from "#firmware-bridge/buses/i2c/queue";
import { EmulatedBme280, humidityRegisters } from "#firmware-bridge/emulated/bme280";
import type { EmulatedChip } from "#firmware-bridge/emulated/i2c-bus";
import { Ads1115Driver } from "#firmware-bridge/sensors/drivers/ads1115";
import { Bh1750Driver } from "#firmware-bridge/sensors/drivers/bh1750";
import { Bme280Driver } from "#firmware-bridge/sensors/drivers/bme280";
import { SENSOR_PLATFORMS } from "#firmware-bridge/sensors/drivers/catalogue";
import { Scd4xDriver } from "#firmware-bridge/sensors/drivers/scd4x";
import { Sht3xDriver } from "#firmware-bridge/sensors/drivers/sht3x";
import type { PlatformDeps } from "#firmware-bridge/sensors/platform";
import { MemoryI2cBus, RegisterChip } from "../../support/fakes/i2c.ts";
import { ads1115 } from "../../support/fakes/i2c-chips.ts";
import { sentenceOfHealth } from "../../support/problems.ts";
import { settle } from "../../support/settle.ts";
import { Fixture, humidityOf } from "./bridge-hardware-fixture.ts";

const BME280 = { i2cBus: 1, address: 0x76 };

// The driver loads this package on first use, and virtual time wouldn't wait for that.
await import("bme280-sensor");

function busOf(fixture: Fixture, number = 1, budget = new BlockingBudget()) {
  const wire = new MemoryI2cBus(number);
  return { wire, bus: new I2cQueue({ number, wire, timers: fixture.timers, budget }) };
}

/**
 * A frozen copy of the emulated BME280's registers, in which a test can change any byte. It holds
 * the raw values of the worked example in section 3.12 of the BMP280's datasheet.
 */
function bme280(): RegisterChip {
  const chip = new RegisterChip();
  chip.load(0, new EmulatedBme280(assert.fail, new Fixture().clock).registers);
  chip.load(0xf7, [0x65, 0x5a, 0xc0, 0x7e, 0xed, 0x00, 0x6e, 0x8f]);
  return chip;
}

/** A chip with a fixed answer for each command. */
function commandChip(answers: ReadonlyMap<string, readonly number[]>) {
  const written: string[] = [];
  const chip: EmulatedChip = {
    write: (bytes) => written.push(Buffer.from(bytes).toString("hex")),
    read: (length) => {
      const answer = answers.get(written.at(-1) ?? "");
      if (answer === undefined) throw new Error("ENXIO");
      return Uint8Array.from(answer).subarray(0, length);
    },
  };
  return { chip, written };
}

test("a chip that doesn't respond is recognised from either error text", () => {
  // These are the error texts of i2c-bus. Node.js has no name for the first one's error code.
  for (const detail of [", Remote I/O error", "ENXIO ENXIO, No such device or address"]) {
    const error = i2cError(1, 0x76, detail);
    assert.equal(error.reason, "no answer", detail);
    assert.match(error.message, /No sensor is responding at address 0x76 on I2C bus 1/);
  }
});

test("Sensirion's checksum of 0xBEEF is 0x92, as in the datasheet", () => {
  assert.equal(crc8([0xbe, 0xef]), 0x92);
  assert.deepEqual(wordWithCrc(0xbeef), [0xbe, 0xef, 0x92]);
  assert.deepEqual(wordsOf(Uint8Array.of(0xbe, 0xef, 0x92)), [0xbeef]);
});

test("the checksum detects every change of up to two bits in a word", async () => {
  const bit = fc.integer({ min: 0, max: 23 });
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 0xffff }), bit, bit, (word, firstBit, secondBit) => {
      const bytes = Uint8Array.from(wordWithCrc(word));
      for (const position of new Set([firstBit, secondBit])) {
        bytes[position >> 3] = (bytes[position >> 3] ?? 0) ^ (1 << (position & 7));
      }
      assert.throws(() => wordsOf(bytes), /invalid checksum/);
    }),
  );
});

test("a BME280 gives 25.08 °C and 1006.53 hPa for the datasheet's example", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const chip = bme280();
  wire.plugIn(0x76, chip);
  const driver = new Bme280Driver(BME280, { bus, timers: fixture.timers });

  const values = await fixture.finish(driver.measure());
  assert.deepEqual(values[0], { kind: "temperature", value: 25.08 });
  assert.deepEqual(values[2], { kind: "pressure", value: 1006.53 });
  assert.equal(values[1]?.kind, "humidity");
  assert.equal(chip.registers[0xf4] ?? 0, 0b01101101, "measured once, then asleep");
});

test("a BME280's humidity matches the datasheet's formula for any calibration", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const chip = bme280();
  wire.plugIn(0x76, chip);
  // All runs share one driver, which must not keep the calibration that it read before.
  const driver = new Bme280Driver(BME280, { bus, timers: fixture.timers });

  const signed = (bits: number) =>
    fc.integer({ min: -(2 ** (bits - 1)), max: 2 ** (bits - 1) - 1 });
  const trim = fc.record({
    h1: fc.nat(255),
    h2: fc.integer({ min: 200, max: 500 }),
    h3: fc.nat(10),
    h4: signed(12),
    h5: signed(10),
    h6: signed(8),
  });

  await fc.assert(
    fc.property(trim, fc.integer({ min: 15_000, max: 50_000 }), async (words, raw) => {
      for (const [register, bytes] of humidityRegisters(words)) chip.load(register, bytes);
      chip.load(0xfd, [raw >> 8, raw & 0xff]);
      const values = await fixture.finish(driver.measure());
      // 128,422 is the value of `t_fine` in the datasheet's example.
      const expected = humidityOf(raw, 128_422, words);
      assert.ok(Math.abs((values[1]?.value ?? Number.NaN) - expected) < 0.05);
    }),
    { numRuns: 50 },
  );
});

test("a BMP280 reports no humidity, and its pressure is corrected to sea level", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const chip = bme280();
  chip.load(0xd0, [0x58]);
  wire.plugIn(0x77, chip);
  const config = { i2cBus: 1, address: 0x77, altitude: 100 };
  const driver = new Bme280Driver(config, { bus, timers: fixture.timers });

  const values = await fixture.finish(driver.measure());
  assert.deepEqual(
    values.map(({ kind }) => kind),
    ["temperature", "pressure"],
  );
  assert.ok(Math.abs((values[1]?.value ?? 0) - 1018.55) < 0.05, `${values[1]?.value}`);
});

test("the BME280 driver refuses other chips, and missing calibration or measurements", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const chip = bme280();
  wire.plugIn(0x76, chip);
  const driver = new Bme280Driver(BME280, { bus, timers: fixture.timers });

  chip.load(0xd0, [0x61]);
  await assert.rejects(fixture.finish(driver.measure()), /is a BME680.* iio platform/);

  chip.load(0xd0, [0xff]);
  await assert.rejects(
    fixture.finish(driver.measure()),
    /isn't a BME280 or BMP280 \(its ID is 0xff\)/,
  );

  chip.load(0xd0, [0x60]);
  chip.load(0xf7, [0x80, 0, 0, 0x80, 0, 0, 0x80, 0]);
  await assert.rejects(fixture.finish(driver.measure()), /returned no measurement/);

  chip.load(0x88, new Uint8Array(24));
  await assert.rejects(fixture.finish(driver.measure()), /0x76 has no calibration data/);
});

test("the SHT3x driver uses the datasheet's formula, and refuses wrong checksums", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const answer = [...wordWithCrc(0x6667), ...wordWithCrc(0x8000)];
  const answers = new Map([["2400", answer]]);
  wire.plugIn(0x44, commandChip(answers).chip);
  const driver = new Sht3xDriver({ i2cBus: 1, address: 0x44 }, { bus, timers: fixture.timers });

  const [temperature, humidity] = await fixture.finish(driver.measure());
  assert.ok(Math.abs((temperature?.value ?? 0) - 25) < 0.005);
  assert.ok(Math.abs((humidity?.value ?? 0) - 50) < 0.005);

  answers.set("2400", [...answer.slice(0, 5), 0]);
  await assert.rejects(fixture.finish(driver.measure()), /invalid checksum/);
});

test("an SCD4x gives 500 ppm, 25 °C and 37 % for the datasheet's example", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const answers = new Map([
    ["e4b8", [0x80, 0x06, 0x04]],
    ["ec05", [0x01, 0xf4, 0x33, 0x66, 0x67, 0xa2, 0x5e, 0xb9, 0x3c]],
  ]);
  const { chip, written } = commandChip(answers);
  wire.plugIn(0x62, chip);
  const config = { i2cBus: 1, address: 0x62, altitude: 1_950 };
  const driver = new Scd4xDriver(config, { bus, timers: fixture.timers });

  const [co2, temperature, humidity] = await fixture.finish(driver.measure());
  assert.deepEqual(co2, { kind: "co2", value: 500 });
  assert.ok(Math.abs((temperature?.value ?? 0) - 25) < 0.01);
  assert.ok(Math.abs((humidity?.value ?? 0) - 37) < 0.01);
  // The datasheet's example of an altitude (3.6.3).
  assert.deepEqual(written.slice(0, 3), ["3f86", "2427079e09", "21b1"]);

  const countStartsAfter = async (failures: number) => {
    answers.set("e4b8", [...wordWithCrc(0x8000)]);
    for (let failure = 0; failure < failures; failure++)
      await assert.rejects(fixture.finish(driver.measure()), /isn't sending any data/);

    answers.set("e4b8", [0x80, 0x06, 0x04]);
    await fixture.finish(driver.measure());
    return written.filter((line) => line === "21b1").length;
  };
  assert.equal(await countStartsAfter(1), 1, "one failure doesn't interrupt the self-calibration");
  assert.equal(await countStartsAfter(2), 2, "the chip is set up again after two in a row");
});

test("the SCD4x driver sends its settings and the air pressure, and drops 0 ppm of CO₂", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const sample = (co2: number) => [co2, 0x6667, 0x5eb9].flatMap(wordWithCrc);
  const answers = new Map([["e4b8", [0x80, 0x06, 0x04]]]);
  const { chip, written } = commandChip(answers);
  const co2Samples = [0, 612, 0, 0];
  const read = chip.read.bind(chip);
  chip.read = (length) => {
    if (written.at(-1) === "ec05") answers.set("ec05", sample(co2Samples.shift() ?? 0));
    return read(length);
  };
  wire.plugIn(0x62, chip);

  const place = { i2cBus: 1, address: 0x62 };
  const air = { pressure: 987.4 };
  const config = { ...place, temperatureOffset: 5.4, selfCalibration: false };
  const driver = new Scd4xDriver(config, { bus, timers: fixture.timers, air });

  assert.deepEqual((await fixture.finish(driver.measure()))[0], { kind: "co2", value: 612 });
  // The offset is the datasheet's example (3.6.1), 0x03db is 987 hPa.
  const settings = ["3f86", "241d07e648", "2416000081", "21b1", "e00003db42"];
  assert.deepEqual(written.slice(0, 5), settings);
  assert.deepEqual(driver.missing(), []);

  const kinds = (await fixture.finish(driver.measure())).map(({ kind }) => kind);
  assert.deepEqual(kinds, ["temperature", "humidity"], "a weak supply is only too weak for CO2");
  assert.match(
    englishOf(driver.missing()[0]?.reason ?? ""),
    /0 ppm of CO₂\. Check that its power supply/,
  );
});

test("the SHT3x driver stops periodic measurements that another program started", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  let state = "periodic";
  const answer = Uint8Array.from([...wordWithCrc(0x6667), ...wordWithCrc(0x8000)]);
  wire.plugIn(0x44, {
    write: (bytes) => {
      if (Buffer.from(bytes).toString("hex") === "3093") state = "idle";
      else if (state === "periodic") throw new Error("ENXIO");
    },
    read: () => answer,
  });

  const driver = new Sht3xDriver({ i2cBus: 1, address: 0x44 }, { bus, timers: fixture.timers });
  assert.equal((await fixture.finish(driver.measure())).length, 2);
});

test("a BH1750 gives 28,067 lx for the datasheet's example", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  wire.plugIn(0x23, commandChip(new Map([["20", [0x83, 0x90]]])).chip);
  const [light] = await fixture.finish(
    new Bh1750Driver({ i2cBus: 1, address: 0x23 }, { bus, timers: fixture.timers }).measure(),
  );
  assert.equal(Math.round(light?.value ?? 0), 28_067);
});

test("an ADS1115 measures positive and negative voltages, and applies the scale", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  let volts = 1.5;
  const { chip, mux } = ads1115(() => volts);
  wire.plugIn(0x48, chip);
  const { timers, clock } = fixture;
  const config = { i2cBus: 1, address: 0x48, channel: 2, gain: 2.048, windowMs: 250 } as const;
  const access = { bus, timers, clock };
  const driver = new Ads1115Driver({ ...config, kind: "light", scale: 1_000 }, access);

  const [light] = await fixture.finish(driver.measure());
  assert.ok(Math.abs((light?.value ?? 0) - 1_500) < 0.1);
  assert.equal(mux(), 0b110);

  volts = -0.25;
  const [below] = await fixture.finish(driver.measure());
  assert.ok(Math.abs((below?.value ?? 0) + 250) < 0.1);
});

test("ADS1115 inputs that are measured together each report their own voltage", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const inputs = [0.5, 3, 1, 2];
  const model = ads1115((): number => inputs[model.mux() & 3] ?? 0);

  const { timers, clock } = fixture;
  const deps = { hardware: { i2c: () => bus }, timers, clock } as unknown as PlatformDeps;
  const common = { name: "input", updateIntervalMs: 10_000, filters: {}, i2cBus: 1, address: 0x48 };
  const config = { ...common, gain: 4.096, kind: "voltage", scale: 1, windowMs: 250 } as const;
  const drivers = await Promise.all(
    inputs.map((_, channel) => SENSOR_PLATFORMS.ads1115.create({ ...config, channel }, deps)),
  );
  const measureAll = () => drivers.map((driver) => driver.measure());

  // A failed measurement must release the chip too.
  await fixture.finish(Promise.all(measureAll().map((result) => assert.rejects(result))));
  wire.plugIn(0x48, model.chip);

  const measured = await fixture.finish(Promise.all(measureAll()));
  assert.deepEqual(
    measured.flat().map(({ value }) => value),
    inputs,
  );
});

test("an ADS1115's sound level doesn't depend on the microphone's bias voltage", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  let sample = 0;
  const { chip, once } = ads1115(() => 1.65 + 0.1 * (sample++ % 2 === 0 ? 1 : -1));
  wire.plugIn(0x48, chip);
  const { timers, clock } = fixture;
  // The clock advances with each sample, because reading takes no time here.
  const monotonicMs = () => clock.monotonicMs() + sample;
  const config = { i2cBus: 1, address: 0x48, channel: 0, gain: 4.096, windowMs: 250 } as const;
  const access = { bus, timers, clock: { monotonicMs } };
  const driver = new Ads1115Driver({ ...config, kind: "sound", scale: 1 }, access);

  const [sound] = await fixture.finish(driver.measure());
  assert.ok(Math.abs((sound?.value ?? 0) + 20) < 0.1, `${sound?.value} dB for 0.1 V RMS`);
  assert.ok(sample >= 250 && once(), "measured for the window, then stopped");
});

test("a bus runs one transaction at a time", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  wire.plugIn(0x20, new RegisterChip());
  const reads = Array.from({ length: 50 }, (_, register) => bus.readRegister(0x20, register, 1));
  await fixture.finish(Promise.all(reads));
  assert.equal(wire.mostAtOnce, 1);
  assert.equal(wire.transactions, 50);
});

test("a bus that hangs stops only its own sensors", async () => {
  const fixture = new Fixture();
  const budget = new BlockingBudget();
  const bad = busOf(fixture, 1, budget);
  const good = busOf(fixture, 3, budget);
  for (const { wire } of [bad, good]) wire.plugIn(0x76, bme280());
  const sensorOn = ({ bus }: typeof bad, i2cBus: number) =>
    fixture.sensor(new Bme280Driver({ ...BME280, i2cBus }, { bus, timers: fixture.timers }), 1_000);
  const hung = sensorOn(bad, 1);
  const healthy = sensorOn(good, 3);
  await fixture.until(() => hung.readings.length > 0 && healthy.readings.length > 0);

  bad.wire.hang();
  const before = healthy.readings.length;
  const transactionsBefore = bad.wire.transactions;
  await fixture.pass(30_000);

  assert.match(JSON.stringify(hung.sensor.health()), /"failing".*I2C bus 1 is stuck/);
  assert.equal(healthy.sensor.health().state, "ok");
  assert.ok(healthy.readings.length - before >= 75, `${healthy.readings.length - before} in 30 s`);
  assert.ok(
    bad.wire.transactions - transactionsBefore <= 2,
    "no further transactions on a dead bus",
  );
  assert.ok(budget.busy <= 2, "one place for the dead bus, at most one for the other");

  bad.wire.recover();
  await fixture.until(() => hung.sensor.health().state === "ok");
  await hung.sensor.stop();
  await healthy.sensor.stop();
});

test("a missing sensor is retried with growing pauses, and recovers", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  const { sensor, readings } = fixture.sensor(
    new Sht3xDriver({ i2cBus: 1, address: 0x44 }, { bus, timers: fixture.timers }),
    1_000,
  );

  await fixture.pass(1_100);
  assert.match(
    sentenceOfHealth(sensor.health()),
    /No sensor is responding at address 0x44 on I2C bus 1/,
  );

  await fixture.pass(16_000);
  // Each try consists of a stop and a measurement.
  const countTries = () => wire.transactions / 2;
  const early = countTries();
  assert.ok(early >= 7 && early <= 9, `${early} tries in 17 s`);
  await fixture.pass(120_000);
  assert.ok(countTries() - early <= 4, `${countTries() - early} in 2 min more`);

  const answer = [...wordWithCrc(0x6667), ...wordWithCrc(0x8000)];
  wire.plugIn(0x44, commandChip(new Map([["2400", answer]])).chip);
  await fixture.pass(70_000);
  assert.deepEqual(sensor.health(), { state: "ok" });
  assert.ok(readings.length >= 2);

  await fixture.finish(sensor.stop());
  assert.equal(fixture.timers.count, 0);
});

/** The default size of Node's thread pool for files and DNS lookups (UV_THREADPOOL_SIZE). */
const LIBUV_THREADS = 4;

test("hanging operations leave one thread of Node's thread pool free", async () => {
  const budget = new BlockingBudget();
  const releases: (() => void)[] = [];
  const hang = () => new Promise<void>((resolve) => releases.push(resolve));
  const operations = Array.from({ length: 6 }, () => budget.run(hang));
  await settle();
  assert.equal(releases.length, BLOCKING_COUNT_MAX);
  assert.ok(BLOCKING_COUNT_MAX < LIBUV_THREADS);

  for (let index = 0; index < 6; index++) {
    releases[index]?.();
    await operations[index];
    await settle();
  }
  assert.equal(budget.busy, 0);
});

test("the time limit of five seconds includes the wait in the queue", async () => {
  const fixture = new Fixture();
  const { wire, bus } = busOf(fixture);
  wire.plugIn(0x20, new RegisterChip());
  wire.hang();

  const startedMs = fixture.clock.monotonicMs();
  const first = bus.readRegister(0x20, 0, 1);
  const second = bus.readRegister(0x20, 0, 1);
  second.catch(() => {});
  await assert.rejects(fixture.finish(first), /0x20 on I2C bus 1 didn't respond within 5 seconds/);
  await assert.rejects(fixture.finish(second), /^Error: I2C bus 1 is stuck/);
  assert.ok(fixture.clock.monotonicMs() - startedMs <= OPERATION_MS_MAX + 100);

  wire.recover();
  await fixture.finish(bus.readRegister(0x20, 0, 1));
  assert.equal(wire.transactions, 2, "a transaction that timed out in the queue is not run");
});
