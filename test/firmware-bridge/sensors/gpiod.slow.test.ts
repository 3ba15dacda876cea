import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { chmod, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import test from "node:test";
import { diagnose } from "#base/problems/diagnoses";
import { openGpiodLine } from "#firmware-bridge/buses/gpio/gpiod";
import { until } from "../../support/until.ts";
import { folderOf } from "./folder-of.ts";

const GPIOD_REASON = "gpiod-without-sysfs";

/** Creates fake gpiod tools that behave like this version. The file `line` holds the level. */
async function fakeTools(version: "1.6.3" | "2.2.1", line: string): Promise<string> {
  const isOld = version.startsWith("1");
  const check = isOld
    ? 'for last; do :; done; [ "$last" = 17 ] || exit 9; case "$*" in *--chip*) exit 9;; esac'
    : 'case "$*" in *"--chip gpiochip4 17"*) ;; *) exit 9;; esac';
  const shell = (body: string) => `#!/bin/sh\n${body}\n`;
  const falling = isOld ? "0" : "2";
  return folderOf({
    gpiodetect: shell(
      'echo "gpiochip0 [gpio-brcmstb@107d508500] (32 lines)"; echo "gpiochip4 [pinctrl-rp1] (54 lines)"',
    ),
    gpioget: shell(
      `[ "$1" = --version ] && { echo "gpioget (libgpiod) v${version}"; exit 0; }; ${check}; echo "$*" > ${line}.get; cat ${line}`,
    ),
    gpiomon: shell(
      `${check}; was=$(cat ${line}); echo $$ > ${line}.watched; while :; do is=$(cat ${line} 2>/dev/null) || { echo "gone away" >&2; exit 1; }
       [ "$is" = "$was" ] || { was=$is; [ "$is" = 1 ] && echo 1 || echo ${falling}; }; sleep 0.02; done`,
    ),
  });
}

for (const version of ["1.6.3", "2.2.1"] as const) {
  test(`gpiod ${version} reports a line's level, its changes and its loss`, async () => {
    const folder = await folderOf({ line: "0\n" });
    const line = join(folder, "line");
    const tools = await fakeTools(version, line);
    for (const tool of ["gpiodetect", "gpioget", "gpiomon"]) await chmod(join(tools, tool), 0o755);
    const path = process.env.PATH;
    process.env.PATH = `${tools}:${path}`;
    const levels: number[] = [];
    const ends: string[] = [];
    const drive = async (level: 0 | 1) => {
      await writeFile(`${line}.next`, `${level}\n`);
      await rename(`${line}.next`, line);
    };

    try {
      const events = {
        level: (level: number) => levels.push(level),
        closed: (reason: string) => ends.push(reason),
      };
      const first = await openGpiodLine({ pin: 17, pull: "up" }, events, GPIOD_REASON);
      assert.match(readFileSync(`${line}.get`, "utf8"), /--bias=pull-up /);
      await until("the line to be watched", () => existsSync(`${line}.watched`));

      await drive(1);
      await until("the second level", () => levels.length === 2);
      await drive(0);
      await until("the third level", () => levels.length === 3);
      assert.deepEqual(levels, [0, 1, 0]);

      await first.close();
      assert.deepEqual(ends, [], "closing does not report a lost line");

      await rm(`${line}.watched`);
      await openGpiodLine({ pin: 17 }, events, GPIOD_REASON);
      await until("the line to be watched", () => existsSync(`${line}.watched`));
      await rm(line);
      await until("the end of the watch", () => ends.length === 1);
      assert.deepEqual(ends[0], diagnose("gpio-failed", { pin: 17, reason: "gone away" }));
      await assert.rejects(
        openGpiodLine({ pin: 17, chip: "pinctrl-x" }, events, GPIOD_REASON),
        /pinctrl-x/,
      );
    } finally {
      process.env.PATH = path;
      for (const root of [folder, tools]) await rm(root, { recursive: true });
    }
  });
}

test("no gpiomon process is left after the node is killed", async () => {
  const folder = await folderOf({ line: "0\n" });
  const line = join(folder, "line");
  const tools = await fakeTools("1.6.3", line);
  for (const tool of ["gpiodetect", "gpioget", "gpiomon"]) await chmod(join(tools, tool), 0o755);

  const module = new URL("../../../firmware-bridge/src/buses/gpio/gpiod.ts", import.meta.url).href;
  const program = `const { openGpiodLine } = await import(${JSON.stringify(module)});
    await openGpiodLine({ pin: 17 }, { level: () => {}, closed: () => {} }, "");
    setInterval(() => {}, 1000);`;
  const env = { ...process.env, PATH: `${tools}:${process.env.PATH}` };
  const args = ["--input-type=module", "-e", program];
  const node = spawn(process.execPath, args, { env, stdio: "ignore" });
  const pidFile = `${line}.watched`;
  const pid = () => (existsSync(pidFile) ? Number(readFileSync(pidFile, "utf8")) : 0);

  try {
    await until("the watcher to start", () => pid() > 0);
    assert.ok(existsSync(`/proc/${pid()}`));
    node.kill("SIGKILL");
    await until("the watcher to end", () => !existsSync(`/proc/${pid()}`));
  } finally {
    node.kill("SIGKILL");
    for (const root of [folder, tools]) await rm(root, { recursive: true });
  }
});
