// "npm run tool -- scale": repeats the measurements of docs/internals/scale.md, and regenerates
// that page's plots and tables.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Argument, Command } from "commander";
import { inRepository } from "#test/support/repository";
import { describePlots } from "./plots.ts";
import { readResults, type ScaleResults, saveResult } from "./results.ts";
import { FAILURE_TRIALS, simulate, TREE_TRIALS } from "./simulate.ts";
import { fillTables, PAGE } from "./tables.ts";

const VEGA = inRepository("bench/scale/vega");

const MEASUREMENTS: Readonly<Record<keyof ScaleResults, () => unknown>> = {
  hyparview: () => simulate(FAILURE_TRIALS),
  plumtree: () => simulate(TREE_TRIALS),
  growth: () => runBenchmark("growth"),
  "real-nodes": () => runBenchmark("real-nodes"),
  "home-assistant": () => runBenchmark("devices", "home-assistant", "--warm-up=150"),
  gossipsub: () => runBenchmark("mesh", "--warm-up=20", "--seconds=30"),
};
const PARTS = Object.keys(MEASUREMENTS) as (keyof ScaleResults)[];

const MORE_HELP = `
All parts together take about 45 minutes on two cores. "hyparview" and "plumtree"
are simulations, which give the same results on every machine. The other parts are
sections of "npm run bench", which need an idle Linux machine, and "real-nodes"
also needs root. Each part is saved in bench/scale/results as soon as it ends.`;

const program = new Command("npm run tool -- scale")
  .description('Repeats the measurements of the page "Does it scale?", and updates the page.')
  .addArgument(new Argument("[parts...]", "only measure these parts").choices(PARTS))
  .option("--draw-only", "measure nothing, and use the saved results")
  .option("--json", "print all results as JSON")
  .addHelpText("after", MORE_HELP)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));

/** Runs a program and returns its output. If the program fails, this process ends too. */
function run(command: string, args: string[], options: { cwd?: string; input?: string } = {}) {
  const stdio = ["pipe", "pipe", "inherit"] as const;
  const { status, stdout } = spawnSync(command, args, { ...options, stdio: [...stdio] });
  if (status === 0) return String(stdout);

  console.error(`"${[command, ...args].join(" ")}" failed, so the page hasn't been updated.`);
  return process.exit(1);
}

function runBenchmark(...args: string[]): unknown {
  return JSON.parse(run("npm", ["run", "--silent", "bench", "--", ...args, "--json"]));
}

/** Vega is installed on demand, so that a Pi that builds Watercooler doesn't download it. */
function installVega(): void {
  if (existsSync(join(VEGA, "node_modules/vega-lite"))) return;

  console.error("Installing Vega-Lite in bench/scale/vega ...");
  const flags = ["--no-audit", "--no-fund", "--no-package-lock", "--ignore-scripts"];
  run("npm", ["install", ...flags], { cwd: VEGA });
}

const { drawOnly, json } = program.parse().opts();
const chosen = PARTS.filter((part) => program.args.length === 0 || program.args.includes(part));

installVega();
if (!drawOnly) {
  for (const part of chosen) saveResult(part, await MEASUREMENTS[part]());
}

const results = readResults();
for (const [name, plot] of Object.entries(describePlots(results))) {
  const svg = run(process.execPath, ["render.mjs"], { cwd: VEGA, input: JSON.stringify(plot) });
  writeFileSync(inRepository(`docs/images/scale-${name}.svg`), svg);
}
writeFileSync(PAGE, fillTables(readFileSync(PAGE, "utf8"), results));

if (json) console.log(JSON.stringify(results, undefined, 2));
console.error("Updated docs/internals/scale.md. Check that its text and the README still match.");
