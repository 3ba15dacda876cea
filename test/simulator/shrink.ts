import type { SimPlan } from "./random-plan.ts";
import { type RunResult, runPlan } from "./run-plan.ts";

/** Histories to try. They take some seconds to a minute. */
const TRIES_MAX = 80;

/** The same plan with only the faults at these positions, for `--only`. */
export function keepFaults(plan: SimPlan, places: readonly number[]): SimPlan {
  return { ...plan, faults: plan.faults.filter((_, place) => places.includes(place)) };
}

/**
 * Removes faults while the same invariant still fails (delta debugging: Zeller and Hildebrandt,
 * TSE 2002). Returns the positions of the faults that are needed.
 */
export function shrink(result: RunResult, run: typeof runPlan = runPlan): readonly number[] {
  const { plan, violation } = result;
  let needed = plan.faults.map((_, place) => place);
  let tries = 0;
  const stillFails = (places: readonly number[]) => {
    tries += 1;
    return run(keepFaults(plan, places)).violation?.invariant === violation?.invariant;
  };
  let size = Math.ceil(needed.length / 2);
  while (needed.length > 0 && tries < TRIES_MAX) {
    let removed = false;
    for (let from = 0; from < needed.length && tries < TRIES_MAX;) {
      const fewer = [...needed.slice(0, from), ...needed.slice(from + size)];
      if (stillFails(fewer)) {
        needed = fewer;
        removed = true;
      } else from += size;
    }
    if (size === 1 && !removed) break;
    size = Math.max(1, Math.floor(size / 2));
  }
  return needed;
}
