// Clocks, and the figures that Linux keeps of a process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { text as readText } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** Enough for a busy machine. */
const WAIT_MS_MAX = 240_000;
const STEP_MS = 20;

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

/** Calls `send` with 0, 1, 2 and so on at this rate, every 20 ms for all that are due. */
export function atRate(perSecond: number, send: (count: number) => void): NodeJS.Timeout {
  const startMs = nowMs();
  let sent = 0;
  return setInterval(() => {
    const due = Math.floor(((nowMs() - startMs) / 1_000) * perSecond);
    // On a busy machine, catching up with more than 10 s would never end.
    for (sent = Math.max(sent, Math.floor(due - 10 * perSecond)); sent < due; sent++) send(sent);
  }, STEP_MS);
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

/** The highest resident memory of a process since its start. */
export function peakMemoryMiB({ pid }: Running): number {
  const text = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^VmHWM:\s+(\d+)/m.exec(text)?.[1]) / 1_024;
}

/** The data that a Pi has sent to its disk since its start. Throws if Linux counts none. */
export function writtenMB({ pid }: Running): number {
  const bytes = Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
  if (bytes > 0) return bytes / 1e6;

  throw new Error("Linux counts no writes to the temporary folder. Set TMPDIR to one on a disk.");
}

/** The processor time of a process's threads since its start. */
export function processorMs({ pid }: Running): number {
  // The times in "stat" are sampled, and too high for processes that wake up with the kernel's
  // timer.
  const threadNs = (thread: string) =>
    Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  return sum(readdirSync(`/proc/${pid}/task`).map(threadNs)) / 1e6;
}

/** Runs Node.js with these arguments, and returns its processor time, output and exit code. */
export async function runNode(...args: string[]) {
  const script = 'LC_ALL=C; TIMEFORMAT="%3U %3S"; time "$0" "$@" 2>&1';
  const child = spawn("bash", ["-c", script, process.execPath, ...args]);
  const [output, times, [code]] = await Promise.all([
    readText(child.stdout),
    readText(child.stderr),
    once(child, "close"),
  ]);
  return { usedMs: 1_000 * sum(times.split(" ").map(Number)), output, code: Number(code) };
}

/** Returns the processor time of Node.js with these arguments, in ms. Throws if it fails. */
export async function measureNode(...args: string[]): Promise<number> {
  const { usedMs, output, code } = await runNode(...args);
  if (code !== 0) throw new Error(`"node ${args.join(" ")}" has failed: ${output}`);
  return usedMs;
}

/** Measures how much of a core a process uses, in percent. */
export async function corePercent(running: Running, seconds: number): Promise<number> {
  const beforeMs = processorMs(running);
  const startMs = nowMs();
  await sleep(seconds * 1_000);
  return (100 * (processorMs(running) - beforeMs)) / (nowMs() - startMs);
}

/** Stops a process as a power cut does. A killed one would close its sockets, as a warning. */
export function freeze({ pid }: Running): void {
  if (pid === undefined) throw new Error("The process to freeze has not started.");
  process.kill(pid, "SIGSTOP");
}

/** The processor time up to this moment. For a busy thread, Linux only updates it at each tick. */
export function exactProcessorMs(running: Running): number {
  const { pid = Number.NaN } = running;
  freeze(running);
  const isStopped = () => /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  const pause = new Int32Array(new SharedArrayBuffer(4));
  while (!isStopped()) Atomics.wait(pause, 0, 0, 1);

  const usedMs = processorMs(running);
  process.kill(pid, "SIGCONT");
  return usedMs;
}
