// Runs the simulations for the page "Does it scale?", each in a process of its own.
import { execFile } from "node:child_process";
import { availableParallelism, totalmem } from "node:os";
import { promisify } from "node:util";
import { build } from "esbuild";
import type { FailureTrial, TreeTrial } from "#test/simulator/scale/experiments";
import { inRepository } from "#test/support/repository";

const PROGRAM = inRepository("dist/bench/run-trial.js");
const PAPER_NODES = 10_000;
/** A simulation of 10,000 nodes gets this much memory. */
const TRIAL_MIB = 3_000;
const NODE_FLAGS = ["--max-semi-space-size=64", `--max-old-space-size=${TRIAL_MIB}`];

/** Our target is for the loss of 80 % of the nodes, so that trial is repeated with three seeds. */
export const FAILURE_TRIALS: readonly FailureTrial[] = [
  ...[1, 2, 3].map((seed) => ({ seed, nodes: PAPER_NODES, failed: 0.8 })),
  ...[0.1, 0.3, 0.5, 0.7, 0.9, 0.95].map((failed) => ({ seed: 1, nodes: PAPER_NODES, failed })),
];

export const TREE_TRIALS: readonly TreeTrial[] = [
  { seed: 1, nodes: PAPER_NODES, senders: "one" },
  ...[500, 200, 50, 20, 8].flatMap((nodes) =>
    (["one", "all"] as const).map((senders) => ({ seed: 1, nodes, senders })),
  ),
];

/** Runs as many trials at once as the machine allows, and returns their results in order. */
export async function simulate(trials: readonly (FailureTrial | TreeTrial)[]): Promise<unknown[]> {
  // Bundled code starts faster, and is what a Pi runs.
  const entryPoints = [inRepository("bench/scale/run-trial.ts")];
  await build({ entryPoints, outfile: PROGRAM, bundle: true, platform: "node", format: "esm" });

  const results: unknown[] = [];
  const queue = trials.entries();
  const work = async () => {
    for (const [index, trial] of queue) {
      console.error(`Simulation ${index + 1} of ${trials.length}: ${JSON.stringify(trial)}`);
      const args = [...NODE_FLAGS, PROGRAM, JSON.stringify(trial)];
      const { stdout } = await promisify(execFile)(process.execPath, args);
      results[index] = JSON.parse(stdout);
    }
  };

  const fitting = Math.max(1, Math.floor(totalmem() / 2 ** 20 / TRIAL_MIB));
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), fitting) }, work));
  return results;
}
