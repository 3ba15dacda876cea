// The updater's behaviour needs apt and systemd: see test/system/updates.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import test from "node:test";

const UPDATER = "deploy/deb/root/usr/lib/watercooler/updater";
const skip = spawnSync("shellcheck", ["--version"]).error !== undefined && "needs shellcheck";

test("shellcheck finds no problems in the updater", { skip }, () => {
  const { status, stdout } = spawnSync("shellcheck", [UPDATER], { encoding: "utf8" });
  assert.deepEqual([status, stdout], [0, ""]);
});
