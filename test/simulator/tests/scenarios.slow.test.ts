import { SCENARIOS } from "../scenarios/all.ts";
import { QUICK_SCENARIOS, testScenario } from "./scenario-tests.ts";

for (const scenario of SCENARIOS) {
  if (!QUICK_SCENARIOS.includes(scenario.name)) testScenario(scenario);
}
