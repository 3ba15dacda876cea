// Puts back bugs that Watercooler once had, one at a time, and expects the histories to find them.

import assert from "node:assert/strict";
import test from "node:test";
import { runPlanted } from "../../simulator/tests/plant.ts";
import { MISTAKES } from "./mistakes.ts";

const WORKER = new URL("./planted-worker.ts", import.meta.url);
const SEED_MAX = 200;

for (const [name, mistake] of Object.entries(MISTAKES)) {
  test(`the histories notice that ${name}`, async (context) => {
    const fault =
      (await runPlanted(mistake, WORKER, { seedMax: SEED_MAX })) ?? "No history failed.";

    assert.match(fault, mistake.fault);
    context.diagnostic(fault);
  });
}
