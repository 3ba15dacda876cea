// Runs the test suites from source. A file's name says which suite it belongs to:
//   x.test.ts        is quick, and "npm test" runs it
//   x.slow.test.ts   starts processes or a browser, or computes for long; "npm run test:all" adds it
//   x.long.test.ts   takes many minutes; test-long.mjs runs it with "--long"
// "npm test -- office/rooms api" runs the quick and slow tests with one of these words in their path.
// "--slow" runs only the slow tests.
// The folders of test/system that SEPARATE names each need their name as an option.
// "--verbose" prints every test, and the time of each file.
// Failures are repeated at the end, and added to the file that FAILURES_FILE names.
//
// You don't need this script for a single file: node --import tsx --test FILE. It exists because
// "node --test" starts a process for each file and has no order, which takes several times as long
// for a whole suite. See testing/schedule.mjs.
import { appendFileSync, readdirSync } from "node:fs";
import { listRunningTests, runJob } from "./testing/run-job.mjs";
import { jobsOf, schedule, TOUR } from "./testing/schedule.mjs";

/** These suites run one file at a time. */
const SEPARATE = [
  "long",
  "hardware",
  "install",
  "package",
  "updates",
  "wifi",
  "arm64",
  "board",
  "home-assistant",
  "esphome",
  "zigbee2mqtt",
  "mcp",
];
/** A process that takes longer hangs. Waiting for the processor does not count. */
const JOB_MS_MAX = 900_000;
const SEPARATE_JOB_MS_MAX = 4 * 3_600_000;
/** The end of the output has only the names of further failures. */
const SUMMARIES_MAX = 10;
const PROGRESS_MS = 15_000;
/** The progress line names a test that has run for this long, because it may hang. */
const LONG_TEST_MS = 20_000;

/**
 * V8 is tuned for long runs with cores to spare. In a test, optimizing and collecting take over a
 * third of the processor time. The Pis and commands that a test starts run without these flags.
 */
const V8_FLAGS = [
  "--max-inlined-bytecode-size-cumulative=150",
  "--min-semi-space-size=16",
  "--single-threaded-gc",
];

const args = process.argv.slice(2).filter((arg) => arg !== "--verbose");
const suite = args.find((arg) => arg.startsWith("--"))?.slice(2);
const isSeparate = SEPARATE.includes(suite);
const isFullRun = suite === "all" || suite === "slow";
if (suite !== undefined && !isFullRun && !isSeparate) {
  const options = ["verbose", "all", "slow", ...SEPARATE].map((name) => `--${name}`);
  console.error(`Unknown option "--${suite}". Use one of these: ${options.join(", ")}.`);
  process.exit(2);
}
const isVerbose = isSeparate || process.argv.includes("--verbose");
const words = args.filter((arg) => !arg.startsWith("--")).map((word) => word.replace(/^\.\//, ""));

/** The suite that a file belongs to. */
function suiteOf(path) {
  const folder = SEPARATE.find((name) => path.startsWith(`test/system/${name}/`));
  return folder ?? /\.(slow|long)\.test\.ts$/.exec(path)?.[1] ?? "quick";
}
const everyday = suite === "all" || words.length > 0 ? ["quick", "slow"] : ["quick"];
const suites = isSeparate || suite === "slow" ? [suite] : everyday;
const files = readdirSync("test", { recursive: true })
  .map((path) => `test/${path}`)
  .filter((path) => path.endsWith(".test.ts") && suites.includes(suiteOf(path)))
  .filter((path) => words.length === 0 || words.some((word) => path.includes(word)))
  .sort();
if (files.length === 0) {
  console.error(`No test file has ${words.join(" or ")} in its path.`);
  process.exit(1);
}

// How many random meshes to simulate, and how many random inputs to send to each parser.
if (isFullRun) {
  process.env.SWARM_SEEDS ??= "2";
  process.env.FUZZ_INPUTS ??= "700";
}

// Node.js reads these certificates at every start, which takes longer than most test files. Only the
// separate suites download anything.
if (!isSeparate) delete process.env.NODE_EXTRA_CA_CERTS;

// Commands write times and numbers as the locale says.
process.env.LC_ALL = "C.UTF-8";

const flags = [
  "--import=tsx",
  ...(isSeparate ? [] : V8_FLAGS),
  ...(process.env.NODE_V8_COVERAGE ? ["--import=./scripts/testing/own-coverage.mjs"] : []),
  "--import=./test/support/fixed-seed.ts",
];
const jobs = isSeparate ? files.map((file) => ({ name: file, files: [file] })) : jobsOf(files);
const finished = [];

async function run(job) {
  const lines = [];
  const results = await runJob(job, {
    flags,
    limitMs: isSeparate ? SEPARATE_JOB_MS_MAX : JOB_MS_MAX,
    // The lines of jobs that run at the same time must not mix.
    print: isSeparate || jobs.length === 1 ? console.log : (line) => lines.push(line),
  });
  finished.push({ name: job.name, ...results });

  const hasFailed = results.failed.length > 0;
  const count = `${finished.length}/${jobs.length}`.padStart(7);
  const outcome = hasFailed ? `${results.failed.length} failed` : `${results.passed} passed`;
  console.log(`${count} ${hasFailed ? "✖" : "✔"} ${job.name}: ${outcome}`);

  const showsOutput = hasFailed || job.name === TOUR;
  const shown = lines.filter((line) => isVerbose || (showsOutput && !/^ *✔/.test(line)));
  if (shown.length > 0) console.log(shown.join("\n"));
}

/** Prints the time of each process, and of each file that took a second in a shared process. */
function printTimes() {
  const row = (wall, cpu, name) => console.log(`# ${wall.padStart(7)} ${cpu.padStart(7)}  ${name}`);
  row("seconds", "CPU", "file");

  for (const { name, wallS, cpuS, fileMs } of finished.toSorted((a, b) => a.wallS - b.wallS)) {
    row(wallS.toFixed(1), cpuS.toFixed(1), name);
    const longest = Object.entries(fileMs).filter(([file, ms]) => file !== name && ms >= 1_000);
    for (const [file, ms] of longest) row((ms / 1_000).toFixed(1), "", `  ${file}`);
  }

  const cpuS = finished.reduce((sum, job) => sum + job.cpuS, 0);
  row(process.uptime().toFixed(1), cpuS.toFixed(1), "the whole run");
}

function printProgress() {
  console.log(`  Still testing (${Math.round(process.uptime())} s) ...`);

  for (const { title, ms } of listRunningTests()) {
    if (ms >= LONG_TEST_MS) console.log(`    running for ${Math.round(ms / 1_000)} s: ${title}`);
  }
}

console.log(`Running ${files.length} test files with Node.js ${process.versions.node} ...`);
if (suite === undefined && !isVerbose) setInterval(printProgress, PROGRESS_MS).unref();
if (isSeparate) for (const job of jobs) await run(job);
else await schedule(jobs, run);

if (isVerbose || isFullRun) printTimes();

const failed = finished.flatMap((job) => job.failed);
const skipped = finished.flatMap((job) => job.skipped);
const passed = finished.reduce((sum, job) => sum + job.passed, 0);
const problems = [
  ...failed.flatMap(({ title, summary }, at) => [
    `failed ${title}`,
    ...(at < SUMMARIES_MAX ? summary.map((line) => `    ${line}`) : []),
  ]),
  ...skipped.map((title) => `skipped ${title}`),
]
  .map((line) => `${line}\n`)
  .join("");
process.stdout.write(problems);
if (process.env.FAILURES_FILE !== undefined) appendFileSync(process.env.FAILURES_FILE, problems);
const isSkipForbidden = process.env.FORBID_SKIPS === "true" && skipped.length > 0;
if (isSkipForbidden) console.log("In CI a skipped test is a failure.");
const tests = passed + failed.length + skipped.length;
console.log(`The tests took ${Math.round(process.uptime())} s.`);
console.log(`${passed} passed, ${failed.length} failed, ${skipped.length} skipped`);
if (suite === undefined && words.length === 0) {
  console.log("These were the quick tests. To run all: npm run test:all");
}
// Wait until a pipe has taken all output.
process.stdout.write("", () =>
  process.exit(failed.length > 0 || isSkipForbidden || tests === 0 ? 1 : 0),
);
