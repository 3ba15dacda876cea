import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import test from "node:test";
import * as fc from "fast-check";
import { silentLog } from "#base/log";
import { englishOf } from "#base/problems/diagnosis";
import { deviceFault } from "#base/problems/fault-error";
import { SeededRandom } from "#base/random";
import type { PassageDirection, Passage as Passed } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import { openGpiodLine } from "#firmware-bridge/buses/gpio/gpiod";
import { releaseInSysfs, sysfsNumber } from "#firmware-bridge/buses/gpio/onoff";
import { lineError } from "#firmware-bridge/buses/gpio/port";
import {
  type Beam,
  DoorCounterDriver,
  Doorway,
} from "#firmware-bridge/sensors/drivers/door-counter";
import { GpioDriver } from "#firmware-bridge/sensors/drivers/gpio";
import { MemoryHeader } from "../../support/fakes/gpio.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";
import { folderOf } from "./folder-of.ts";

const chip = (name: string, base: number, label: string, count: number) => ({
  [`${name}/base`]: `${base}\n`,
  [`${name}/label`]: `${label}\n`,
  [`${name}/ngpio`]: `${count}\n`,
});

test("a BCM number is added to the base of the header's chip", async () => {
  const pi5 = await folderOf({
    ...chip("gpiochip512", 512, "gpio-brcmstb@107d508500", 32),
    ...chip("gpiochip571", 571, "pinctrl-rp1", 54),
  });
  const pi4 = await folderOf({
    ...chip("gpiochip512", 512, "pinctrl-bcm2711", 58),
    ...chip("gpiochip570", 570, "raspberrypi-exp-gpio", 8),
  });
  const old = await folderOf(chip("gpiochip0", 0, "pinctrl-bcm2835", 54));
  const none = await folderOf(chip("gpiochip0", 0, "INT33FC:00", 98));

  try {
    assert.equal(await sysfsNumber({ pin: 17 }, pi5), 588);
    assert.equal(await sysfsNumber({ pin: 17 }, pi4), 529);
    assert.equal(await sysfsNumber({ pin: 17 }, old), 17);
    assert.equal(await sysfsNumber({ pin: 3, chip: "INT33FC:00" }, none), 3);
    await assert.rejects(sysfsNumber({ pin: 17 }, none), (error: Error) => {
      for (const word of ["GPIO17", "pinctrl-bcm2711", "pinctrl-rp1", "INT33FC:00", none]) {
        assert.ok(error.message.includes(word), `${word} in ${error.message}`);
      }
      return true;
    });
    await assert.rejects(sysfsNumber({ pin: 60 }, old), /EINVAL/);
  } finally {
    for (const root of [pi5, pi4, old, none]) await rm(root, { recursive: true });
  }
});

test("a line that a killed process left open in sysfs is released for libgpiod", async () => {
  const left = { "gpio529/value": "0\n", unexport: "" };
  const root = await folderOf({ ...chip("gpiochip512", 512, "pinctrl-bcm2711", 58), ...left });
  try {
    await releaseInSysfs({ pin: 18 }, root);
    assert.equal(readFileSync(join(root, "unexport"), "utf8"), "", "another line is free");
    await releaseInSysfs({ pin: 17 }, root);
    assert.equal(readFileSync(join(root, "unexport"), "utf8"), "529");
    await releaseInSysfs({ pin: 17 }, join(root, "missing"));
  } finally {
    await rm(root, { recursive: true });
  }
});

test("each GPIO error explains how to fix it", () => {
  const device = "/dev/none";
  const messageFor = (pin: number, detail: string) => lineError({ pin }, detail, device);
  assert.match(
    englishOf(messageFor(17, "EACCES: permission denied")),
    /Add its user to the gpio group/,
  );
  assert.match(
    englishOf(messageFor(17, "Operation not permitted")),
    /service isn't allowed to use \/dev\/none/,
  );
  assert.match(englishOf(messageFor(17, "Device or resource busy")), /in use/);
  assert.match(englishOf(messageFor(99, "EINVAL")), /Set "Pin" to a valid GPIO \(BCM\) number/);
});

function depsOf({ clock, timers }: Fixture, { open: openLine }: MemoryHeader) {
  return { clock, timers, random: new SeededRandom(1), log: silentLog, hardware: { openLine } };
}

function startMotionSensor(header: MemoryHeader, wiring: "high means yes" | "low means yes") {
  const fixture = new Fixture();
  const config = {
    name: "door",
    kind: "motion",
    pin: 17,
    inverted: wiring === "low means yes",
    debounceMs: 50,
    updateIntervalMs: 10_000,
  } as const;
  const sensor = new GpioDriver(config, depsOf(fixture, header));
  const readings: Reading[] = [];
  sensor.start((reading) => readings.push(reading));
  const values = () => readings.map(({ value }) => value);
  return { fixture, sensor, readings, values };
}

test("a GPIO sensor reports changes at once, ignores bounces, and repeats a steady value", async () => {
  const header = new MemoryHeader();
  const { fixture, sensor, values } = startMotionSensor(header, "high means yes");
  await fixture.until(() => header.isOpen(17));
  assert.deepEqual(values(), [0]);

  await fixture.pass(100);
  header.drive(17, 1);
  assert.deepEqual(values(), [0, 1], "at once");

  for (const level of [0, 1, 0, 1] as const) header.drive(17, level);
  await fixture.pass(200);
  assert.deepEqual(values(), [0, 1]);

  for (const level of [0, 1, 0] as const) header.drive(17, level);
  await fixture.pass(200);
  assert.deepEqual(values(), [0, 1, 0]);

  await fixture.pass(30_000);
  assert.equal(values().length, 6, "repeated at every interval");

  await fixture.finish(sensor.stop());
  assert.equal(header.isOpen(17), false);
  assert.equal(fixture.timers.count, 0);
});

test("a value that changes back while debouncing is reported once it is steady", async () => {
  const header = new MemoryHeader();
  const { fixture, sensor, values } = startMotionSensor(header, "low means yes");
  await fixture.until(() => header.isOpen(17));
  assert.deepEqual(values(), [1]);

  await fixture.pass(100);
  header.drive(17, 1);
  header.drive(17, 0);
  assert.deepEqual(values(), [1, 0]);
  await fixture.pass(100);
  assert.deepEqual(values(), [1, 0, 1]);
  await fixture.finish(sensor.stop());
});

test("a burst of 1,000 changes per second is reported only at its start and its end", async () => {
  const header = new MemoryHeader();
  const { fixture, sensor, values } = startMotionSensor(header, "high means yes");
  await fixture.until(() => header.isOpen(17));
  await fixture.pass(100);

  for (let edge = 0; edge < 4_000; edge++) {
    header.drive(17, edge % 2 === 0 ? 1 : 0);
    fixture.timers.advance(1);
  }
  assert.deepEqual(values(), [0, 1]);
  await fixture.pass(100);
  assert.deepEqual(values(), [0, 1, 0]);
  await fixture.finish(sensor.stop());
});

test("a missed change is noticed when the line is read again", async () => {
  const header = new MemoryHeader();
  const { fixture, sensor, values } = startMotionSensor(header, "high means yes");
  await fixture.until(() => header.isOpen(17));

  header.driveUnseen(17, 1);
  await fixture.pass(13_000);
  assert.equal(values().at(-1), 1);
  assert.deepEqual(sensor.health(), { state: "ok" });

  await fixture.finish(sensor.stop());
  assert.equal(header.isOpen(17), false);
  assert.equal(fixture.timers.count, 0);
});

test("a sensor whose line is lost reports the reason, and later recovers", async () => {
  const header = new MemoryHeader();
  const { fixture, sensor, values } = startMotionSensor(header, "high means yes");
  await fixture.until(() => header.isOpen(17));

  header.unplug("GPIO17: gpiomon has ended");
  assert.deepEqual(sensor.health(), { state: "ok" }, "the last value is fresh");
  const reported = values().length;
  await fixture.pass(6_000);
  assert.deepEqual(sensor.health(), {
    state: "failing",
    fault: deviceFault("GPIO17: gpiomon has ended"),
  });

  await fixture.pass(120_000);
  assert.equal(values().length, reported, "no values from a lost line");
  assert.ok(header.attempts <= 10, `${header.attempts} tries in 2 min`);

  header.plugIn();
  header.drive(17, 1);
  await fixture.pass(70_000);
  assert.deepEqual(sensor.health(), { state: "ok" });
  assert.equal(values().at(-1), 1);
  await fixture.finish(sensor.stop());
});

/**
 * Feeds changes of the two beams to a doorway, 50 ms apart, and returns the detected passages. In
 * `steps`, "o" is the outside beam and "i" the inside beam, "+" breaks it and "-" clears it.
 */
function walk(steps: string, doorway = new Doorway()): (PassageDirection | undefined)[] {
  let nowMs = 0;
  return steps.split(" ").flatMap((step) => {
    nowMs += 50;
    const beam: Beam = step.startsWith("o") ? "outside" : "inside";
    const passage = doorway.see(beam, step.endsWith("+") ? "broken" : "whole", nowMs);
    return passage === undefined ? [] : [passage];
  });
}

test("a doorway finds the direction, and ignores people who turn back", () => {
  assert.deepEqual(walk("o+ i+ o- i-"), ["in"]);
  assert.deepEqual(walk("i+ o+ i- o-"), ["out"]);
  assert.deepEqual(walk("o+ i+ i- o-"), []);
  assert.deepEqual(walk("o+ o- o+ o-"), []);
  assert.deepEqual(walk("o+ o- i+ i-"), ["in"], "thinner than the beams are apart");
  assert.deepEqual(walk("i+ i- o+ o-"), ["out"]);
  assert.deepEqual(walk("o+ i+ o- o+ o- i-"), ["in"], "a swinging arm");
  assert.deepEqual(walk("o- i- o+ i+ o- i-"), ["in"], "levels at the start are not a passage");
});

test("each person is counted once, for any sequence of people going in and out", async () => {
  const ways = { in: "o+ i+ o- i-", out: "i+ o+ i- o-", back: "o+ i+ i- o-" } as const;
  const anyWay = fc.constantFrom(...(["in", "out", "back"] as const));
  await fc.assert(
    fc.property(fc.array(anyWay), (people) => {
      const doorway = new Doorway();
      const reported = people.flatMap((person) => walk(ways[person], doorway));
      assert.deepEqual(
        reported,
        people.filter((person) => person !== "back"),
      );
    }),
  );
});

test("a door counter counts the people in a room, and never goes below 0", async () => {
  const header = new MemoryHeader();
  for (const pin of [17, 27]) header.drive(pin, 1);
  const fixture = new Fixture();
  const place = { name: "people", updateIntervalMs: 10_000 };
  const config = { ...place, pinOutside: 17, pinInside: 27, inverted: false };
  const sensor = new DoorCounterDriver(config, depsOf(fixture, header));
  const readings: Reading[] = [];
  const passages: Passed[] = [];
  sensor.onPassage((passage) => passages.push(passage));
  sensor.start((reading) => readings.push(reading));
  await fixture.until(() => header.isOpen(17) && header.isOpen(27));

  const pass = async (order: readonly number[]) => {
    for (const level of [0, 1] as const) {
      for (const pin of order) {
        header.drive(pin, level);
        await fixture.pass(100);
      }
    }
  };

  await pass([27, 17]);
  await pass([17, 27]);
  await pass([17, 27]);
  await pass([27, 17]);

  const { value, kind } = readings.at(-1) ?? {};
  assert.deepEqual({ value, kind }, { value: 1, kind: "count" });
  assert.equal(Math.max(...readings.map((reading) => reading.value)), 2);

  const reported = passages.map(({ sensor: name, ins, outs }) => [name, ins, outs]);
  assert.deepEqual(reported[0], ["people", 0, 0], "the first report has no people");
  const ways = reported.slice(1).map(([, ins, outs]) => [ins, outs]);
  assert.deepEqual(ways, [
    [0, 1],
    [1, 0],
    [1, 0],
    [0, 1],
  ]);

  await fixture.finish(sensor.stop());
  assert.equal(fixture.timers.count, 0);
});

const GPIOD_REASON = "gpiod-without-sysfs";

test("the error for missing gpiod tools explains how to install them", async () => {
  const path = process.env.PATH;
  process.env.PATH = "/nonexistent";
  try {
    const events = { level: () => {}, closed: () => {} };
    await assert.rejects(
      openGpiodLine({ pin: 17 }, events, GPIOD_REASON),
      /sudo apt-get install gpiod" on the Pi\.$/,
    );
  } finally {
    process.env.PATH = path;
  }
});
