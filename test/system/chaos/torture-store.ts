// npm run tool -- torture-store [--kills 1000] [--cuts 50] [--seed S] [--json]: repeatedly kills a process that
// writes to a store, then repeatedly cuts the power of a disk during writes.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { randomInt, SeededRandom } from "#base/random";
import type { Cut } from "../../mesh/store/store-cut-card.ts";
import { inOwnMounts, mountsMissing } from "../../mesh/store/store-own-mounts.ts";
import type { Line } from "./torture-lines.ts";
import { TortureRecord } from "./torture-record.ts";

const WRITER = fileURLToPath(new URL("./torture-writer.ts", import.meta.url));
/** Latest time for a kill: after the store is open, or after the writer begins to open it. */
const WRITING_MS_SPAN = 250;
const STARTING_MS_SPAN = 50;
/** A writer on a busy machine also gets this far before it is killed: up to some ten writes. */
const LINES_SPAN = 24;
const IN_START_SHARE = 0.2;
const PROGRESS_EVERY = 100;

const { values } = parseArgs({
  options: {
    kills: { type: "string", default: "1000" },
    cuts: { type: "string", default: "50" },
    seed: { type: "string", default: process.env.SEED ?? String(Date.now() % 2 ** 31) },
    json: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});
const random = new SeededRandom(Number(values.seed));

/** Starts a writer and kills it at a random time. Returns its output. */
async function killedWriter(path: string, first: number): Promise<readonly Line[]> {
  const child = spawn(process.execPath, [WRITER, path, String(first)], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let out = "";
  let errors = "";
  const inStart = random.next() < IN_START_SHARE;
  const afterMs = randomInt(random, inStart ? STARTING_MS_SPAN : WRITING_MS_SPAN);
  const afterLines = inStart ? 1 : 2 + randomInt(random, LINES_SPAN);
  let isDue = false;
  const kill = () => {
    if (!isDue) setTimeout(() => child.kill("SIGKILL"), afterMs);
    isDue = true;
  };
  child.stdout.on("data", (chunk) => {
    out += chunk;
    if (out.split("\n").length > afterLines) kill();
  });
  child.stderr.on("data", (chunk) => {
    errors += chunk;
  });
  await new Promise((resolve) => child.on("close", resolve));
  if (child.signalCode !== "SIGKILL") throw new Error(`The writer ended unexpectedly: ${errors}`);
  // Ignore an incomplete last line.
  const whole = out.slice(0, out.lastIndexOf("\n") + 1);
  return whole
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as Line);
}

async function kills(count: number): Promise<TortureRecord> {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-torture-"));
  const record = new TortureRecord();
  try {
    for (let round = 1; round <= count && record.violations.length === 0; round++) {
      record.take(await killedWriter(join(folder, "state.db"), record.next));
      if (round % PROGRESS_EVERY === 0) console.error(`${round} kills`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return record;
}

function powerCuts(count: number): Readonly<Record<string, number | string>> {
  const missing = mountsMissing("mkfs.xfs", "mkfs.ext4", "losetup");
  if (missing !== false) return { "power cuts": `skipped: ${missing}` };
  const folder = mkdtempSync(join(tmpdir(), "watercooler-cuts-"));
  try {
    process.env.STORE_CUTS = String(count);
    process.env.STORE_SEED = values.seed;
    const output = inOwnMounts("test/mesh/store/store-cut-card.ts", folder);
    const { mixed } = JSON.parse(output) as Readonly<Record<"mixed", readonly Cut[]>>;
    const lost = mixed.map(({ acknowledged, held }) => Math.max(0, acknowledged - held));
    return {
      "power cuts": mixed.length,
      "damaged files after a cut": mixed.filter(({ movedAside }) => movedAside !== null).length,
      "cuts that took a durable write": mixed.filter(
        ({ acknowledgedDurable, held }) => held < acknowledgedDurable,
      ).length,
      "ordinary writes that a cut took, at the most": Math.max(...lost),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function main(): Promise<number> {
  const startMs = performance.now();
  const { counts, violations, dots } = await kills(Number(values.kills));
  const cuts = Number(values.cuts) > 0 ? powerCuts(Number(values.cuts)) : {};
  const table = {
    "kill -9": counts.kills,
    "of them before the start was done": counts.killedInStart,
    "acknowledged writes": counts.acknowledged,
    "of them durable": counts.acknowledgedDurable,
    "dots said or found": dots,
    "ordinary writes that kills took": counts.ordinaryLost,
    "entries found whose line was never seen": counts.heldUnsaid,
    "durable writes lost, dots reused, damaged files": violations.length,
    ...cuts,
    seed: values.seed,
    took_s: Math.round((performance.now() - startMs) / 1_000),
  };
  if (values.json) console.log(JSON.stringify({ ...table, violations }, undefined, 2));
  else {
    console.log("| what | count |\n|---|---|");
    for (const [what, count] of Object.entries(table)) console.log(`| ${what} | ${count} |`);
  }
  for (const violation of violations) console.error(`VIOLATION ${violation}`);
  const bad = ["damaged files after a cut", "cuts that took a durable write"] as const;
  const isBad = bad.some((what) => Number((cuts as Record<string, unknown>)[what] ?? 0) > 0);
  return violations.length > 0 || isBad ? 1 : 0;
}

if (values.help)
  console.log("npm run tool -- torture-store [--kills 1000] [--cuts 50] [--seed S] [--json]");
else process.exitCode = await main();
