import { parentPort, workerData } from "node:worker_threads";
import { type ReplacedModule, replaceModule } from "../replace-module.ts";

/** A module whose source is replaced, and what to run with it. */
export interface PlantedWork extends ReplacedModule {
  readonly seeds: readonly number[];
  readonly scenarios: readonly string[];
}

const { seeds, scenarios, ...planted } = workerData as PlantedWork;
replaceModule(planted);

// Loaded only now, so that they get the changed module.
const { SCENARIOS } = await import("../scenarios/all.ts");
const { randomPlan } = await import("../random-plan.ts");
const { planRandom, runPlan } = await import("../run-plan.ts");

function noticedBy(): string | undefined {
  for (const name of scenarios) {
    try {
      SCENARIOS.find((one) => one.name === name)?.run({ seed: 1 });
    } catch (error) {
      return `scenario ${name}: ${error instanceof Error ? error.message : error}`;
    }
  }
  for (const seed of seeds) {
    const { violation } = runPlan(randomPlan(planRandom(seed), seed));
    if (violation !== undefined) return `seed ${seed}: ${violation.detail}`;
  }
  return undefined;
}

parentPort?.postMessage(noticedBy());
