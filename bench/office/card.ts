// Counts the bytes that a Pi sends to its disk in an office of 200 Pis.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { DAY_MS, HOUR_MS } from "#base/time/time";
import { sum } from "../measuring.ts";
import { progress, reportGoal } from "../report.ts";
import type { Options } from "../sections.ts";
import { startLargeOffice } from "./large.ts";

/** The first minutes have the writes of a new Pi. */
const WARM_UP_STEPS = 5;
/** A Pi saves others' readings every 15 minutes, so any 15 minutes contain one such save. */
const STEPS = 15;

export async function measure({ warmUpS, seconds }: Options): Promise<void> {
  const pi = await startLargeOffice();
  const writtenMB = () =>
    Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pi.pid}/io`, "utf8"))?.[1]) / 1e6;
  if (!(writtenMB() > 0)) {
    throw new Error("Linux counts no writes to the temporary folder. Set TMPDIR to one on a disk.");
  }
  progress(`warming up for ${WARM_UP_STEPS * warmUpS} s`);
  await sleep(WARM_UP_STEPS * warmUpS * 1_000);
  const startMs = Date.now();
  const steps: number[] = [];
  while (steps.length < STEPS) {
    const beforeMB = writtenMB();
    await sleep(seconds * 1_000);
    steps.push(writtenMB() - beforeMB);
    progress(`${sum(steps).toFixed(2)} MB after ${steps.length} of ${STEPS} steps`);
  }
  const spanMs = Date.now() - startMs;
  // History writes its segments when an hour is over.
  const hour = (startMs % HOUR_MS) + spanMs > HOUR_MS ? "with" : "without";
  const most = `${Math.max(...steps).toFixed(1)} in the busiest ${seconds} s`;
  const detail = `${sum(steps).toFixed(1)} MB, ${most}, ${hour} the end of an hour`;
  reportGoal("card", (sum(steps) * DAY_MS) / spanMs, detail);
}
