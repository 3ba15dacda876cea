import assert from "node:assert/strict";
import test from "node:test";
import { english } from "#dashboard/texts/english";
import { portuguese } from "#dashboard/texts/portuguese";
import { answerQuestion } from "#office/ask/ask";
import { OFFICE } from "../office/ask/office.ts";

test("the Pi understands each question that the search offers", async () => {
  for (const question of [...english.askExamples, ...portuguese.askExamples]) {
    assert.notEqual((await answerQuestion(question, OFFICE)).intent, "unknown", question);
  }
});
