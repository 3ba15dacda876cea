import assert from "node:assert/strict";
import test from "node:test";
import { backoffMs } from "#base/time/backoff";

test("the pause doubles with each retry, and stays at its limit however long a failure lasts", () => {
  const pauses = [0, 1, 2, 3, 1e6].map((retries) => backoffMs(retries, 5, 30));
  assert.deepEqual(pauses, [5, 10, 20, 30, 30]);
});
