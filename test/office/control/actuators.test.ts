import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { parse } from "yaml";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { createActuator } from "#firmware-bridge/actuators/catalogue";
import { openGpiodOutput } from "#firmware-bridge/buses/gpio/gpiod";
import type { LineLevel } from "#firmware-bridge/buses/gpio/port";
import { Fixture } from "../../firmware-bridge/sensors/bridge-hardware-fixture.ts";
import { actuatorConfig } from "../../support/devices.ts";
import { WITH_TSX } from "../../support/repository.ts";
import { until } from "../../support/until.ts";

async function actuatorsOf(yaml: string) {
  return (parse(yaml) as object[]).map(actuatorConfig);
}

test("an actuator's default safety limits depend on its kind", async () => {
  const [heater, cooler, lamp] = await actuatorsOf(`
  - { platform: relay, name: heater, kind: heating, pin: 17, room: "Küche", max_run_time: 30min }
  - { platform: simulated_switch, name: ac, kind: cooling }
  - { platform: simulated_switch, name: lamp, kind: light, safe: on }`);

  const minute = 60_000;
  assert.equal(heater?.maxRunTimeMs, 30 * minute);
  assert.equal(heater?.safe, "off");
  assert.deepEqual([cooler?.minRunTimeMs, cooler?.minOffTimeMs], [5 * minute, 5 * minute]);
  assert.deepEqual([lamp?.safe, lamp?.minRunTimeMs], ["on", 0]);
});

/**
 * Creates a relay on a fake GPIO line. `levels` records every level that the line gets. Set an
 * error message in `trouble` to make opening or setting the line fail.
 */
async function relay(yaml: string) {
  const [config] = await actuatorsOf(`  - { platform: relay, name: r, kind: heating, ${yaml} }`);
  assert.ok(config);
  const levels: LineLevel[] = [];
  const trouble = { open: "", set: "" };
  const { clock, timers } = new Fixture();

  const driver = await createActuator(config, {
    clock,
    timers,
    random: new SeededRandom(1),
    log: silentLog,
    openBroker: () => assert.fail("there is no broker"),
    openLine: async ({ safe }) => {
      if (trouble.open !== "") throw new Error(trouble.open);
      levels.push(safe);
      return {
        set: async (level) => {
          if (trouble.set !== "") throw new Error(trouble.set);
          levels.push(level);
        },
        close: async () => {
          levels.push(safe);
        },
      };
    },
  });
  assert.ok("switch" in driver);
  return { driver, levels, trouble };
}

test("a GPIO relay is set to its safe level when it is opened and when it is closed", async () => {
  const high = await relay("pin: 17");
  assert.deepEqual(high.levels, [], "nothing is touched before the first switch");
  await high.driver.switch("on", 0);
  await high.driver.switch("off", 0);
  await high.driver.switch("on", 0);
  await high.driver.close();
  assert.deepEqual(high.levels, [0, 1, 0, 1, 0]);

  const low = await relay("pin: 17, inverted: true");
  await low.driver.switch("on", 0);
  await low.driver.close();
  assert.deepEqual(low.levels, [1, 0, 1], "this relay is on while the line is low");

  const fan = await relay("pin: 17, safe: on");
  await fan.driver.switch("off", 0);
  await fan.driver.close();
  assert.deepEqual(fan.levels, [1, 0, 1]);
});

test("a GPIO relay reports the level that its line has confirmed", async () => {
  const { driver, levels, trouble } = await relay("pin: 17, inverted: true");
  assert.deepEqual(await driver.read?.(), { state: "off" });
  await driver.switch("on", 0);
  assert.deepEqual(await driver.read?.(), { state: "on" });
  assert.deepEqual(levels, [1, 1, 0]);

  trouble.set = "GPIO17 does not change its level";
  await assert.rejects(driver.switch("off", 0));
  await assert.rejects(async () => driver.read?.(), /does not change/);
});

test("a GPIO relay returns to its safe level after a failure, and retries on the next switch", async () => {
  const { driver, levels, trouble } = await relay("pin: 17");
  trouble.open = "GPIO17 is in use";
  await assert.rejects(driver.switch("on", 0), /in use/);

  trouble.open = "";
  await driver.switch("on", 0);
  trouble.set = "GPIO17 does not change its level";
  await assert.rejects(driver.switch("on", 0), /does not change/);
  assert.equal(levels.at(-1), 0);

  trouble.set = "";
  await driver.switch("on", 0);
  assert.equal(levels.at(-1), 1);

  await driver.close();
  assert.equal(levels.at(-1), 0);
});

/**
 * Creates fake libgpiod tools that accept the options of the given version. The file `line`
 * contains the level of GPIO17, or `float` when nothing holds the line. The file `holder` names the
 * process that holds it.
 */
async function fakeGpiod(version: "1.6.3" | "2.2.1") {
  const folder = await mkdtemp(join(tmpdir(), "watercooler-actuator-"));
  const line = join(folder, "line");
  const isOld = version.startsWith("1");
  const options = isOld ? "$1" : "$1 $2 $3";
  const once = isOld ? "--mode=exit" : "--toggle=0 --chip gpiochip4";
  const hold = isOld ? "--mode=signal" : "--chip\\ gpiochip4\\ 17=?";
  const tools = {
    gpiodetect: 'echo "gpiochip4 [pinctrl-rp1] (54 lines)"',
    gpioget: `echo "gpioget (libgpiod) v${version}"`,
    gpioinfo: `[ "$*" = "${isOld ? "gpiochip4" : "--chip gpiochip4"}" ] || exit 9
      echo "gpiochip4 - 54 lines:"; echo "	line  17: unnamed \\"$(cat ${folder}/holder)\\" output"`,
    gpioset: `for last; do :; done; level=\${last#17=}
      [ -e ${folder}/busy ] && { echo "gpioset: Device or resource busy" >&2; exit 1; }
      [ -s ${folder}/holder ] && { echo "gpioset: held twice" >&2; exit 1; }
      echo $level > ${line}; echo $level >> ${line}s
      case "${options}" in
        "${once}") exit 0;;
        ${hold}) ;;
        *) echo "gpioset: wrong options $*" >&2; exit 9;;
      esac
      trap ': > ${folder}/holder; echo float > ${line}; exit 0' TERM
      echo gpioset > ${folder}/holder; while :; do sleep 0.02; done`,
  };

  for (const [name, text] of Object.entries({ ...tools, line: "", holder: "" })) {
    await writeFile(join(folder, name), name in tools ? `#!/bin/sh\n${text}\n` : text);
    await chmod(join(folder, name), 0o755);
  }

  const read = (name: string) => readFileSync(join(folder, name), "utf8").trim();
  return {
    folder,
    path: `${folder}:${process.env.PATH}`,
    level: () => read("line"),
    levels: () => read("lines").split("\n").join(" "),
    remove: () => rm(folder, { recursive: true }),
  };
}

for (const version of ["1.6.3", "2.2.1"] as const) {
  test(`gpiod ${version} holds each level, and leaves the line at its safe level when closed`, async () => {
    const tools = await fakeGpiod(version);
    const path = process.env.PATH;
    process.env.PATH = tools.path;
    const open = () => openGpiodOutput({ pin: 17, safe: 0 }, "gpiod-without-sysfs");
    const line = await open();
    const busy = await open();

    try {
      await line.set(1);
      assert.equal(tools.level(), "1");
      await line.set(0);
      await line.set(1);
      assert.equal(tools.level(), "1");

      await line.close();
      assert.equal(tools.level(), "0");
      assert.equal(tools.levels(), "1 0 1 0");

      await writeFile(join(tools.folder, "busy"), "");
      await assert.rejects(busy.set(1), /GPIO17 is in use/);
    } finally {
      await Promise.all([line.close(), busy.close()]);
      process.env.PATH = path;
      await tools.remove();
    }
  });
}

for (const signal of ["SIGKILL", "SIGTERM"] as const) {
  test(`a gpiod relay returns to its safe level when ${signal} ends the node`, async () => {
    const tools = await fakeGpiod("1.6.3");
    const module = new URL("../../../firmware-bridge/src/buses/gpio/gpiod.ts", import.meta.url)
      .href;
    const program = `const { openGpiodOutput } = await import(${JSON.stringify(module)});
      await (await openGpiodOutput({ pin: 17, safe: 0 }, "")).set(1);
      setInterval(() => {}, 1000);`;
    const env = { ...process.env, PATH: tools.path };
    const args = [WITH_TSX, "--input-type=module", "-e", program];
    const node = spawn(process.execPath, args, { env, stdio: "ignore" });

    try {
      await until("a high level", () => tools.level() === "1");
      node.kill(signal);
      await until("a low level", () => tools.level() === "0");
    } finally {
      node.kill("SIGKILL");
      await tools.remove();
    }
  });
}
