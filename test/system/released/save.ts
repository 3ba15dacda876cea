// "npm run tool -- save-data": sets up a small office as its owner would, and keeps its data folder
// under the version in package.json. Every later version must open it.
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import type { SegmentDocument } from "#office/history/schemas";
import { Cli } from "../../support/cli-harness.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { until } from "../../support/until.ts";
import { HOUR_START_MS, OWNER, RELEASES, savedPi } from "./saved-pi.ts";

const COMMANDS = [
  "access add Wall --role view --expires never",
  "device add push --name Box --room lab",
  "people add Ana 3c:22:fb:01:02:03",
  "settings set presence.away_after 20min",
  "target lab 21.5",
];

async function command(pi: NodeProcess, words: string, env: Record<string, string>): Promise<void> {
  const cli = new Cli([...words.split(" "), "--node", pi.api ?? "", "--data", pi.plan.data], env);
  cli.child.stdin?.end(`${OWNER.WATERCOOLER_PASSWORD}\n`);
  const { code, stderr } = await cli.ended;
  assert.equal(code, 0, `${words}: ${stderr}`);
}

async function setUp(pi: NodeProcess): Promise<void> {
  await command(pi, "access add Ana --role administrator --password", {});
  for (const words of COMMANDS) await command(pi, words, OWNER);
  await until("the Pi takes a reading", async () => (await pi.push("box", 19.5)) === 202);
}

/** The folder then has both a closed hour and an open one. */
async function closeHour(pi: NodeProcess): Promise<void> {
  await until("the Pi takes a reading", async () => (await pi.push("box", 20.5)) === 202);
  await until("the first hour is closed", async () => {
    const path = "/v1/history/segments?room=lab&kind=temperature";
    const segments = (await pi.get<SegmentDocument[]>(path)) ?? [];
    return segments.some(({ start }) => Date.parse(start) === HOUR_START_MS);
  });
}

async function whileRunning(pi: NodeProcess, work: typeof setUp): Promise<void> {
  try {
    await pi.up();
    await work(pi);
  } finally {
    await pi.end("SIGTERM");
  }
}

const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
const target = join(RELEASES, version);
if (existsSync(target)) {
  console.error(`${target} exists. If ${version} is not released yet, delete it and try again.`);
  process.exit(1);
}

const folder = mkdtempSync(join(tmpdir(), "watercooler-data-"));
const data = join(folder, "data");
try {
  await whileRunning(await savedPi(data, HOUR_START_MS + 10 * MINUTE_MS), setUp);
  await whileRunning(await savedPi(data, HOUR_START_MS + HOUR_MS + 10 * MINUTE_MS), closeHour);

  const isData = (path: string) => !path.endsWith(".lock");
  cpSync(data, target, { recursive: true, filter: isData });
  console.log(`Saved ${target}. Commit it.`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
