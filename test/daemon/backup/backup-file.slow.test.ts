import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fs, {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import test from "node:test";
import { gzipSync } from "node:zlib";
import { Header, type HeaderData } from "tar";
import { backUp } from "#daemon/backup/back-up";
import { finishRestore } from "#daemon/backup/finish-restore";
import {
  backUpStopped,
  contents,
  markIn,
  openSqlite,
  order,
  readBackup,
  restoreInto,
  stoppedNode,
  tempFolder,
} from "./backup-files.ts";

test("a backup is a tar file that only its owner can read, with checksums for sha256sum", async (t) => {
  const folder = tempFolder(t);
  stoppedNode(join(folder, "data"), "a");
  writeFileSync(join(folder, "data", "setup-code"), "secret");
  const path = join(folder, "pi.backup");
  await backUpStopped(join(folder, "data"), path);
  assert.equal(statSync(path).mode & 0o777, 0o600);

  const listed = execFileSync("tar", ["-tvf", path], { encoding: "utf8" });
  const names = [...listed.matchAll(/(\S+)$/gm)].map(([name]) => name);
  const expected = ["watercooler-backup.json", "identity.pem", "state.db", "SHA256SUMS"];
  assert.deepEqual(names, expected);
  assert.doesNotMatch(listed, /^-[rwx-]{3}[^-]/m);

  const out = join(folder, "out");
  mkdirSync(out);
  execFileSync("tar", ["-xf", path, "-C", out]);
  execFileSync("sha256sum", ["--check", "--strict", "SHA256SUMS"], { cwd: out, stdio: "pipe" });
});

test("a backup never overwrites a pipe, a symlink or a folder, even with --force", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const pipe = join(folder, "pipe");
  const link = join(folder, "link");
  stoppedNode(data, "old");
  execFileSync("mkfifo", [pipe]);
  execFileSync("ln", ["-s", join(data, "identity.pem"), link]);

  for (const path of [pipe, link, data]) {
    const made = await backUp({ ...order(data, path), overwrite: "replace" });
    assert.match(made.ok ? "" : made.error, /is not a regular file/);
  }
});

test("replacing a backup or a node's data needs --force, which moves the old data aside", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const path = join(folder, "pi.backup");
  stoppedNode(data, "old");
  await backUpStopped(data, path);

  const again = await backUp({ ...order(data, path), overwrite: "refuse" });
  assert.match(again.ok ? "" : again.error, /already exists\. Choose another .* --force/);

  const target = join(folder, "new", "data");
  assert.ok((await restoreInto(path, target)).ok);
  assert.equal(markIn(target), "old");

  const before = contents(target);
  const refused = await restoreInto(path, target);
  assert.match(refused.ok ? "" : refused.error, /already contains a Pi's data.*--force/);
  assert.deepEqual(contents(target), before);

  stoppedNode(target, "newer");
  const moved = await restoreInto(path, target, "move aside");
  assert.ok(moved.ok);
  assert.equal(markIn(target), "old");
  assert.equal(markIn(moved.value.before ?? ""), "newer");

  const running = openSqlite(target);
  const live = await restoreInto(path, target, "move aside");
  running.close();
  assert.match(live.ok ? "" : live.error, /is running with the data folder .* Stop it/);
});

test("the backup of a killed node contains the data in its write-ahead log", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const killed = join(folder, "killed");
  stoppedNode(data, "before");

  const store = openSqlite(data);
  // Commit twice, because the first commit after opening the store empties the write-ahead log.
  for (const mark of ["in the file", "in the log"]) store.commit({ meta: { mark } }, "durable");
  cpSync(data, killed, { recursive: true });
  store.close();
  assert.ok(statSync(join(killed, "state.db-wal")).size > 0);

  await backUpStopped(killed, join(folder, "pi.backup"));
  assert.ok((await restoreInto(join(folder, "pi.backup"), join(folder, "new"))).ok);
  assert.equal(markIn(join(folder, "new")), "in the log");
});

test("a damaged, incomplete or invalid backup is refused before anything changes", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const path = join(folder, "pi.backup");
  stoppedNode(data, "a");
  await backUpStopped(data, path);
  const whole = readFileSync(path);
  const target = join(folder, "target");
  assert.ok((await restoreInto(path, target)).ok);
  const good = contents(target);

  const bad = join(folder, "bad.backup");
  let refused = 0;
  const lengths = [0, 1, 511, 512, 1_024, 2_000, whole.length - 1_024, whole.length - 1];
  for (const length of lengths) {
    writeFileSync(bad, whole.subarray(0, length));
    const torn = await restoreInto(bad, target, "move aside");
    assert.match(torn.ok ? "" : torn.error, /because .* Nothing was changed/, `${length}`);
  }

  // A backup with a flipped bit is refused, unless the bit is in the padding of a block.
  for (let offset = 0; offset < whole.length; offset += 97) {
    const bytes = Buffer.from(whole);
    bytes[offset] = (bytes[offset] ?? 0) ^ (1 << (offset % 8));
    writeFileSync(bad, bytes);
    const opened = readBackup(bad);
    if (opened.ok) {
      assert.equal(whole[offset], 0, `byte ${offset} is not checked`);
    } else refused += 1;
  }
  assert.ok(refused > whole.length / 97 / 2, `${refused} refused`);
  assert.deepEqual(contents(target), good);

  const hostile: readonly (readonly [HeaderData, RegExp])[] = [
    [{ path: "../evil" }, /contains "..\?evil", which doesn't belong/],
    [{ path: "/etc/identity.pem" }, /doesn't belong/],
    [{ path: "history.db", type: "SymbolicLink", linkpath: "/etc/passwd" }, /doesn't belong/],
    [{ path: "history.db", type: "Link", linkpath: "state.db" }, /doesn't belong/],
    [{ path: "history.db", type: "SparseFile" }, /doesn't belong/],
    [{ path: "history.db", size: 2 ** 32 }, /incomplete/],
    [{ path: "history.db" }, /wrong checksum/],
    [{ path: "state.db" }, /contains state.db twice/],
    [{ path: "watercooler.yaml", size: 2 ** 30 }, /too large/],
  ];
  for (const [entry, expected] of hostile) {
    const header = Buffer.alloc(512);
    new Header({ type: "File", size: 0, ...entry }).encode(header);
    writeFileSync(bad, Buffer.concat([whole.subarray(0, -1_024), header, Buffer.alloc(1_024)]));
    const evil = await restoreInto(bad, target, "move aside");
    assert.match(evil.ok ? "" : evil.error, expected);
  }

  writeFileSync(bad, gzipSync(whole));
  assert.equal((await restoreInto(bad, target, "move aside")).ok, false, "compressed");
  assert.deepEqual(contents(target), good);

  const foreign = readBackup(import.meta.filename);
  assert.match(foreign.ok ? "" : foreign.error, /not a Watercooler backup/);
});

test("an interrupted restore has no effect, or is completed later", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const path = join(folder, "pi.backup");
  stoppedNode(join(folder, "other"), "new");
  await backUpStopped(join(folder, "other"), path);

  const { renameSync } = fs;
  const seen = new Set<string>();
  for (let steps = 0, cutShort = true; cutShort; steps++) {
    rmSync(data, { recursive: true, force: true });
    stoppedNode(data, "old");
    const old = contents(data);

    let left = steps;
    cutShort = false;
    // Every step that matters is a rename, so simulate a power cut at each rename in turn.
    fs.renameSync = (from, to) => {
      if (left === 0) cutShort = true;
      if (cutShort) throw new Error("power cut");
      left -= 1;
      renameSync(from, to);
    };
    syncBuiltinESMExports();

    const done = await restoreInto(path, data, "move aside").catch(() => undefined);
    fs.renameSync = renameSync;
    syncBuiltinESMExports();

    assert.equal(done?.ok ?? false, !cutShort);
    assert.deepEqual(finishRestore(data), { ok: true, value: undefined });
    const mark = markIn(data);
    seen.add(mark ?? "");
    if (mark === "old") {
      const files = contents(data);
      for (const [name, bytes] of old) assert.equal(files.get(name), bytes, name);
    } else {
      assert.equal(mark, "new", `after ${steps} steps`);
      assert.equal(markIn(join(data, "before-restore-1")), "old");
      assert.ok(!readdirSync(data).some((name) => name.startsWith("restore.")), `${steps}`);
    }
    assert.ok(steps < 50);
  }

  assert.deepEqual([...seen], ["old", "new"]);
  assert.ok(!existsSync(join(data, "restore.ready")));
});

test("a backup includes the configuration file, which can be extracted with tar", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const path = join(folder, "pi.backup");
  stoppedNode(data, "a");
  const configPath = join(folder, "old.yaml");
  writeFileSync(configPath, "node: { name: lab }");

  assert.ok((await backUp({ ...order(data, path), configPath })).ok);
  const text = execFileSync("tar", ["-xOf", path, "watercooler.yaml"], { encoding: "utf8" });
  assert.equal(text, "node: { name: lab }");
  assert.ok((await restoreInto(path, join(folder, "restored"))).ok);
});
