import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS } from "#base/time/time";
import { demoProblems } from "./demo-problems.ts";

test("a week of the demo raises no false alert", async (context) => {
  assert.deepEqual(await demoProblems(context, 0, 7 * DAY_MS), []);
});
