import assert from "node:assert/strict";
import test from "node:test";
import { describeFault } from "../fault.ts";
import { randomPlan } from "../random-plan.ts";
import { planRandom, runPlan } from "../run-plan.ts";

/** The number of new seeds. Each takes up to 10 s, so only the long tests try many. */
const SEEDS = Number(process.env.SWARM_SEEDS ?? 2);
const FIRST_SEED = Number(process.env.SEED ?? 1_001);

/** Seeds that found a bug. */
const KNOWN = process.env.SEED === undefined ? [2, 5, 69, 130, 276, 2_677, 2_784, 2_796] : [];
const MORE = Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at);

const ALL = [...KNOWN, ...MORE];
const hashes = new Map<number, string>();

for (const seed of ALL) {
  test(`simulated faults with seed ${seed} violate no invariant`, () => {
    const { violation, plan, hash } = runPlan(randomPlan(planRandom(seed), seed));
    hashes.set(seed, hash);
    if (violation === undefined) return;
    const faults = plan.faults.map(describeFault).join("\n  ");
    assert.fail(
      `${violation.detail}\n  ${faults}\nTo replay it: npm run sim -- --seed ${seed} --log`,
    );
  });
}

test("the same seed gives the same event log, another seed a different one", () => {
  const [seed = 0] = ALL;
  assert.equal(runPlan(randomPlan(planRandom(seed), seed)).hash, hashes.get(seed));
  assert.equal(new Set(hashes.values()).size, ALL.length);
});
