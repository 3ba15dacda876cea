// Plays many histories, and shortens the first one that fails.

import assert from "node:assert/strict";
import { generateSteps, type Outcome, playHistory } from "./history.ts";

/** Reads seeds such as "17" or "1-2000". */
export function parseSeeds(range: string): number[] {
  const [, first, last = first] =
    /^(\d+)(?:-(\d+))?$/.exec(range) ??
    assert.fail(`Use seeds such as 17 or 1-50, not "${range}".`);
  return Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at);
}

/** Returns how many histories reached each situation. Throws the story of the first fault. */
export async function checkHistories(seeds: readonly number[]): Promise<Record<string, number>> {
  const tally: Record<string, number> = {};
  for (const seed of seeds) {
    const outcome = await playHistory(seed);
    if (outcome.fault !== undefined) {
      const { story } = await shrink(seed, outcome);
      assert.fail([`To repeat this history, set MODEL_SEEDS=${seed}.`, ...story].join("\n"));
    }

    for (const situation of outcome.reached) tally[situation] = (tally[situation] ?? 0) + 1;
  }
  return tally;
}

/** Leaves out ever smaller runs of steps, as long as the same kind of fault remains. */
export async function shrink(seed: number, failure: Outcome): Promise<Outcome> {
  const kindOf = ({ fault }: Outcome) => fault?.split(":")[0];
  let steps = generateSteps(seed);
  let shortest = failure;

  for (const size of [10, 3, 1]) {
    for (let start = steps.length - size; start >= 0; start -= size) {
      const fewer = steps.toSpliced(start, size);
      const outcome = await playHistory(seed, fewer);
      if (kindOf(outcome) !== kindOf(failure)) continue;

      steps = fewer;
      shortest = outcome;
    }
  }
  return shortest;
}
