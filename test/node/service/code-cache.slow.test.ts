import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { folder, PROGRAM } from "../../support/cli-harness.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const ROOT = dirname(dirname(PROGRAM));

test("a node uses its cache of compiled code, and starts with any other", async (context) => {
  // A copy, because the other tests share the cache of the source folder.
  const copy = folder(context);
  const filter = (path: string) => !path.endsWith(".map");
  for (const path of ["bin", "package.json", "dist/app"]) {
    fs.cpSync(join(ROOT, path), join(copy, path), { recursive: true, filter });
  }
  // The second one exists where the prebuilt SQLite is used.
  for (const path of ["node_modules", "dist/node_modules"]) {
    fs.symlinkSync(join(ROOT, path), join(copy, path));
  }
  const own = join(copy, "dist/cache");
  const state = join(copy, "state");
  for (const path of [own, state]) fs.mkdirSync(path);
  const [used, unused] = process.geteuid?.() === 0 ? [own, state] : [state, own];
  const cache = join(used, "code-cache");
  const [lab] = await RealOffice.empty(context).add({ name: "lab" });
  const args = [join(copy, "bin/watercooler.js"), "up", "--json", "--config", lab.prepare()];
  const writtenMs = () => fs.statSync(cache, { throwIfNoEntry: false })?.mtimeMs;

  /** Starts and stops the node, and says what became of the cache. */
  const run = async () => {
    const before = writtenMs();
    const env = { ...process.env, STATE_DIRECTORY: state };
    const node = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "ignore"] });
    context.after(() => node.kill("SIGKILL"));
    const ended = once(node, "exit");
    node.stdout.once("data", () => node.kill("SIGTERM"));
    await until("it has ended", () => node.exitCode !== null || node.signalCode !== null);
    assert.deepEqual(await ended, [0, null]);
    return writtenMs() === before ? "unchanged" : "written";
  };

  assert.equal(await run(), "written");
  assert.equal(await run(), "unchanged");
  assert.deepEqual(fs.readdirSync(unused), [], "root and the service's user share no cache");

  fs.writeFileSync(cache, fs.readFileSync(cache).fill(0, 4096, 500_000));
  assert.equal(await run(), "written", "after a power cut");

  const script = join(copy, "dist/app/up.js");
  fs.writeFileSync(script, fs.readFileSync(script, "utf8").replace('"use strict"', "'use strict'"));
  assert.equal(await run(), "written", "after an update to a program of the same length");

  fs.rmSync(used, { recursive: true });
  assert.equal(await run(), "unchanged", "without a place for it");
});
