import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("./store-at-rest.ts", import.meta.url));
const LIMIT_MS = 60_000;

// Some combinations of better-sqlite3 and Node.js crash the process within a second.
test("garbage collection does not crash an idle process that has used a store", () => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-collected-"));
  const args = [PROGRAM, join(folder, "state.db")];
  const { status, signal, stderr } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    timeout: LIMIT_MS,
  });
  rmSync(folder, { recursive: true, force: true });
  assert.deepEqual({ status, signal }, { status: 0, signal: null }, stderr.slice(0, 500));
});
