import assert from "node:assert/strict";
import test from "node:test";
import { crc8, type I2cDriverClass, wordWithCrc } from "#firmware-bridge/buses/i2c/driver";
import { Aht20Driver } from "#firmware-bridge/sensors/drivers/aht20";
import { Sht4xDriver } from "#firmware-bridge/sensors/drivers/sht4x";
import { MemoryI2cBus } from "../../support/fakes/i2c.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

/** From a real chip: 31.67 °C and 23.19 %. */
const AHT20 = [0x1c, 0x3b, 0x5e, 0x86, 0x88, 0xb2, 0xd2];

/** Connects a driver to a fake chip that gives these answers in turn, and repeats the last. */
function wired(Driver: I2cDriverClass<object>, ...answers: (readonly number[])[]) {
  const fixture = new Fixture();
  const place = { i2cBus: 1, address: 0x38 };
  const access = { bus: new MemoryI2cBus(1), timers: fixture.timers, clock: fixture.clock };
  const commands: string[] = [];
  access.bus.plugIn(place.address, {
    write: (bytes) => void commands.push(Buffer.from(bytes).toString("hex")),
    read: () => Uint8Array.from((answers.length > 1 ? answers.shift() : answers[0]) ?? []),
  });

  const measure = async () => {
    const values = await fixture.finish(new Driver(place, access).measure());
    return values.map(({ value }) => value.toFixed(2)).join(" ");
  };
  return { commands, measure, identify: () => fixture.finish(Driver.identify(place, access)) };
}

test("an SHT4x gives the datasheet's values, and doesn't hide an impossible humidity", async () => {
  for (const [words, values] of [
    [[0x6666, 0x8000], "25.00 56.50"],
    [[0, 0], "-45.00 -6.00"],
    [[0xffff, 0xffff], "130.00 119.00"],
  ] as const) {
    const { measure, commands } = wired(Sht4xDriver, words.flatMap(wordWithCrc));
    assert.deepEqual([await measure(), commands], [values, ["fd"]]);
  }
});

test("the AHT20 driver loads the calibration only if needed, and waits for a busy chip", async () => {
  const ready = wired(Aht20Driver, AHT20);
  assert.deepEqual([await ready.measure(), ready.commands], ["31.67 23.19", ["ac3300"]]);

  const slow = wired(Aht20Driver, [0x10], [0x98], AHT20);
  assert.deepEqual([await slow.measure(), slow.commands], ["31.67 23.19", ["be0800", "ac3300"]]);

  const raw = [0x10, 1, 2, 3, 4, 5];
  await assert.rejects(wired(Aht20Driver, [...raw, crc8(raw)]).measure, /calibration/);
  await assert.rejects(wired(Aht20Driver, [0x98]).measure, /didn't finish/);
});

test("the AHT20 and SHT4x drivers refuse a response with any corrupted byte", async () => {
  for (const [Driver, answer] of [
    [Aht20Driver, AHT20],
    [Sht4xDriver, [0xbe, 0xef, 0x92, 0xbe, 0xef, 0x92]],
  ] as const) {
    assert.equal((await wired(Driver, answer).measure()).split(" ").length, 2);
    for (const wrong of answer.keys()) {
      const damaged = answer.map((byte, index) => (index === wrong ? byte ^ 1 : byte));
      await assert.rejects(wired(Driver, damaged).measure, /invalid checksum/);
    }
  }
});

test("an AHT20 is identified without sending commands to a relay board at its address", async () => {
  assert.equal((await wired(Aht20Driver, AHT20).identify())?.match, "certain");

  const relays = wired(Aht20Driver, Array(7).fill(0x1c));
  assert.deepEqual([await relays.identify(), relays.commands], [undefined, []]);
});
