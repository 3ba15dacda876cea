// Clocks, and the figures that Linux keeps of a process.
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** Enough for a busy machine. */
const WAIT_MS_MAX = 240_000;

/** Milliseconds of the machine's monotonic clock, the same in every process. */
export const nowMs = () => Number(process.hrtime.bigint()) / 1e6;

/** Checks a condition until it holds. Throws after four minutes. */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  everyMs = 20,
): Promise<void> {
  const endMs = nowMs() + WAIT_MS_MAX;
  while (!(await holds())) {
    if (nowMs() > endMs) throw new Error(`Gave up waiting until ${what}. Is the machine busy?`);
    await sleep(everyMs);
  }
}

export const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);

export const mean = (numbers: readonly number[]) => sum(numbers) / numbers.length;

export function quantile(numbers: readonly number[], share: number): number {
  const sorted = [...numbers].sort((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

export const median = (numbers: readonly number[]) => quantile(numbers, 0.5);

export interface Running {
  readonly pid?: number | undefined;
}

/** The resident memory of a process. */
export function memoryMiB({ pid }: Running): number {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
  return Number(/^Rss:\s+(\d+)/m.exec(text)?.[1]) / 1_024;
}

/** The processor time of a process's threads since its start. */
export function processorMs({ pid }: Running): number {
  // The times in "stat" are sampled, and too high for processes that wake up with the kernel's
  // timer.
  const threadNs = (thread: string) =>
    Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  return sum(readdirSync(`/proc/${pid}/task`).map(threadNs)) / 1e6;
}

/** Measures how much of a core a process uses, in percent. */
export async function corePercent(running: Running, seconds: number): Promise<number> {
  const [beforeMs, startMs] = [processorMs(running), nowMs()];
  await sleep(seconds * 1_000);
  return (100 * (processorMs(running) - beforeMs)) / (nowMs() - startMs);
}
