import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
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
  for (const one of [...hidden, ...others]) assert.equal(visibleText(`a${one}b`), "a?b");
});

test("names and emoji stay as they are", () => {
  for (const name of ["Zoë Müller-Łuk", "李小龍", "👩🏽‍💻 Ana", "می‌خواهم", "क्‍ष", "21.5 °C"]) {
    assert.equal(visibleText(name), name);
    assert.equal(visibleJson(name), JSON.stringify(name));
  }
});

test("output keeps its lines, and on a terminal its own colours", () => {
  const text = `a\tb\r\n${ESC}[31;1mbad${ESC}[0m ${ESC}[2J\n`;
  assert.equal(visibleLines(text, "on"), `a\tb\r\n${ESC}[31;1mbad${ESC}[0m ?[2J\n`);
  assert.equal(visibleLines(text, "off"), "a\tb\r\n?[31;1mbad?[0m ?[2J\n");
});

test("JSON with hidden characters means the same, and shows none", () => {
  fc.assert(
    fc.property(fc.jsonValue(), fc.string({ unit: "binary" }), (value, text) => {
      const json = visibleJson({ value, text }, 2);
      assert.deepEqual(JSON.parse(json), JSON.parse(JSON.stringify({ value, text })));
      assert.equal(visibleLines(json, "off"), json);
    }),
  );
});

test("each text of a document is cleaned, also the names of its fields", () => {
  const document = { rooms: [{ [`a${ESC}`]: "b\nc", on: true, none: null, value: 21 }] };
  const cleaned = { rooms: [{ "a?": "b?c", on: true, none: null, value: 21 }] };
  assert.deepEqual(visibleDocument(document), cleaned);
});
