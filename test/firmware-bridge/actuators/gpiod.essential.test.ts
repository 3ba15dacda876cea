import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { openGpiodOutput } from "#firmware-bridge/buses/gpio/gpiod";
import { until } from "../../support/until.ts";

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
    const args = ["--input-type=module", "-e", program];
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
