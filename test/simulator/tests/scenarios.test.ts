import assert from "node:assert/strict";
import test from "node:test";
import { SCENARIOS } from "../scenarios/all.ts";
import { QUICK_SCENARIOS, testScenario } from "./scenario-tests.ts";

for (const name of QUICK_SCENARIOS) {
  testScenario(SCENARIOS.find((scenario) => scenario.name === name) ?? assert.fail(name));
}

test("scenario names are unique", () => {
  assert.equal(new Set(SCENARIOS.map(({ name }) => name)).size, SCENARIOS.length);
});
