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
import { hashCode } from "./code-hash.ts";

export const RESULTS_FOLDER = "dist/test-long";
/** How long the processes of a step have to clean up before they are killed. */
const CLEAN_UP_MS = 15_000;
const POLL_MS = 50;
const DETAIL_LINES_MAX = 15;

export const logOf = (name) => join(RESULTS_FOLDER, `${name}.log`);
const resultFileOf = (name) => join(RESULTS_FOLDER, `${name}.json`);

/**
 * Returns each step's `name` and its `outcome`: "passed", "failed", "skipped" or "pending". Unless
 * the step is pending, the result also has its `seed`, `took_s`, the time at which it `ended`, the
 * path of its `log`, its `code_hash`, and lines with the `details` of what failed or was skipped.
 *
 * A step that has passed is pending again once the code changes. A failure stays until the step is
 * repeated, so that its seed isn't lost.
 */
export function readResults(steps) {
  const hashes = { product: hashCode("product"), everything: hashCode("everything") };

  return steps.map(({ name, scope = "product" }) => {
    const pending = { name, outcome: "pending" };
    if (!existsSync(resultFileOf(name))) return pending;

    const result = JSON.parse(readFileSync(resultFileOf(name), "utf8"));
    return result.code_hash === hashes[scope] || result.outcome === "failed" ? result : pending;
  });
}

export function forgetResult(name) {
  rmSync(resultFileOf(name), { force: true });
}

/** Runs a step and saves its result. If `signal` aborts, it stops the step and saves no result. */
export async function runStep(step, { seed, signal }) {
  const { name, program = process.execPath, args, env, scope = "product" } = step;
  const log = logOf(name);
  const problemsFile = resolve(RESULTS_FOLDER, `${name}.problems`);
  mkdirSync(dirname(log), { recursive: true });
  writeFileSync(problemsFile, "");
  forgetResult(name);

  const codeHash = hashCode(scope);
  const startedMs = performance.now();
  const variables = { ...process.env, SEED: String(seed), FAILURES_FILE: problemsFile, ...env };
  const code = await runInGroup(program, args, { env: variables, log, signal });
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
function decideOutcome(code, problems, log) {
  if (problems.length > 0) return { outcome: code === 0 ? "skipped" : "failed", details: problems };
  if (code === 0) return { outcome: "passed", details: [] };
  return { outcome: "failed", details: readLines(log).slice(-DETAIL_LINES_MAX) };
}

/** Renaming the file ensures that a killed run never leaves half a result. */
function saveResult(result) {
  const path = resultFileOf(result.name);
  writeFileSync(`${path}.new`, JSON.stringify(result));
  renameSync(`${path}.new`, path);
}

function readLines(path) {
  return readFileSync(path, "utf8")
    .split("\n")
    .filter((line) => line !== "");
}

/**
 * Runs a program in its own process group, and returns its exit code. The whole group is stopped
 * afterwards, so that nodes that a failed test has left behind can't disturb the next step.
 */
async function runInGroup(program, args, { env, log, signal }) {
  const output = openSync(log, "w");
  const stdio = ["ignore", output, output];
  const child = spawn(program, args, { env, stdio, detached: true });
  closeSync(output);

  try {
    await once(child, "exit", { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }

  await stopGroup(child.pid);
  return child.exitCode;
}

async function stopGroup(pid) {
  const deadlineMs = performance.now() + CLEAN_UP_MS;
  signalGroup(pid, "SIGINT");
  while (signalGroup(pid, 0) && performance.now() < deadlineMs) await sleep(POLL_MS);
  signalGroup(pid, "SIGKILL");
}

/** Returns false if the group has no processes left. */
function signalGroup(pid, signal) {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
