// "npm run tool -- save-data": sets up a small office as a user would, and keeps its data folder
// under the version in package.json. Every later version must open it. The OpenAPI document is
// saved too, because later versions may only add to it.
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import type { SegmentDocument } from "#office/history/schemas";
import type { NodeProcess } from "../../support/node-process.ts";
import { until } from "../../support/until.ts";
import {
  ADMINISTRATOR,
  BUILT_API,
  HOUR_START_MS,
  RELEASED_APIS,
  RELEASES,
  savedPi,
} from "./saved-pi.ts";

const COMMANDS = [
  "tokens add Wall --role view",
  "devices add push --name Box --room lab",
  "people add Ana 3c:22:fb:01:02:03",
  "settings set presence.away_after 20min",
  "targets set lab 21.5",
];

async function setUp(pi: NodeProcess): Promise<void> {
  await pi.send("POST", "/v1/administrators", ADMINISTRATOR);
  for (const words of COMMANDS) {
    const { code, stderr } = await pi.cli(...words.split(" "));
    assert.equal(code, 0, `${words}: ${stderr}`);
  }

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

  const api = join(RELEASED_APIS, `${version}.json.gz`);
  writeFileSync(api, gzipSync(readFileSync(BUILT_API)));
  console.log(`Saved ${target} and ${api}. Commit them.`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
