import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { isSameName, tidyName } from "#base/text/name";
import { isRoomName, keyOfTypedName, roomKey } from "#base/text/room-name";

test("tidying removes what can't be seen, and keeps the rest", () => {
  const names = [
    [" Director’s\u00a0office\t\r\n", "Director’s office"],
    ["\u202aSea\u0301n\u202c", "Seán"],
    ["\ufeffKit\u00adchen\u200b ", "Kitchen"],
    ["会議室\u30001", "会議室 1"],
    ["👩\u200d💻 Lab ☕\ufe0f", "👩💻 Lab ☕\ufe0f"],
    ["Two\nlines", "Two\nlines"],
  ] as const;
  for (const [typed, tidy] of names) assert.equal(tidyName(typed), tidy);
});

test("names are the same regardless of case, accents, spacing and the style of punctuation", () => {
  assert.ok(isSameName("Seán O’Brien", " sean\u00a0 o'brien"));
  assert.ok(isSameName("Anne\u2011Marie D´Arc", "Anne-Marie D'Arc"));
  assert.ok(!isSameName("Room 1.1", "Room 11"));
  assert.ok(!isSameName("パン", "バン"));
});

test("tidying doesn't change the key of a name that was already valid", async () => {
  const characters = fc.constantFrom(..."aZ1  ’'-é\u0301ßє会☕\ufe0f");
  const names = fc.string({ unit: characters }).filter(isRoomName);
  await fc.assert(fc.asyncProperty(names, async (name) => keyOfTypedName(name) === roomKey(name)));
});
