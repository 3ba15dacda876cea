import assert from "node:assert/strict";
import test from "node:test";
import { playHistories } from "./history.ts";

test("in any history all Pis agree, removals hold, and removing a person changes no setting", async () => {
  const { people, subjects } = await playHistories(25);
  assert.ok(people > 12 && subjects > 50, `only ${people} people and ${subjects} others`);
});
