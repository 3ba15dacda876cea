import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import type { Log } from "#base/log";
import { randomInt, SeededRandom } from "#base/random";
import { openStore } from "#mesh/store/open";
import { assertHistory, HistoryCache } from "./store-history.ts";

const WRITER = fileURLToPath(new URL("./store-writer.ts", import.meta.url));
const KILLS = Number(process.env.STORE_KILLS ?? 10);
const SEED = Number(process.env.STORE_SEED ?? Date.now() % 2 ** 31);
/** One durable commit in five, like a mix of readings and settings. */
const DURABLE_EVERY = "5";
/** Largest number of acknowledged commits before a kill. */
const ACKS_MAX = 120;

/** Runs the writer, kills it, and returns the last commit that it acknowledged. */
async function killedWriter(path: string, acks: number): Promise<number> {
  const child = spawn(process.execPath, [WRITER, path, DURABLE_EVERY], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let out = "";
  let errors = "";
  child.stdout.on("data", (chunk) => {
    out += chunk;
    if (out.split("\n").length > acks) child.kill("SIGKILL");
  });
  child.stderr.on("data", (chunk) => {
    errors += chunk;
  });
  await new Promise((resolve) => child.on("close", resolve));
  assert.equal(errors, "");
  assert.equal(child.signalCode, "SIGKILL");
  // Ignores an incomplete last line.
  return Number.parseInt(out.slice(0, out.lastIndexOf("\n")).split("\n").at(-1) ?? "0", 10);
}

test(`${KILLS} kill -9 during writes lose no acknowledged commit`, async (t) => {
  t.diagnostic(`seed ${SEED}`);
  const random = new SeededRandom(SEED);
  const folder = mkdtempSync(join(tmpdir(), "watercooler-kill-"));
  const path = join(folder, "state.db");
  const history = new HistoryCache();
  const log: Log = { write: (_, message) => assert.fail(message) };
  let unacknowledged = 0;
  try {
    for (let round = 0; round < KILLS; round++) {
      const acknowledged = await killedWriter(path, 1 + randomInt(random, ACKS_MAX));
      const opened = openStore(path, log);
      assert.ok(opened.ok, opened.ok ? "" : opened.error.message);
      const held = assertHistory(opened.value.load(), history);
      // One more commit can be stored: the kill came before its line was printed.
      assert.ok(
        held >= acknowledged,
        `round ${round}: ${acknowledged} acknowledged, ${held} stored`,
      );
      assert.ok(held <= acknowledged + 1);
      unacknowledged += held - acknowledged;
      opened.value.close();
      const check = execFileSync(process.execPath, ["-e", QUICK_CHECK, path], { encoding: "utf8" });
      assert.equal(check, "ok");
    }
    t.diagnostic(`${unacknowledged} of ${KILLS} kills came between a commit and its line`);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

const SQLITE = createRequire(import.meta.url).resolve("better-sqlite3");
const QUICK_CHECK = `
  const db = new (require(${JSON.stringify(SQLITE)}))(process.argv[1]);
  process.stdout.write(db.pragma("quick_check", { simple: true }));
`;
