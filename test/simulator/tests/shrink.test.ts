import assert from "node:assert/strict";
import test from "node:test";
import type { SimPlan } from "../random-plan.ts";
import { randomPlan } from "../random-plan.ts";
import { planRandom, type RunResult } from "../run-plan.ts";
import { shrink } from "../shrink.ts";

test("a failure is reduced to the faults that cause it", () => {
  const full = randomPlan(planRandom(3), 3);
  const cause = full.faults[1];
  const other = full.faults.at(-1);
  const run = (plan: SimPlan): RunResult => {
    const isBroken = [cause, other].every((fault) => fault && plan.faults.includes(fault));
    const violation = isBroken ? { invariant: "an example", detail: "" } : undefined;
    const nothing = { atMs: 0, settledMs: 0, hash: "", events: 0, reached: new Map() };
    return { plan, violation, ...nothing };
  };
  assert.deepEqual(shrink(run(full), run), [1, full.faults.length - 1]);
});
