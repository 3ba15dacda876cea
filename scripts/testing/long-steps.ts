// The steps of "npm run tool -- test-long". They are derived from the test files and the list of
// tools, so that a new test can't be forgotten.
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { TOOLS } from "../tool-list.ts";
import type { Scope } from "./code-hash.ts";
import { EVERYTHING, PRODUCT, SCOPE_OF_TOOL } from "./scopes.ts";
import { testArgs } from "./test-args.ts";

const LONG_SUFFIX = ".long.test.ts";
const SIMULATIONS = 100;
const FUZZ_INPUTS = 100_000;

export interface Step {
  /** The name begins with the step's group. */
  readonly name: string;
  /** Node.js, unless another one is given. It reads its seed from the environment variable SEED. */
  readonly program?: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly scope: Scope;
}

/** These also check the manual and the tests themselves, and always use the same seed. */
const CI = { program: "bash", env: { SEED: undefined }, scope: EVERYTHING };
const CI_STEPS: readonly Step[] = [
  { ...CI, name: "ci", args: [".ci/run"] },
  { ...CI, name: "slow", args: [".ci/run", "slow"] },
];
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

/** Lists the steps in the order in which they run. */
export function listSteps(): Step[] {
  const files = globSync("test/**/*.ts").sort();
  return [...listSeededSteps(files), ...listFileSteps(files), ...listToolSteps()];
}

/** Lists the steps that must pass before a release. CI is first, because it installs the tools. */
export function listReleaseSteps(): Step[] {
  return [...CI_STEPS, ...listSteps().filter(({ name }) => RELEASE_STEPS.includes(name))];
}

function listSeededSteps(files: readonly string[]): Step[] {
  return [
    { name: "seeds/properties", args: testArgs(...findPropertyTests(files)) },
    {
      name: "seeds/simulator",
      args: testArgs("test/simulator/tests/swarm.essential.test.ts"),
      env: { SWARM_SEEDS: String(SIMULATIONS) },
    },
    { name: "seeds/fuzz", args: argsOfTool("fuzz", `--count=${FUZZ_INPUTS}`) },
  ].map((step) => ({ ...step, scope: PRODUCT }));
}

function listFileSteps(files: readonly string[]): Step[] {
  return files
    .filter((path) => path.endsWith(LONG_SUFFIX))
    .map((path) => ({
      name: `long/${path.slice("test/".length, -LONG_SUFFIX.length)}`,
      args: testArgs(path),
      scope: PRODUCT,
    }));
}

/** The layout test and the chaos test are left out, because long test files already run them. */
function listToolSteps(): Step[] {
  const testTools = Object.keys(TOOLS)
    .filter((tool) => tool.startsWith("test-"))
    .filter((tool) => !["test-long", "test-layout"].includes(tool));

  return ["torture-store", "measure-growth", ...testTools].map((tool) => ({
    name: `tools/${tool}`,
    args: argsOfTool(tool),
    scope: SCOPE_OF_TOOL[tool] ?? PRODUCT,
  }));
}

function argsOfTool(tool: string, ...options: string[]): string[] {
  const [, ...args] = TOOLS[tool] ?? [];
  return [...args, ...options];
}

/** Finds the test files, apart from the long ones, that import fast-check, directly or through a helper. */
function findPropertyTests(files: readonly string[]): string[] {
  const importsByFile = new Map(files.map((path) => [path, readImports(path)]));

  // Iterating over a set also visits the members that are added along the way.
  const found = new Set(["fast-check"]);
  for (const module of found) {
    for (const [path, imports] of importsByFile) {
      if (imports.includes(module)) found.add(path);
    }
  }

  return [...found].filter((path) => path.endsWith(".test.ts") && !path.endsWith(LONG_SUFFIX));
}

function readImports(path: string): string[] {
  const matches = readFileSync(path, "utf8").matchAll(/ from "(.+)";$/gm);
  return [...matches].map(([, name = ""]) =>
    name.startsWith(".") ? join(dirname(path), name) : name,
  );
}
