// Runs the compiled tests. A file's name says what it costs:
//   x.test.ts        is quick, and "npm test" runs it
//   x.slow.test.ts   starts processes or a browser, or computes for long; "npm run test:all" adds it
//   x.long.test.ts   takes many minutes; only "--long" runs it
// "npm test -- office/rooms api" runs the quick and slow tests with one of these words in their path.
// The folders of test/system that SEPARATE names each need their name as an option.
// "--verbose" prints every test, and the time of each file.
// Failures are repeated at the end, and added to the file that FAILURES_FILE names.
import { appendFileSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { runFile } from "./testing/run-file.mjs";
import { schedule } from "./testing/schedule.mjs";

const FOLDER = "dist/build/test";
const ENDING = ".test.js";
/** These suites run one file at a time. */
const SEPARATE = [
  "long",
  "hardware",
  "install",
  "updates",
  "wifi",
  "arm64",
  "home-assistant",
  "esphome",
  "zigbee2mqtt",
  "mcp",
];
/** A test file that takes longer hangs. Waiting for the processor does not count. */
const FILE_MS_MAX = 900_000;
const SEPARATE_FILE_MS_MAX = 4 * 3_600_000;
/** The end of the output has only the names of further failures. */
const SUMMARIES_MAX = 10;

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
if (suite !== undefined && suite !== "all" && !isSeparate) {
  console.error(`Unknown option "--${suite}". Use --verbose, --all, --${SEPARATE.join(" or --")}.`);
  process.exit(2);
}
const isVerbose = isSeparate || process.argv.includes("--verbose");
const words = args
  .filter((arg) => !arg.startsWith("--"))
  .map((word) => word.replace(/^\.\//, "").replace(/\.(ts|js)$/, ""));

/** The suite that a file belongs to. */
function suiteOf(path) {
  const folder = SEPARATE.find((name) => path.startsWith(`system/${name}/`));
  return folder ?? /\.(slow|long)\.test\.js$/.exec(path)?.[1] ?? "quick";
}
const everyday = suite === "all" || words.length > 0 ? ["quick", "slow"] : ["quick"];
const suites = isSeparate ? [suite] : everyday;
const names = readdirSync(FOLDER, { recursive: true })
  .filter((path) => path.endsWith(ENDING) && suites.includes(suiteOf(path)))
  .filter((path) => words.length === 0 || words.some((word) => `test/${path}`.includes(word)))
  .map((path) => path.slice(0, -ENDING.length))
  .sort();
if (names.length === 0) {
  console.error(`No test file has ${words.join(" or ")} in its path.`);
  process.exit(1);
}

// How many random meshes to simulate, and how many random inputs to send to each parser.
if (suite === "all") {
  process.env.SWARM_SEEDS ??= "2";
  process.env.FUZZ_INPUTS ??= "700";
}

// Node.js reads these certificates at every start, which takes longer than most test files. Only the
// separate suites download anything.
if (!isSeparate) delete process.env.NODE_EXTRA_CA_CERTS;

// Commands write times and numbers as the locale says.
process.env.LC_ALL = "C.UTF-8";

// Loading the program takes longer than most quick tests, so those of one folder share a process.
const jobs = new Map();
for (const name of names) {
  const job = suiteOf(name + ENDING) === "quick" ? `${dirname(name)}/*` : name;
  jobs.set(job, [...(jobs.get(job) ?? []), `./${FOLDER}/${name}${ENDING}`]);
}
// The same random values in each run. Only the long tests try new ones.
const preloaded = suite === "long" ? [] : [`./${FOLDER}/support/fixed-seed.js`];

const files = [];

async function run(name, niceness = 0) {
  const lines = [];
  const paths = [...preloaded, ...jobs.get(name)];
  const results = await runFile(paths.pop(), {
    flags: [...(isSeparate ? [] : V8_FLAGS), ...paths.map((path) => `--import=${path}`)],
    niceness,
    limitMs: isSeparate ? SEPARATE_FILE_MS_MAX : FILE_MS_MAX,
    // The lines of files that run at the same time must not mix.
    print: isSeparate || jobs.size === 1 ? console.log : (line) => lines.push(line),
  });
  files.push({ name, ...results });

  const hasFailed = results.failed.length > 0;
  const count = `${files.length}/${jobs.size}`.padStart(7);
  const outcome = hasFailed ? `${results.failed.length} failed` : `${results.passed} passed`;
  console.log(`${count} ${hasFailed ? "✖" : "✔"} ${name}: ${outcome}`);

  const shown = lines.filter((line) => isVerbose || (hasFailed && !/^ *✔/.test(line)));
  if (shown.length > 0) console.log(shown.join("\n"));
}

console.log(`Running the tests with Node.js ${process.versions.node} ...`);
if (isSeparate) for (const name of names) await run(name);
else await schedule([...jobs.keys()], run);

if (isVerbose || suite === "all") {
  const row = (wall, cpu, name) => console.log(`# ${wall.padStart(7)} ${cpu.padStart(7)}  ${name}`);
  row("seconds", "CPU", "file");
  for (const { name, wallS, cpuS } of files.toSorted((one, other) => one.wallS - other.wallS)) {
    row(wallS.toFixed(1), cpuS.toFixed(1), name);
  }
  const cpuS = files.reduce((sum, file) => sum + file.cpuS, 0);
  row(process.uptime().toFixed(1), cpuS.toFixed(1), "the whole run");
}

const titleOf = (test, file) => `${test} in test/${file.name}.test.ts`;
const failed = files.flatMap((file) =>
  file.failed.map(({ test, summary }) => ({ title: titleOf(test, file), summary })),
);
const skipped = files.flatMap((file) => file.skipped.map((test) => titleOf(test, file)));
const passed = files.reduce((sum, file) => sum + file.passed, 0);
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
