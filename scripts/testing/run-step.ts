// Runs one step of the long tests, and saves its output and its result. Each step has its own files,
// so running a few steps again leaves the results of the others as they are.
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { hashCode, type Scope } from "./code-hash.ts";
import type { Step } from "./long-steps.ts";

export const RESULTS_FOLDER = "dist/test-long";
/** How long the processes of a step have to clean up before they are killed. */
const CLEAN_UP_MS = 15_000;
const POLL_MS = 50;
const DETAIL_LINES_MAX = 15;

export const OUTCOMES = ["passed", "failed", "skipped", "pending"] as const;

/** A step that is pending only has its name and its outcome. */
export interface Result {
  readonly name: string;
  readonly outcome: (typeof OUTCOMES)[number];
  /** Lines that say what has failed or was skipped. */
  readonly details?: readonly string[];
  readonly seed?: number;
  readonly code_hash?: string;
  readonly took_s?: number;
  readonly ended?: string;
  /** The path of the file with the step's output. */
  readonly log?: string;
}

export interface RunOptions {
  readonly seed: number;
  readonly signal: AbortSignal;
}

export const logOf = (name: string) => join(RESULTS_FOLDER, `${name}.log`);
const resultFileOf = (name: string) => join(RESULTS_FOLDER, `${name}.json`);

/**
 * A step that has passed is pending again once the code in its scope changes. A failure stays until
 * the step is repeated, so that its seed isn't lost.
 */
export function readResults(steps: readonly Step[]): Result[] {
  const hashes = new Map<Scope, string>();

  return steps.map(({ name, scope }) => {
    const pending = { name, outcome: "pending" } as const;
    if (!existsSync(resultFileOf(name))) return pending;

    const result: Result = JSON.parse(readFileSync(resultFileOf(name), "utf8"));
    if (result.outcome === "failed") return result;
    return result.code_hash === hashes.getOrInsertComputed(scope, hashCode) ? result : pending;
  });
}

export function forgetResult(name: string): void {
  rmSync(resultFileOf(name), { force: true });
}

/** Runs a step and saves its result. If `signal` aborts, it stops the step and saves no result. */
export async function runStep(step: Step, { seed, signal }: RunOptions): Promise<void> {
  const { name, scope } = step;
  const log = logOf(name);
  const problemsFile = resolve(RESULTS_FOLDER, `${name}.problems`);
  mkdirSync(dirname(log), { recursive: true });
  writeFileSync(problemsFile, "");
  forgetResult(name);

  const codeHash = hashCode(scope);
  const startedMs = performance.now();
  const env = { ...process.env, SEED: String(seed), FAILURES_FILE: problemsFile, ...step.env };
  const code = await runInGroup({ ...step, env }, signal);
  const problems = readLines(problemsFile).slice(0, DETAIL_LINES_MAX);
  rmSync(problemsFile);
  if (signal.aborted) return;

  saveResult({
    name,
    ...decideOutcome(code, problems, log),
    seed,
    code_hash: codeHash,
    took_s: Math.round((performance.now() - startedMs) / 1_000),
    ended: new Date().toISOString(),
    log,
  });
}

/** A step counts as skipped as soon as one of its tests is, so that "passed" hides nothing. */
function decideOutcome(
  code: number | null,
  problems: readonly string[],
  log: string,
): Pick<Result, "outcome" | "details"> {
  if (problems.length > 0) return { outcome: code === 0 ? "skipped" : "failed", details: problems };
  if (code === 0) return { outcome: "passed", details: [] };
  return { outcome: "failed", details: readLines(log).slice(-DETAIL_LINES_MAX) };
}

/** Renaming the file ensures that a killed run never leaves half a result. */
function saveResult(result: Result): void {
  const path = resultFileOf(result.name);
  writeFileSync(`${path}.new`, JSON.stringify(result));
  renameSync(`${path}.new`, path);
}

function readLines(path: string): string[] {
  return readFileSync(path, "utf8")
    .split("\n")
    .filter((line) => line !== "");
}

/**
 * Runs a program in its own process group, and returns its exit code. The whole group is stopped
 * afterwards, so that nodes that a failed test has left behind can't disturb the next step.
 */
async function runInGroup(step: Step, signal: AbortSignal): Promise<number | null> {
  const { name, program = process.execPath, args, env } = step;
  const output = openSync(logOf(name), "w");
  const child = spawn(program, args, { env, stdio: ["ignore", output, output], detached: true });
  closeSync(output);

  try {
    await once(child, "exit", { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }

  if (child.pid !== undefined) await stopGroup(child.pid);
  return child.exitCode;
}

async function stopGroup(pid: number): Promise<void> {
  const deadlineMs = performance.now() + CLEAN_UP_MS;
  signalGroup(pid, "SIGINT");
  while (signalGroup(pid, 0) && performance.now() < deadlineMs) await sleep(POLL_MS);
  signalGroup(pid, "SIGKILL");
}

/** Returns false if the group has no processes left. */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
