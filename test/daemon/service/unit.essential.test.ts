import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { folder } from "../../support/cli-harness.ts";
import { inRepository } from "../../support/repository.ts";

const FOLDER = inRepository("systemd/");
const UNIT = "watercooler.service";
/** The highest acceptable score from `systemd-analyze security`, on its scale from 0 to 10. */
const EXPOSURE_MAX = 2.0;
/** This drop-in needs a newer systemd than 252 (Debian 12), the oldest version that we support. */
const NEWER_DROP_IN = "backoff.conf.example";

const hasSystemd = spawnSync("systemd-analyze", ["--version"]).status === 0;
const skip = hasSystemd ? false : "systemd-analyze is missing: apt-get install systemd";

/**
 * Copies the unit and an optional drop-in to a temporary folder, laid out as in /etc, and returns
 * the unit's path. The program is replaced with /bin/sh, because it has to exist.
 */
function copyUnit(context: TestContext, dropIn?: string): string {
  const place = folder(context);
  const text = readFileSync(join(FOLDER, UNIT), "utf8").replaceAll(
    "/usr/bin/watercooler",
    "/bin/sh",
  );
  const path = join(place, UNIT);
  writeFileSync(path, text);

  if (dropIn !== undefined) {
    mkdirSync(`${path}.d`);
    const name = dropIn.replace(/\.example$/, "");
    copyFileSync(join(FOLDER, `${UNIT}.d`, dropIn), join(`${path}.d`, name));
  }
  return path;
}

function analyze(...args: readonly string[]): {
  readonly code: number | null;
  readonly output: string;
} {
  const done = spawnSync("systemd-analyze", [...args, "--no-pager"], { encoding: "utf8" });
  return { code: done.status, output: done.stdout + done.stderr };
}

test("systemd accepts every line of the unit, alone and with each drop-in", { skip }, (context) => {
  const dropIns = readdirSync(join(FOLDER, `${UNIT}.d`)).filter((name) => name !== NEWER_DROP_IN);
  assert.ok(dropIns.length >= 1);
  for (const dropIn of [undefined, ...dropIns]) {
    const { code, output } = analyze("verify", "--man=no", copyUnit(context, dropIn));
    assert.deepEqual([code, output], [0, ""], dropIn);
  }
});

test("the sandbox has a low exposure level, alone and with each drop-in", { skip }, (context) => {
  for (const dropIn of [undefined, "no-internet.conf.example"]) {
    const { output } = analyze("security", "--offline=true", copyUnit(context, dropIn));
    const exposure = Number(/exposure level for \S+: ([\d.]+)/.exec(output)?.[1]);
    assert.ok(exposure <= EXPOSURE_MAX, `${dropIn}: ${exposure}`);
    if (dropIn === undefined) console.log(`# exposure ${exposure}`);
  }
});

test("systemd does not restart a node with an invalid configuration", () => {
  const unit = readFileSync(join(FOLDER, UNIT), "utf8");
  assert.match(unit, /^RestartPreventExitStatus=.*\b78\b/m);
  assert.match(unit, /^Restart=always$/m);
});
