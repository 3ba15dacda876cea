import assert from "node:assert/strict";
import test from "node:test";
import { checkHistories, parseSeeds } from "./search.ts";

/** Without these situations, the histories could pass while proving nothing. */
const SITUATIONS = [
  "on for thermostat",
  "on for frost",
  "on for rule",
  "on for override",
  "a relay that has to be on",
  "conflict of a device",
  "a removed Pi that returns",
];

test("in 20 random histories, no relay is on unasked and no change is silently lost", async (context) => {
  const tally = await checkHistories(parseSeeds("1-20"));

  context.diagnostic(JSON.stringify(tally));
  for (const situation of SITUATIONS) assert.ok(tally[situation], `No history had: ${situation}`);
});
