import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { clonesAfter, histories, play } from "../clone-history.ts";

test("of two processes with a cloned card, one stops and no write is lost", async () => {
  await fc.assert(fc.property(histories, play), { numRuns: 300 });
});

test("a restart ends the alarm, also if the last entries of the copy arrive after it", () => {
  const step = <T>(type: T, process: number) => ({ type, process, key: "" });
  const pass = (from: number, to: number) => [
    ...Array.from({ length: 5 }, () => step("send" as const, from)),
    ...Array.from({ length: 5 }, () => step("receive" as const, to)),
    step("wait" as const, to),
  ];
  const steps = [...pass(0, 1), ...pass(1, 0), ...pass(0, 1), step("restart" as const, 0)];
  assert.deepEqual(clonesAfter([1, "other", steps]), []);
});
