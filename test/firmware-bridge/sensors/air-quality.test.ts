import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { englishOf } from "#base/problems/diagnosis";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { hexOf } from "#firmware-bridge/buses/i2c/port";
import { EmulatedBoard } from "#firmware-bridge/emulated/board";
import { CHIP_ADDRESSES } from "#firmware-bridge/emulated/description";
import type { EmulatedI2cBus } from "#firmware-bridge/emulated/i2c-bus";
import { EmulatedSen } from "#firmware-bridge/emulated/sen";
import { encodeResponse, splitIntoWords } from "#firmware-bridge/emulated/sensirion";
import { PLATFORM_LIST } from "#firmware-bridge/sensors/drivers/catalogue";
import { Scd30Driver } from "#firmware-bridge/sensors/drivers/scd30";
import { Sen5xDriver, Sen66Driver } from "#firmware-bridge/sensors/drivers/sen";
import { scanSensors } from "#firmware-bridge/sensors/scan/scan";
import { RegisterChip } from "../../support/fakes/i2c.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

const CLIMATE = { temperature: -3.5, humidity: 41.25 };
const DUST = { pm25: 12.3, pm10: 14.8 };
const POLLUTION = { ...DUST, voc: 180 };
const AIR = { ...CLIMATE, ...POLLUTION, co2: 812, pressure: 990 };
const CO2_SETTINGS = { altitude: 300, selfCalibration: true, temperatureOffset: 2 };

/** Each model's driver, its first values, and the values that it adds after warming up. */
const MODELS = {
  scd30: { Driver: Scd30Driver, first: { ...CLIMATE, co2: 812 }, later: {} },
  sen50: { Driver: Sen5xDriver, first: {}, later: DUST },
  sen54: { Driver: Sen5xDriver, first: CLIMATE, later: POLLUTION },
  sen55: { Driver: Sen5xDriver, first: CLIMATE, later: POLLUTION },
  sen66: { Driver: Sen66Driver, first: CLIMATE, later: { ...POLLUTION, co2: 812 } },
};
type Model = keyof typeof MODELS;

function connect(model: Model) {
  const fixture = new Fixture();
  const { clock, timers } = fixture;
  const state = { chips: [model], air: AIR, pins: {} };
  const board = new EmulatedBoard(state, clock);
  const bus = board.hardware.i2c(1) as EmulatedI2cBus;

  const { Driver } = MODELS[model];
  const settings = Driver === Sen5xDriver ? {} : CO2_SETTINGS;
  const config = { i2cBus: 1, address: CHIP_ADDRESSES[model], ...settings };
  const createDriver = () => new Driver(config, { bus, timers, clock, air: AIR });
  const driver = createDriver();

  const measure = async (using = driver) => {
    const values = await fixture.finish(using.measure());
    return Object.fromEntries(values.map(({ kind, value }) => [kind, value]));
  };
  const cutPower = () => {
    board.update({ ...state, chips: [] });
    board.update(state);
  };
  const scan = async () => {
    const found = await fixture.finish(scanSensors(board.hardware, timers));
    return found[0] ?? assert.fail("nothing was found");
  };
  return { clock, timers, bus, driver, createDriver, measure, cutPower, scan };
}

for (const model of Object.keys(MODELS) as Model[]) {
  const { first, later } = MODELS[model];

  test(`${model} is discovered, and warms up without wrong values or faults`, async () => {
    const { timers, driver, measure, scan } = connect(model);
    const { what, use } = await scan();
    assert.deepEqual([what, use], [model.toUpperCase(), "by itself"]);

    assert.deepEqual(await measure(), first);
    assert.deepEqual(driver.missing(), []);

    timers.advance(3 * MINUTE_MS);
    assert.deepEqual(await measure(), { ...first, ...later });
    assert.deepEqual(driver.missing(), []);
  });

  test(`${model} recovers from a bad transfer, a restart and a loss of power`, async (t) => {
    const { timers, bus, createDriver, measure, cutPower } = connect(model);
    await measure();
    timers.advance(MINUTE_MS);

    t.mock.method(bus, "read", async () => new Uint8Array(3), { times: 1 });
    await assert.rejects(measure());
    assert.deepEqual(await measure(), { ...first, ...later }, "it doesn't warm up again");

    assert.deepEqual(await measure(createDriver()), first);

    cutPower();
    await assert.rejects(measure(), /power supply/);
    await assert.rejects(measure(), /power supply/);
    assert.deepEqual(await measure(), first);
  });

  test(`a scan writes nothing to another chip at the address of the ${model}`, async (t) => {
    const { bus, scan } = connect(model);
    bus.plugIn(CHIP_ADDRESSES[model], new RegisterChip());
    const write = t.mock.method(bus, "write");

    assert.equal((await scan()).isCertain, false);
    assert.equal(write.mock.callCount(), 0);
  });
}

test("an SCD30 survives stretching the clock, and its settings are only stored once", async (t) => {
  const { timers, bus, createDriver, measure } = connect("scd30");
  await measure();

  timers.advance(DAY_MS);
  await assert.rejects(measure(), /i2c_arm_baudrate/);
  assert.equal((await measure()).co2, 812);

  const write = t.mock.method(bus, "write");
  await measure(createDriver());
  const sent = write.mock.calls.map((call) => Buffer.from(call.arguments[1]).toString("hex", 0, 4));
  assert.deepEqual(
    sent.filter((hex) => hex.length > 4),
    ["001003de"],
    "it only starts, at 990 hPa",
  );
});

for (const model of ["sen55", "sen66"] as const) {
  test(`the ${model} reports a blocked fan instead of clean air, until it runs again`, async () => {
    const { clock, timers, bus, driver, measure } = connect(model);
    const chip = new EmulatedSen(model.toUpperCase(), () => AIR, clock);
    chip.isFanBlocked = true;
    bus.plugIn(CHIP_ADDRESSES[model], chip);
    await measure();
    timers.advance(3 * MINUTE_MS);

    // The second measurement comes before the module has set its flag again.
    for (const _ of [1, 2]) {
      const { pm25, pm10, voc } = await measure();
      assert.deepEqual([pm25, pm10, voc], [undefined, undefined, 180]);
      assert.match(englishOf(driver.missing()[0]?.reason ?? ""), /fan/);
    }

    chip.isFanBlocked = false;
    timers.advance(MINUTE_MS);
    assert.deepEqual(await measure(), { ...MODELS[model].first, ...MODELS[model].later });
    assert.deepEqual(driver.missing(), []);
  });
}

test("related Sensirion chips aren't mistaken for a supported model", async () => {
  const { clock, bus, measure, scan } = connect("sen66");
  bus.plugIn(0x6b, new EmulatedSen("SEN65", () => AIR, clock));
  assert.equal(englishOf((await scan()).what), "Unknown chip");
  await assert.rejects(measure(), /SEN65/);

  let response = "";
  bus.plugIn(0x69, {
    write: ([, low]) => {
      response = low === 0x02 ? "00080000" : "";
    },
    read: (length) => encodeResponse(splitIntoWords(Buffer.from(response)), length),
  });
  assert.match(englishOf((await scan()).what), /dtoverlay=i2c-sensor,sps30/);
});

test("the manual's table of chips has every I2C platform with its addresses", () => {
  const guide = readFileSync(new URL("../../../docs/wiring.md", import.meta.url), "utf8");
  const rows = guide
    .toLowerCase()
    .split("\n")
    .filter((line) => line.startsWith("| 0x"));

  for (const [name, { i2c }] of PLATFORM_LIST) {
    for (const address of i2c?.addresses.map(hexOf) ?? []) {
      assert.ok(
        rows.some((row) => row.includes(name) && row.includes(address)),
        `${name} at ${address}`,
      );
    }
  }
});
