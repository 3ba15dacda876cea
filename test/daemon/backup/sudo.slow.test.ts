import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { silentLog } from "#base/log";
import type { Config } from "#config/config";
import { backUp } from "#daemon/backup/back-up";
import { joinOffice } from "#daemon/join";
import type { EnterPorts } from "#trust/joining/enter-office";
import { assertFailed, run } from "../../support/cli-harness.ts";
import {
  backUpStopped,
  contents,
  order,
  restoreInto,
  stoppedNode,
  tempFolder,
} from "./backup-files.ts";

const skip = process.getuid?.() === 0 ? false : "needs root, as with sudo";
const NOBODY = 65_534;

/**
 * Creates a data folder that belongs to the service's user. Its backup is in `roots`, a folder that
 * only root can use.
 */
async function prepareFolders(context: TestContext) {
  const folder = tempFolder(context);
  chmodSync(folder, 0o755);
  const dataDir = join(folder, "data");
  const roots = join(folder, "root");
  stoppedNode(dataDir, "a");
  execFileSync("chown", ["-R", `${NOBODY}:${NOBODY}`, dataDir]);

  mkdirSync(roots, { mode: 0o770 });
  writeFileSync(join(roots, "shadow"), "secret");
  const backup = join(roots, "pi.backup");
  await backUpStopped(dataDir, backup);
  return { dataDir, roots, backup };
}

test("root's own backup belongs to root, and restored files to the service", {
  skip,
}, async (t) => {
  const { dataDir, backup } = await prepareFolders(t);
  assert.equal(statSync(backup).uid, 0);
  assert.ok((await restoreInto(backup, dataDir, "move aside")).ok);
  assert.equal(execFileSync("find", [dataDir, "!", "-uid", `${NOBODY}`]).toString(), "");
  assert.deepEqual([process.geteuid?.(), process.getegid?.()], [0, 0]);
});

test("a backup belongs to the user who ran sudo, and no one else can read it", {
  skip,
}, async (t) => {
  const { dataDir, roots } = await prepareFolders(t);
  const backUpTo = (file: string) =>
    run(["backup", file, "--data", dataDir], { SUDO_UID: "1234", SUDO_GID: "2345" }, roots);

  assert.equal((await backUpTo("own.backup")).code, 0);
  const { uid, gid, mode } = statSync(join(roots, "own.backup"));
  assert.deepEqual([uid, gid, mode & 0o777], [1234, 2345, 0o600]);

  assertFailed(await backUpTo("stick/own.backup"), 1, /Can't find the folder \S+stick\./);
});

test("a symlink in the data folder can't smuggle root's files into a backup", {
  skip,
}, async (t) => {
  const { dataDir, roots } = await prepareFolders(t);
  symlinkSync(join(roots, "shadow"), join(dataDir, "membership.json"));
  const path = join(roots, "second.backup");
  assert.equal((await backUp(order(dataDir, path))).ok, false);
  assert.ok(!existsSync(path) && !existsSync(`${path}.part`));
});

test("a symlink in the data folder can't trick root into moving root's own files", {
  skip,
}, async (t) => {
  const { dataDir, roots, backup } = await prepareFolders(t);
  chmodSync(roots, 0o775);
  symlinkSync(roots, join(dataDir, "restore.placing"));
  const before = contents(roots);

  const intent = { code: undefined, address: undefined, ifMember: "leave" } as const;
  const joined = await joinOffice({ dataDir } as Config, intent, { log: silentLog } as EnterPorts);
  assert.equal(joined.ok, false);
  assert.equal((await restoreInto(backup, dataDir, "move aside")).ok, false);
  assert.deepEqual(contents(roots), before);
});
