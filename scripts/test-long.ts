// "npm run tool -- test-long": runs every test that takes too long for CI, one step at a time.
import { randomInt } from "node:crypto";
import { Command, InvalidArgumentError } from "commander";
import { readCleanCommit } from "./testing/code-hash.ts";
import { listReleaseSteps, listSteps, type Step } from "./testing/long-steps.ts";
import {
  forgetResult,
  logOf,
  OUTCOMES,
  RESULTS_FOLDER,
  type Result,
  type RunOptions,
  readResults,
  runStep,
} from "./testing/run-step.ts";

const COMMAND = "npm run tool -- test-long";
/** Some tests count upwards from the seed, and need the result to fit into 31 bits. */
const SEED_MAX = 1_000_000_000;
const EXIT = { done: 0, failed: 1, usage: 2, interrupted: 130 };
const MORE_HELP = `
The name of each step begins with its group:
  seeds/  the property tests, the simulator and the fuzzer, with a new seed
  long/   the files named *.long.test.ts
  tools/  the tests on virtual Pis and against real programs, and stress tests

All steps together take many hours. You can stop them with Ctrl-C, and continue
with --resume. The output and the result of each step are in ${RESULTS_FOLDER}.
A step that has passed has to run again once you change code that can affect it.
The exit code is 1 if a step has failed. Skipped steps are only listed, except
with --release, which needs every step to pass on committed code.

Examples:
  ${COMMAND} --release
  ${COMMAND} system/week
  ${COMMAND} --except tools/ --resume
  ${COMMAND} seeds/properties --seed 12345`;

interface Options {
  readonly except?: readonly string[];
  readonly release?: true;
  readonly resume?: true;
  readonly seed?: number;
  readonly list?: true;
  readonly json?: true;
}

const program = new Command(COMMAND)
  .description("Runs the tests that take too long for CI, and lists their results.")
  .argument("[words...]", "only choose the steps whose names contain one of these words")
  .option("--except <words...>", "leave out the steps whose names contain one of these words")
  .option("--release", "run the steps that a release needs, unless they have passed")
  .option("--resume", "only run the steps that haven't passed on this code yet")
  .option("--seed <number>", "repeat the random values of an earlier run", parseSeed)
  .option("--list", "list the steps and their latest results, and run nothing")
  .option("--json", "print the results as JSON")
  .addHelpText("after", MORE_HELP)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? EXIT.done : EXIT.usage));

function parseSeed(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= SEED_MAX) return Number(text);
  throw new InvalidArgumentError(`Use a whole number from 0 to ${SEED_MAX}.`);
}

/** A step's full name only matches that step, even if the names of other steps contain it. */
function findSteps(steps: readonly Step[], word: string): Step[] {
  const exact = steps.filter(({ name }) => name === word);
  if (exact.length > 0) return exact;

  const matching = steps.filter(({ name }) => name.includes(word));
  if (matching.length > 0) return matching;
  return program.error(`No step has "${word}" in its name. To see the steps, use --list.`);
}

function chooseSteps(
  steps: readonly Step[],
  words: readonly string[],
  exceptions: readonly string[],
): Step[] {
  const wanted = words.length === 0 ? steps : words.flatMap((word) => findSteps(steps, word));
  const unwanted = exceptions.flatMap((word) => findSteps(steps, word));
  const chosen = [...new Set(wanted)].filter((step) => !unwanted.includes(step));
  if (chosen.length === 0)
    program.error("There is nothing to run, because --except matches every step.");
  return chosen;
}

/** Runs the pending steps first, so that a resumed run continues where it was stopped. */
async function runUnfinished(steps: readonly Step[], options: RunOptions): Promise<void> {
  const before = readResults(steps);
  const queue = ["pending", "failed", "skipped"].flatMap((outcome) =>
    steps.filter((_, index) => before[index]?.outcome === outcome),
  );
  console.error(`Running ${queue.length} of ${steps.length} steps with the seed ${options.seed}.`);

  for (const [index, step] of queue.entries()) {
    console.error(`[${index + 1}/${queue.length}] ${step.name} (output in ${logOf(step.name)})`);

    // A failed step keeps its seed, because it could pass with another one without being repaired.
    const previous = before[steps.indexOf(step)];
    const failedSeed = previous?.outcome === "failed" ? previous.seed : undefined;
    await runStep(step, { seed: failedSeed ?? options.seed, signal: options.signal });
    if (options.signal.aborted) return;

    const [result] = readResults([step]);
    if (result?.took_s === undefined) {
      // The remaining steps would test a build of the previous code.
      console.error("The code has changed during this step. Run the same command with --resume.");
      return;
    }
    console.error(`    ${result.outcome} after ${formatDuration(result.took_s)}`);
  }
}

function formatDuration(seconds: number): string {
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}

function countOutcomes(results: readonly Result[]): Record<string, number> {
  const count = (outcome: string) => results.filter((result) => result.outcome === outcome).length;
  return Object.fromEntries(OUTCOMES.map((outcome) => [outcome, count(outcome)]));
}

function printResults(results: readonly Result[]): void {
  console.log();
  for (const { name, outcome, took_s, ended = "" } of results) {
    const duration = took_s === undefined ? "" : formatDuration(took_s);
    const [day = ""] = ended.split("T");
    console.log(`${outcome.padEnd(9)}${day.padEnd(10)}${duration.padStart(9)}  ${name}`);
  }

  for (const { name, outcome, details = [], log, seed } of results) {
    if (outcome === "passed" || outcome === "pending") continue;

    console.log(`\n${name} (output in ${log})`);
    for (const line of details) console.log(`  ${line}`);
    if (outcome === "failed") console.log(`  To repeat it: ${COMMAND} ${name} --seed ${seed}`);
  }

  const counts = Object.entries(countOutcomes(results));
  console.log(`\n${counts.map(([outcome, count]) => `${count} ${outcome}`).join(", ")}`);
}

/** Says whether the current commit can be released, and returns the exit code. */
function reportRelease(): number {
  const missing = readResults(listReleaseSteps()).filter(({ outcome }) => outcome !== "passed");
  if (missing.length > 0) {
    const names = missing.map(({ name }) => name).join(", ");
    console.error(`You can't release this code yet, because these steps haven't passed: ${names}.`);
    return EXIT.failed;
  }

  const commit = readCleanCommit();
  if (commit === undefined) {
    console.error("All steps have passed. Commit your changes, and run this command again.");
    return EXIT.failed;
  }

  console.error(`Commit ${commit} has passed the release check.`);
  return EXIT.done;
}

const options = program.parse().opts<Options>();
const { except = [], release, resume, list, json, seed = randomInt(SEED_MAX) } = options;
const steps = chooseSteps(release ? listReleaseSteps() : listSteps(), program.args, except);

const interruption = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => interruption.abort());

if (!list && !resume && !release) for (const { name } of steps) forgetResult(name);
if (!list) await runUnfinished(steps, { seed, signal: interruption.signal });

const results = readResults(steps);
const counts = countOutcomes(results);
if (json) console.log(JSON.stringify({ ...counts, steps: results }, undefined, 2));
else printResults(results);

if (interruption.signal.aborted) {
  console.error("The run was interrupted. To continue it, run the same command with --resume.");
  process.exitCode = EXIT.interrupted;
} else if (release) {
  process.exitCode = reportRelease();
} else if (!list && results.some(({ outcome }) => outcome === "failed" || outcome === "pending")) {
  process.exitCode = EXIT.failed;
}
