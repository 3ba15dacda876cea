// A real chip needs time for each command, and real timers can fire early. These tests give the
// drivers both. The times are those of the makers' own drivers and datasheets.

import assert from "node:assert/strict";
import test from "node:test";
import type { Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { I2cDriverClass } from "#firmware-bridge/buses/i2c/driver";
import { type EmulatedChip, EmulatedI2cBus } from "#firmware-bridge/emulated/i2c-bus";
import { EmulatedScd4x } from "#firmware-bridge/emulated/scd4x";
import { EmulatedSen } from "#firmware-bridge/emulated/sen";
import { refuse } from "#firmware-bridge/emulated/sensirion";
import { Ads1115Driver } from "#firmware-bridge/sensors/drivers/ads1115";
import { Aht20Driver } from "#firmware-bridge/sensors/drivers/aht20";
import { Bh1750Driver } from "#firmware-bridge/sensors/drivers/bh1750";
import { Scd4xDriver } from "#firmware-bridge/sensors/drivers/scd4x";
import { Sen5xDriver, Sen66Driver } from "#firmware-bridge/sensors/drivers/sen";
import { Sht3xDriver } from "#firmware-bridge/sensors/drivers/sht3x";
import { Sht4xDriver } from "#firmware-bridge/sensors/drivers/sht4x";
import { aht20, bh1750, sht3x, sht4x } from "../../support/fakes/i2c-chips.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { settle } from "../../support/settle.ts";

const PLACE = { i2cBus: 1, address: 0x40 };
const AIR = { temperature: 21, humidity: 45, pressure: 990, co2: 812, pm25: 5, voc: 100 };
const air = () => AIR;
const EARLY_MS: Millis = 1.9;

/** Connects a chip that refuses every transfer while it is busy with one of the listed commands. */
function connect(
  createChip: (clock: ManualClock) => EmulatedChip,
  busyMs: Readonly<Record<string, Millis>> = {},
) {
  const clock = new ManualClock();
  const exact = new ManualTimers(clock);
  const timers: Timers = { set: (afterMs, callback) => exact.set(afterMs - EARLY_MS, callback) };
  const chip = createChip(clock);
  const bus = new EmulatedI2cBus();

  let busyUntilMs = 0;
  bus.plugIn(PLACE.address, {
    read: (length) => (clock.monotonicMs() < busyUntilMs ? refuse() : chip.read(length)),
    write: (bytes) => {
      if (clock.monotonicMs() < busyUntilMs) refuse();
      chip.write(bytes);
      busyUntilMs = clock.monotonicMs() + (busyMs[Buffer.from(bytes).toString("hex", 0, 2)] ?? 0);
    },
  });

  /** Jumps from timer to timer, so that the driver never gets more time than it has asked for. */
  const finish = async <T>(work: Promise<T>) => {
    work.catch(() => {});
    for (await settle(); exact.count > 0; await settle())
      exact.advance(exact.nextDueMs - clock.monotonicMs());
    return work;
  };
  return { access: { bus, timers, clock }, finish };
}

const scd4x = () =>
  connect((clock) => new EmulatedScd4x(air, clock), { "3f86": 500, e4b8: 1, ec05: 1 });

const CHIPS: Readonly<Record<string, [I2cDriverClass<object>, () => ReturnType<typeof connect>]>> =
  {
    SCD4x: [Scd4xDriver, scd4x],
    SEN55: [Sen5xDriver, () => connect((clock) => new EmulatedSen("SEN55", air, clock))],
    SEN66: [Sen66Driver, () => connect((clock) => new EmulatedSen("SEN66", air, clock))],
    SHT3x: [Sht3xDriver, () => connect(() => sht3x(air), { "3093": 1, "2400": 16 })],
    SHT4x: [Sht4xDriver, () => connect(() => sht4x(air), { fd: 10 })],
    AHT20: [Aht20Driver, () => connect(() => aht20(air), { be08: 10, ac33: 80 })],
    BH1750: [Bh1750Driver, () => connect(() => bh1750(() => 300), { "20": 180 })],
  };

for (const [name, [Driver, connectChip]] of Object.entries(CHIPS)) {
  test(`the ${name} gets the time that it needs, even if timers fire early`, async () => {
    const { access, finish } = connectChip();
    assert.notDeepEqual(await finish(new Driver(PLACE, access).measure()), []);
  });
}

test("an SCD4x measures with a new driver while it is still stopping for the old one", async () => {
  const { access, finish } = scd4x();
  const old = new Scd4xDriver(PLACE, access);
  await finish(old.measure());
  await old.close();

  const [co2] = await finish(new Scd4xDriver(PLACE, access).measure());
  assert.deepEqual(co2, { kind: "co2", value: 812 });
});

test("an AHT20's humidity of exactly 0 is measured again, and never reported", async () => {
  const samples = [{ ...AIR, humidity: 0 }];
  const { access, finish } = connect(() => {
    let sample = AIR;
    const chip = aht20(() => sample);
    const write = (bytes: Uint8Array) => {
      if (bytes[0] === 0xac) sample = samples.shift() ?? AIR;
      chip.write(bytes);
    };
    return { ...chip, write };
  });
  const driver = new Aht20Driver(PLACE, access);

  const [, humidity] = await finish(driver.measure());
  assert.equal(Math.round(humidity?.value ?? 0), 45);

  samples.push(...Array.from({ length: 9 }, () => ({ ...AIR, humidity: 0 })));
  await assert.rejects(finish(driver.measure()), /AHT20/);
});

/**
 * An ADS1115 that is converting input 0 continuously. As on the real chip, a running conversion
 * ends with its old settings, and a start has no effect until then.
 */
function busyAds1115(clock: ManualClock, counts: readonly number[]): EmulatedChip {
  let pointer = 0;
  let input = 0;
  let idleMs = Infinity;
  return {
    write: ([register = 0, high]) => {
      pointer = register;
      if (high === undefined) return;

      const nowMs = clock.monotonicMs();
      if (nowMs < idleMs) idleMs = Math.min(idleMs, nowMs + 1.2);
      else if (high & 0x80) [input, idleMs] = [(high >> 4) & 3, nowMs + 8];
    },
    read: () => {
      const status = clock.monotonicMs() >= idleMs ? 0x8000 : 0;
      const word = pointer === 0 ? (counts[input] ?? 0) : status;
      return Uint8Array.of(word >> 8, word);
    },
  };
}

test("an ADS1115 that is still converting another input doesn't give that input's value", async () => {
  const { access, finish } = connect((clock) => busyAds1115(clock, [8_000, 16_000]));
  const config = { channel: 1, gain: 4.096, kind: "voltage", scale: 1, windowMs: 250 } as const;

  const values = await finish(new Ads1115Driver({ ...PLACE, ...config }, access).measure());
  assert.deepEqual(values, [{ kind: "voltage", value: 2 }]);
});
