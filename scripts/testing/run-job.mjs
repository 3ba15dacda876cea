import { spawn } from "node:child_process";
import { once } from "node:events";
import { setPriority } from "node:os";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { killAfter } from "./process-time.mjs";
import { RESULTS, STARTED } from "./reporter.mjs";

const REPORTER = new URL("./reporter.mjs", import.meta.url).href;
const LOAD_FILES = "scripts/testing/load-files.mjs";
/** A process that a test left behind can keep the output open for ever. */
const OUTPUT_MS_MAX = 2_000;
/** The lines of output that explain why a process ended early. */
const LAST_LINES = 12;

/** The `title` and `startedMs` of the test that each running process has started last. */
const currentTests = new Map();

/** Returns the `title` of each test that is running now, and for how long it has run in `ms`. */
export function listRunningTests() {
  return [...currentTests.values()].map(({ title, startedMs }) => ({
    title,
    ms: performance.now() - startedMs,
  }));
}

/**
 * Runs the files of a job in one process, and gives each line of its output to `print`. `flags` are
 * for Node.js. Returns the number of tests that `passed`, the titles of the `skipped` ones, the
 * `title` and the lines `summary` of each that `failed`, the seconds `wallS` and `cpuS`, and the
 * milliseconds of each file in `fileMs`.
 */
export async function runJob({ name, files, niceness = 0 }, { flags, limitMs, print }) {
  const startedMs = performance.now();
  const program = files.length === 1 ? files : [LOAD_FILES, ...files];
  const args = [...flags, `--test-reporter=${REPORTER}`, ...program];
  const child = spawn(process.execPath, args, {
    stdio: ["ignore", "pipe", "pipe"],
  });
  killAfter(child, limitMs);
  if (niceness > 0) setPriority(child.pid, niceness);
  let results;
  let last = [];
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => {
      if (line.startsWith(RESULTS)) results = JSON.parse(line.slice(RESULTS.length));
      else if (line.startsWith(STARTED)) {
        const title = JSON.parse(line.slice(STARTED.length));
        currentTests.set(child, { title, startedMs: performance.now() });
      } else if (line !== "") {
        print(line);
        last = [...last, line.slice(0, 200)].slice(-LAST_LINES);
      }
    });
  }
  const closed = once(child, "close");
  const [code, signal] = await once(child, "exit");
  const wallS = (performance.now() - startedMs) / 1_000;
  await Promise.race([closed, sleep(OUTPUT_MS_MAX)]);
  const lastTest = currentTests.get(child)?.title ?? name;
  currentTests.delete(child);

  const { passed = 0, failed = [], skipped = [], cpuS = 0, fileMs = {} } = results ?? {};
  if (child.killed)
    failed.push({ title: `${lastTest}: no end after ${limitMs / 1_000} s`, summary: last });
  else if (failed.length === 0 && (code !== 0 || results === undefined)) {
    failed.push({ title: `${name}: an unexpected end (${code ?? signal})`, summary: last });
  }
  return { passed, failed, skipped, wallS, cpuS, fileMs };
}
