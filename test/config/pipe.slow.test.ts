import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { loadConfig } from "#config/load";

test("the configuration can come from a pipe, and a pipe without a writer causes no hang", async () => {
  const folder = mkdtempSync(join(tmpdir(), "config-"));
  const pipe = join(folder, "pipe");
  execFileSync("mkfifo", [pipe]);
  const environment = {
    env: {},
    hostname: "pi",
    homedir: "/home/pi",
    cwd: folder,
    explicitPath: pipe,
  };

  const writer = spawn("sh", ["-c", `echo 'node: { name: piped }' > ${pipe}`]);
  const written = once(writer, "exit");
  const loaded = await loadConfig(environment);
  assert.equal(loaded.ok && loaded.value.config.node.name, "piped");
  await written;

  const silent = await loadConfig(environment);
  assert.match(silent.ok ? "" : silent.error.join(), /a pipe, and nothing is being written/);

  rmSync(folder, { recursive: true });
});
