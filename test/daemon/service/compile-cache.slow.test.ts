import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import nodeModule from "node:module";
import { dirname, join } from "node:path";
import test from "node:test";
import { folder, PROGRAM } from "../../support/cli-harness.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const ROOT = dirname(dirname(PROGRAM));
const skip = "flushCompileCache" in nodeModule ? false : "this Node.js has no compile cache";

test("a node caches its compiled code, and root never shares a cache with the service's user", {
  skip,
}, async (context) => {
  // Run a copy of the program, because the other tests share the cache in the repository.
  const copy = folder(context);
  const filter = (path: string) => !path.endsWith(".map");
  for (const path of ["bin", "package.json", "dist/app"]) {
    fs.cpSync(join(ROOT, path), join(copy, path), { recursive: true, filter });
  }
  fs.symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));

  const programCache = join(copy, "dist/cache");
  const state = join(copy, "state");
  for (const path of [programCache, state]) fs.mkdirSync(path);
  const [used, unused] = process.geteuid?.() === 0 ? [programCache, state] : [state, programCache];

  const [lab] = await RealOffice.empty(context).add({ name: "lab" });
  const args = [join(copy, "bin/watercooler.js"), "up", "--json", "--config", lab.prepare()];

  /** Starts the node, and kills it as soon as it is ready. */
  const run = async () => {
    const env = { ...process.env, STATE_DIRECTORY: state };
    const node = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "ignore"] });
    context.after(() => node.kill("SIGKILL"));
    const ended = once(node, "exit");
    node.stdout.once("data", () => node.kill("SIGKILL"));
    await until("it has ended", () => node.exitCode !== null || node.signalCode !== null);
    assert.deepEqual(await ended, [null, "SIGKILL"]);
  };

  await run();
  const files = fs.readdirSync(used, { recursive: true, withFileTypes: true });
  assert.ok(files.some((file) => file.isFile()));
  assert.deepEqual(fs.readdirSync(unused), [], "root and the service's user share no cache");

  fs.rmSync(used, { recursive: true });
  await run();
  assert.equal(fs.existsSync(used), false, "root writes nothing into an installed package");
});
