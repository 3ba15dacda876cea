import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import * as fc from "fast-check";
import * as v from "valibot";
import { silentLog } from "#base/log";
import { EmulatedBoard } from "#firmware-bridge/emulated/board";
import { followBoardFile, writeBoardFile } from "#firmware-bridge/emulated/board-file";
import { boardSchema } from "#firmware-bridge/emulated/description";
import { Bme280Driver } from "#firmware-bridge/sensors/drivers/bme280";
import { Scd4xDriver } from "#firmware-bridge/sensors/drivers/scd4x";
import { scanSensors } from "#firmware-bridge/sensors/scan/scan";
import { until } from "../../support/until.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

// The driver loads this package on first use, and virtual time wouldn't wait for that.
await import("bme280-sensor");

const BOTH_CHIPS = v.parse(boardSchema, { chips: ["bme280", "scd4x"] });

function createBoard() {
  const fixture = new Fixture();
  const board = new EmulatedBoard(BOTH_CHIPS, fixture.clock);
  const access = { bus: board.hardware.i2c(1), timers: fixture.timers };
  const drivers = [
    new Bme280Driver({ i2cBus: 1, address: 0x76 }, access),
    new Scd4xDriver({ i2cBus: 1, address: 0x62, altitude: 100, temperatureOffset: 4 }, access),
  ];
  return { fixture, board, drivers };
}

test("the scan identifies both chips of an emulated board", async () => {
  const { fixture, board } = createBoard();

  const found = await fixture.finish(scanSensors(board.hardware, fixture.timers));

  assert.deepEqual(
    found.map(({ where, settings, use }) => [where, settings?.platform, use]),
    [
      ["i2c-1 0x62", "scd4x", "by itself"],
      ["i2c-1 0x76", "bme280", "by itself"],
    ],
  );
});

test("law: the real drivers measure the air around the emulated chips", async () => {
  const { fixture, board, drivers } = createBoard();
  const anyAir = fc.record({
    temperature: fc.integer({ min: -400, max: 850 }).map((tenths) => tenths / 10),
    humidity: fc.nat(100),
    pressure: fc.integer({ min: 300, max: 1_100 }),
    co2: fc.integer({ min: 400, max: 40_000 }),
  });

  const property = fc.property(anyAir, async (air) => {
    board.update({ ...BOTH_CHIPS, air: { ...BOTH_CHIPS.air, ...air } });
    fixture.timers.advance(5_000);
    const values = (await fixture.finish(Promise.all(drivers.map((one) => one.measure())))).flat();

    assert.equal(values.length, 6);
    for (const { kind, value } of values) {
      assert.ok(Math.abs(value - air[kind as keyof typeof air]) < 0.03, `${kind} is ${value}`);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

test("a disconnected chip stops responding, and its driver sets it up again later", async () => {
  const { fixture, board, drivers } = createBoard();

  for (const driver of drivers) {
    const before = await fixture.finish(driver.measure());

    board.update({ ...BOTH_CHIPS, chips: [] });
    // A driver takes a single failure for a bad transfer, and two for a loss of power.
    for (const _ of [1, 2])
      await assert.rejects(fixture.finish(driver.measure()), { reason: "no answer" });

    board.update(BOTH_CHIPS);
    assert.deepEqual(await fixture.finish(driver.measure()), before);
  }
});

test("an SCD4x driver that is stopped during a measurement leaves the chip alone", async (context) => {
  const { fixture, board } = createBoard();
  const access = { bus: board.hardware.i2c(1), timers: fixture.timers };
  const { sensor } = fixture.sensor(new Scd4xDriver({ i2cBus: 1, address: 0x62 }, access));
  await fixture.pass(1_000);
  await fixture.finish(sensor.stop());

  // Any further command would disturb the driver that replaces this one.
  const write = context.mock.method(access.bus, "write");
  await fixture.pass(6_000);

  assert.equal(write.mock.callCount(), 0);
});

test("a board follows its file, and a mistake in the file is named", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-board-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "board.json");
  const follow = () => followBoardFile(path, new Fixture().clock, silentLog);

  writeFileSync(path, '{ "air": { "temperature": "warm" } }');
  assert.match(JSON.stringify(follow()), /"ok":false.*air\.temperature/);

  writeBoardFile(path, {});
  const hardware = follow();
  assert.ok(hardware.ok);
  const levels: number[] = [];
  const events = {
    level: (level: number) => levels.push(level),
    closed: () => assert.fail("The line was closed."),
  };
  await hardware.value.openLine({ pin: 27, pull: "up" }, events);

  writeBoardFile(path, { pins: { 27: 0 } });
  await until("the pin has changed", () => levels.length > 1);
  assert.deepEqual(levels, [1, 0]);
});
