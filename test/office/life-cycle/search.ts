// Checks a fixed or a generated sequence. A generated one that fails is shortened first.

import assert from "node:assert/strict";
import { type Outcome, playSequence } from "./sequence.ts";
import { generateSteps, type Step } from "./steps.ts";

export async function checkCase(steps: readonly Step[]): Promise<void> {
  const outcome = await playSequence(steps);
  if (outcome.faults.length > 0) assert.fail(describe(outcome));
}

export async function checkSeed(seed: number): Promise<void> {
  const steps = generateSteps(seed);
  const outcome = await playSequence(steps);
  if (outcome.faults.length === 0) return;

  const repeat = `To repeat this sequence, run: MODEL_SEEDS=${seed} node --test test/office/life-cycle/edits.long.test.ts`;
  assert.fail(`${repeat}\n${describe(await shrink(steps, outcome))}`);
}

/** Leaves out one step after another, as long as the same promise is still broken. */
async function shrink(allSteps: readonly Step[], failure: Outcome): Promise<Outcome> {
  const [promise] = failure.faults[0]?.split(" ") ?? [];
  let steps = allSteps;
  let shortest = failure;
  for (let index = steps.length - 1; index >= 0 && steps.length > 1; index--) {
    const fewer = steps.toSpliced(index, 1);
    const outcome = await playSequence(fewer);
    if (!outcome.faults.some((fault) => fault.startsWith(`${promise} `))) continue;

    steps = fewer;
    shortest = outcome;
  }
  return shortest;
}

function describe({ story, faults }: Outcome): string {
  return [...story, ...faults].join("\n");
}
