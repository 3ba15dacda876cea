import assert from "node:assert/strict";
import test from "node:test";
import { english } from "../../src/dashboard/texts/english.ts";
import { portuguese } from "../../src/dashboard/texts/portuguese.ts";
import { answerQuestion } from "../../src/office/ask/ask.ts";
import { OFFICE } from "../office/ask/office.ts";

test("the Pi understands each question that the search offers", async () => {
  for (const question of [...english.askExamples, ...portuguese.askExamples]) {
    assert.notEqual((await answerQuestion(question, OFFICE)).intent, "unknown", question);
  }
});
