// A sequence consists of steps. Each step is one edit, and what goes wrong while it is made.

import { pick, randomInt, SeededRandom } from "#base/random";
import { type Choice, EDITS, type Edit } from "./edits.ts";
import type { Misfortune } from "./misfortunes.ts";

export interface Action {
  readonly edit: Edit;
  /** The devices, rooms and Pis to use. What is missing here is chosen at random. */
  readonly choices?: readonly Choice[];
  /** The seed for those random choices. */
  readonly seed?: number;
}

export interface Step extends Action {
  readonly misfortune?: Misfortune;
  /** The Pi that is off or cut off: 1, which is the default, or 2. */
  readonly pi?: number;
  /** Another edit, which is made through the Pi that is cut off. */
  readonly meanwhile?: Action;
}

const STEP_COUNT = 6;
/** Three steps in five have no misfortune, and one in five has a partition. */
const ODDS: readonly (Misfortune | undefined)[] = [
  ...Array<undefined>(9).fill(undefined),
  ...Array<Misfortune>(3).fill("a Pi is cut off"),
  "a Pi is off",
  "the plugs are away",
  "the plugs miss a command",
];

export function generateSteps(seed: number): Step[] {
  const random = new SeededRandom(seed);
  const action = (): Action => ({
    edit: pick(random, Object.keys(EDITS)) as Edit,
    seed: randomInt(random, 1_000_000),
  });

  return Array.from({ length: STEP_COUNT }, (): Step => {
    const misfortune = pick(random, ODDS);
    if (misfortune === undefined) return action();

    const step = { ...action(), misfortune, pi: 1 + randomInt(random, 2) };
    return misfortune === "a Pi is cut off" ? { ...step, meanwhile: action() } : step;
  });
}
