// The steps of "npm run tool -- test-long". They are derived from the test files and the list of
// tools, so that a new test can't be forgotten.
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { TOOLS } from "../tool-list.ts";
import { testArgs } from "./test-args.ts";

const LONG_SUFFIX = ".long.test.ts";
const SIMULATIONS = 100;
const FUZZ_INPUTS = 100_000;

/** CI also checks the manual and the tests themselves, and always uses the same seed. */
const CI_STEP = {
  name: "ci",
  program: "bash",
  args: [".ci/run"],
  env: { SEED: undefined },
  scope: "everything",
};
/** The other steps search for new faults, so they only hold up a release if they find one. */
const RELEASE_STEPS = [
  "long/locales/complete",
  "long/system/chaos",
  "long/system/upgrade",
  "tools/test-hardware",
  "tools/test-install",
  "tools/test-updates",
  "tools/test-arm64",
];

/**
 * Lists the steps in the order in which they run. Each has a `name` that begins with its group,
 * `args` for Node.js, and optionally further environment variables in `env`. The programs read
 * their seed from the environment variable SEED.
 */
export function listSteps() {
  const files = readdirSync("test", { recursive: true })
    .map((path) => `test/${path}`)
    .filter((path) => path.endsWith(".ts"))
    .sort();

  return [...listSeededSteps(files), ...listFileSteps(files), ...listToolSteps()];
}

/** Lists the steps that must pass before a release. CI is first, because it installs the tools. */
export function listReleaseSteps() {
  return [CI_STEP, ...listSteps().filter(({ name }) => RELEASE_STEPS.includes(name))];
}

function listSeededSteps(files) {
  return [
    { name: "seeds/properties", args: testArgs(...findPropertyTests(files)) },
    {
      name: "seeds/simulator",
      args: testArgs("test/simulator/tests/swarm.slow.test.ts"),
      env: { SWARM_SEEDS: String(SIMULATIONS) },
    },
    { name: "seeds/fuzz", args: argsOfTool("fuzz", `--count=${FUZZ_INPUTS}`) },
  ];
}

function listFileSteps(files) {
  return files
    .filter((path) => path.endsWith(LONG_SUFFIX))
    .map((path) => ({
      name: `long/${path.slice("test/".length, -LONG_SUFFIX.length)}`,
      args: testArgs(path),
    }));
}

/** The layout test and the chaos test are left out, because long test files already run them. */
function listToolSteps() {
  const testTools = Object.keys(TOOLS)
    .filter((tool) => tool.startsWith("test-"))
    .filter((tool) => !["test-long", "test-layout"].includes(tool));

  return ["torture-store", "measure-growth", ...testTools].map((tool) => ({
    name: `tools/${tool}`,
    args: argsOfTool(tool),
  }));
}

function argsOfTool(tool, ...options) {
  return [...TOOLS[tool].slice(1), ...options];
}

/** Finds the quick and slow test files that import fast-check, directly or through a helper. */
function findPropertyTests(files) {
  const importsByFile = files.map((path) => [path, readImports(path)]);

  // Iterating over a set also visits the members that are added along the way.
  const found = new Set(["fast-check"]);
  for (const module of found) {
    for (const [path, imports] of importsByFile) {
      if (imports.includes(module)) found.add(path);
    }
  }

  return [...found].filter((path) => path.endsWith(".test.ts") && !path.endsWith(LONG_SUFFIX));
}

function readImports(path) {
  const matches = readFileSync(path, "utf8").matchAll(/ from "(.+)";$/gm);
  return [...matches].map(([, name]) => (name.startsWith(".") ? join(dirname(path), name) : name));
}
