// Checks how the tools of libgpiod are called, and how their output is read. The stand-ins only
// need the shell that npm itself uses. The slow tests have stand-ins that keep running.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { diagnose } from "#base/problems/diagnoses";
import { openGpiodLine, openGpiodOutput } from "#firmware-bridge/buses/gpio/gpiod";
import { folder } from "../../support/cli-harness.ts";
import { until } from "../../support/until.ts";

const VERSIONS = [
  {
    version: "1.6.3",
    falling: 0,
    input: [
      "--bias=pull-up gpiochip4 17",
      "--line-buffered --bias=pull-up --format %e gpiochip4 17",
    ],
    output: ["--mode=signal gpiochip4 17=1", "--mode=exit gpiochip4 17=0"],
  },
  {
    version: "2.2.1",
    falling: 2,
    input: [
      "--numeric --bias=pull-up --chip gpiochip4 17",
      "--edges both --bias=pull-up --format %e --chip gpiochip4 17",
    ],
    output: ["--chip gpiochip4 17=1", "--toggle=0 --chip gpiochip4 17=0"],
  },
];

/** Puts the stand-ins on the path. Returns a function that lists the arguments of their calls. */
function installTools(context: TestContext, version: string, falling: number) {
  const tools = folder(context);
  const calls = join(tools, "calls");
  const record = `echo "$*" >> "${calls}"`;
  const scripts = {
    gpiodetect: 'echo "gpiochip0 [other] (32 lines)"; echo "gpiochip4 [pinctrl-rp1] (54 lines)"',
    gpioget: `if [ "$1" = --version ]; then echo v${version}; else ${record}; echo 1; fi`,
    gpiomon: `${record}; echo ${falling}; echo 1; echo "gone away" >&2`,
    gpioset: record,
    gpioinfo: `if [ -s "${calls}" ]; then echo "line 17: unnamed gpioset output"; fi`,
  };
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(tools, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  const path = process.env.PATH;
  process.env.PATH = tools;
  context.after(() => {
    process.env.PATH = path;
  });
  return () => readFileSync(calls, "utf8").trim().split("\n");
}

for (const { version, falling, input, output } of VERSIONS) {
  test(`an input of gpiod ${version} has its pull resistor, and reports both edges`, async (context) => {
    const calls = installTools(context, version, falling);
    const events: unknown[] = [];
    const record = (event: unknown) => events.push(event);
    const request = { pin: 17, pull: "up" } as const;
    await openGpiodLine(request, { level: record, closed: record }, "gpiod-for-pull");
    await until("the end of the watch", () => events.length === 4);

    assert.deepEqual(events, [1, 0, 1, diagnose("gpio-failed", { pin: 17, reason: "gone away" })]);
    assert.deepEqual(calls(), input);
  });

  test(`an output of gpiod ${version} is held, and ends at its safe level`, async (context) => {
    const calls = installTools(context, version, falling);
    const line = await openGpiodOutput({ pin: 17, safe: 0 }, "gpiod-without-sysfs");
    await line.set(1).finally(() => line.close());

    assert.deepEqual(calls(), output);
  });
}
