import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import type { TargetDocument } from "#office/rooms/schemas";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";
import { tempFolder } from "./backup/backup-files.ts";

const START_MS_MAX = 60_000;
/**
 * Short enough for a connection to survive: pings are 2 s apart, and it ends after 6 s of silence.
 */
const STALL_S = 3;
const ANSWER_MS_MAX = 60_000;
/** When two nodes dial each other at once, one connection is "replaced". That isn't a loss. */
const LOST = /^watercooler_connections_lost_total\{reason="(?!replaced").* [1-9]/m;
const REPLACED = /^watercooler_connections_lost_total\{reason="replaced".* [1-9]/m;
const PATH = "/v1/targets/lab/temperature";

/** A library for LD_PRELOAD that delays the process's next fsync once STALL_FILE exists. */
const STALLING = `
#include <unistd.h>
#include <stdlib.h>
#include <sys/syscall.h>
static void stall() {
  const char *file = getenv("STALL_FILE");
  if (file && unlink(file) == 0) sleep(${STALL_S});
}
extern "C" int fsync(int fd) { stall(); return syscall(SYS_fsync, fd); }
extern "C" int fdatasync(int fd) { stall(); return syscall(SYS_fdatasync, fd); }
`;

const skip = spawnSync("g++", ["--version"]).error === undefined ? false : "needs g++";

test("while the disk hangs, no write is acknowledged too early and no connection is lost", {
  skip,
}, async (t) => {
  const folder = tempFolder(t);
  const library = join(folder, "stall.so");
  const stallFile = join(folder, "stall-now");
  writeFileSync(join(folder, "stall.cc"), STALLING);
  execFileSync("g++", ["-shared", "-fPIC", "-o", library, join(folder, "stall.cc")]);

  const prefix = ["env", `LD_PRELOAD=${library}`, `STALL_FILE=${stallFile}`];
  const office = RealOffice.empty(t);
  const [slow, healthy] = await office.add(
    { name: "slow", sensors: [], prefix },
    { name: "well", sensors: [] },
  );
  slow.start();
  healthy.start();
  const both = [slow, healthy];
  await until(
    "a connection",
    () => both.every(({ log }) => log.includes("neighbor-up")),
    START_MS_MAX,
  );

  const { headers } = await slow.createToken();
  writeFileSync(stallFile, "");
  const startedMs = performance.now();
  const written = await fetch(`${slow.api}${PATH}?create=yes`, {
    method: "PUT",
    headers: {
      ...headers,
      "content-type": "application/json",
    },
    body: JSON.stringify({ value: 21 }),
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  });
  const tookMs = performance.now() - startedMs;

  assert.equal(written.status, 200);
  assert.ok(!existsSync(stallFile), "a sync was delayed");
  assert.ok(tookMs >= STALL_S * 900, `answered after ${Math.round(tookMs)} ms`);

  const isKnown = async () => (await healthy.get<TargetDocument>(PATH))?.value === 21;
  await until("the target at the other", isKnown, START_MS_MAX);

  const metrics = await Promise.all(both.map((node) => node.text("/metrics")));
  for (const text of metrics) assert.doesNotMatch(text, LOST);
  if (metrics.some((text) => REPLACED.test(text))) return;

  for (const { log } of both) assert.doesNotMatch(log, /neighbor-down/);
});
