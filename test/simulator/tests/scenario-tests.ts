import test from "node:test";
import type { Scenario } from "../scenarios/scenario.ts";

const SEEDS = Number(process.env.SEEDS ?? 1);
const FIRST_SEED = Number(process.env.SEED ?? 1);

/**
 * The scenarios that `npm test` runs. They cover forwarding over several hops, and the repair of
 * the overlay and of the broadcast tree. The slow tests run the others.
 */
export const QUICK_SCENARIOS = [
  "small-views",
  "write-over-lossy-connections",
  "halves-with-one-hint",
  "crossed-dials",
  "tiny-meshes",
  "alone-for-long",
  "walk-with-nowhere-to-go",
  "late-reply",
  "half-open-connection",
  "bad-frames",
  "same-card-new-address",
  "restart-replaces-former-self",
  "cloned-card",
  "cards-of-one-image",
];

export function testScenario({ name, about, run }: Scenario): void {
  test(`scenario ${name}: ${about}`, () => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        run({ seed });
      } catch (error) {
        console.error(`To replay it: npm run sim -- --scenario ${name} --seed ${seed} --log`);
        throw error;
      }
    }
  });
}
