import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { visibleDocument, visibleJson, visibleLines, visibleText } from "#base/text/visible-text";

const ESC = "\u001b";

test("hidden characters become question marks", () => {
  const hidden = [
    ESC,
    "\u009b",
    "\u007f",
    "\u202e",
    "\u2066",
    "\u200b",
    "\u200d",
    "\ufeff",
    "\u00ad",
  ];
  const others = ["\u2028", "\u3164", "\u{e0041}", "\ud800", "\n", "\t", "\r"];
  for (const character of [...hidden, ...others])
    assert.equal(visibleText(`a${character}b`), "a?b");
});

test("names and emoji stay as they are", () => {
  for (const name of ["Zoë Müller-Łuk", "李小龍", "👩🏽‍💻 Ana", "می‌خواهم", "क्‍ष", "21.5 °C"]) {
    assert.equal(visibleText(name), name);
    assert.equal(visibleJson(name), JSON.stringify(name));
  }
});

test("output keeps its tabs and line breaks, and keeps colour codes only if colour is on", () => {
  const text = `a\tb\r\n${ESC}[31;1mbad${ESC}[0m ${ESC}[2J\n`;
  assert.equal(visibleLines(text, "on"), `a\tb\r\n${ESC}[31;1mbad${ESC}[0m ?[2J\n`);
  assert.equal(visibleLines(text, "off"), "a\tb\r\n?[31;1mbad?[0m ?[2J\n");
});

test("hidden characters in JSON are escaped without changing its meaning", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.string({ unit: "binary" }), (value, text) => {
      const json = visibleJson({ value, text }, 2);
      assert.deepEqual(JSON.parse(json), JSON.parse(JSON.stringify({ value, text })));
      assert.equal(visibleLines(json, "off"), json);
    }),
  );
});

test("every string in a document is cleaned, including the field names", () => {
  const document = { rooms: [{ [`a${ESC}`]: "b\nc", on: true, none: null, value: 21 }] };
  const cleaned = { rooms: [{ "a?": "b?c", on: true, none: null, value: 21 }] };
  assert.deepEqual(visibleDocument(document), cleaned);
});
