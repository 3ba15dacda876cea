// Opens GPIO lines through a stand-in for the `onoff` package. Like the kernel, it keeps a line's
// level in a file, and only reports the edges that were asked for.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import type { Gpio } from "onoff";
import { diagnose } from "#base/problems/diagnoses";
import { openOnoffLine, openOnoffOutput } from "#firmware-bridge/buses/gpio/onoff";
import type { LineLevel } from "#firmware-bridge/buses/gpio/port";
import { folder } from "../../support/cli-harness.ts";

type ValueCallback = Parameters<Gpio["watch"]>[0];

const CHIP = { base: 512, label: "pinctrl-bcm2711", ngpio: 58 };

function fakeSysfs(context: TestContext) {
  const root = folder(context);
  mkdirSync(join(root, "gpiochip512"));
  for (const [name, value] of Object.entries(CHIP)) {
    writeFileSync(join(root, "gpiochip512", name), `${value}\n`);
  }
  const opened = new Map<number, FakeGpio>();

  class FakeGpio {
    /** Every level that the line has put out, however briefly. */
    readonly written: LineLevel[] = [];
    isExported = true;
    notify: ValueCallback = () => {};
    private readonly file: string;
    private readonly edge;

    constructor(number: number, direction: string, edge = "none") {
      this.edge = edge;
      mkdirSync(join(root, `gpio${number}`));
      this.file = join(root, `gpio${number}`, "value");
      this.drive(1);
      this.setDirection(direction);
      opened.set(number, this);
    }

    /** Changes the level from outside, as a sensor does. */
    drive(level: LineLevel): void {
      writeFileSync(this.file, String(level));
      const edge = level === 1 ? "rising" : "falling";
      if (this.edge === "both" || this.edge === edge) this.notify(null, level);
    }

    setDirection(direction: string): void {
      if (direction !== "in") this.writeSync(direction === "high" ? 1 : 0);
    }

    writeSync(level: LineLevel): void {
      this.written.push(level);
      this.drive(level);
    }

    readSync(): number {
      return Number.parseInt(readFileSync(this.file, "utf8"), 10);
    }

    watch(callback: ValueCallback): void {
      this.notify = callback;
    }

    unexport(): void {
      this.isExported = false;
    }
  }

  return {
    sysfs: { root, load: async () => ({ Gpio: FakeGpio as unknown as typeof Gpio }) },
    gpioAt: (pin: number) => opened.get(CHIP.base + pin) ?? assert.fail(`GPIO${pin} isn't open`),
  };
}

async function openInput(context: TestContext, pin = 17) {
  const { sysfs, gpioAt } = fakeSysfs(context);
  const events: unknown[] = [];
  const record = (event: unknown) => events.push(event);
  const line = await openOnoffLine({ pin }, { level: record, closed: record }, sysfs);
  context.after(() => line.close());
  return { line, events, gpio: gpioAt(pin) };
}

test("an onoff input reports its first level and both edges, until it is closed", async (context) => {
  const { line, events, gpio } = await openInput(context);
  gpio.drive(0);
  gpio.drive(1);
  await line.close();
  gpio.drive(0);

  assert.deepEqual(events, [1, 0, 1]);
  assert.deepEqual([gpio.written, gpio.isExported], [[], false]);
});

test("an onoff input that fails is released, and reported as lost", async (context) => {
  const { events, gpio } = await openInput(context);
  gpio.notify(new Error("EBUSY"), 0);
  gpio.drive(0);

  assert.deepEqual(events, [1, diagnose("gpio-in-use", { pin: 17 })]);
  assert.equal(gpio.isExported, false);
});

test("onoff doesn't open a pin beyond the end of the chip", async (context) => {
  await assert.rejects(openInput(context, 58), /GPIO58/);
  await assert.rejects(openOnoffOutput({ pin: 58, safe: 0 }, fakeSysfs(context).sysfs), /GPIO58/);
});

// A process never releases an output, so each of these tests needs its own pin.
for (const [pin, safe, active] of [
  [20, 0, 1],
  [21, 1, 0],
] as const) {
  test(`an onoff output starts and ends at its safe level ${safe}`, async (context) => {
    const { sysfs, gpioAt } = fakeSysfs(context);
    const line = await openOnoffOutput({ pin, safe }, sysfs);
    context.after(() => line.close());
    const gpio = gpioAt(pin);
    assert.deepEqual(new Set(gpio.written), new Set([safe]));

    await line.set(active);
    assert.equal(gpio.readSync(), active);

    await line.close();
    assert.deepEqual([gpio.readSync(), gpio.isExported], [safe, true]);

    const inverted = await openOnoffOutput({ pin, safe: active }, sysfs);
    context.after(() => inverted.close());
    assert.equal(gpio.readSync(), active);
    await inverted.close();
  });
}

test("an onoff output reports a level that doesn't change", async (context) => {
  const { sysfs, gpioAt } = fakeSysfs(context);
  const line = await openOnoffOutput({ pin: 22, safe: 0 }, sysfs);
  context.after(() => line.close());
  context.mock.method(gpioAt(22), "writeSync", () => {});

  await assert.rejects(line.set(1), /GPIO22/);
});
