import assert from "node:assert/strict";
import { text as joinText } from "node:stream/consumers";
import test from "node:test";
import {
  decodeChunks,
  decodeText,
  encodingOfContentType,
  InvalidText,
  isEncoding,
} from "#base/text/decode-text";

const latin1 = (text: string) => Buffer.from(text, "latin1");
const NAME = "Mała sala’s 🌡";

/** The bytes, the encoding that is named, and the text. Invalid bytes have no text. */
const CASES: readonly (readonly [Buffer, string | undefined, string | undefined])[] = [
  [Buffer.from(""), undefined, ""],
  [Buffer.from("é"), undefined, "é"],
  [Buffer.from(NAME), undefined, NAME],
  [Buffer.from(`\ufeff${NAME}`), undefined, NAME],
  [Buffer.from(`\ufeff${NAME}`), "windows-1252", NAME],
  [Buffer.from(`\ufeff${NAME}`, "utf16le"), undefined, NAME],
  [Buffer.from(`\ufeff${NAME}`, "utf16le").swap16(), "utf-8", NAME],
  [latin1("Director\x92s \x80 \xb0C"), "windows-1252", "Director’s € °C"],
  [latin1("B\xfcro"), "ISO-8859-1", "Büro"],
  [latin1("Ma\xb3a sala"), "windows-1250", "Mała sala"],
  [latin1("\x89\xb7\x93x(\x81\x8e)"), "shift_jis", "温度(℃)"],
  [latin1("Ma\xb3a sala"), undefined, undefined],
  [Buffer.from(NAME).subarray(0, -1), undefined, undefined],
  [Buffer.from(NAME), "klingon", undefined],
];

test("bytes are read by their byte order mark, by the named encoding, or as strict UTF-8", () => {
  for (const [bytes, encoding, text] of CASES) assert.equal(decodeText(bytes, encoding), text);
});

test("a stream gives the same text, wherever its chunks end", async () => {
  for (const [bytes, encoding, text] of CASES) {
    for (const size of [1, 2, 3, 100]) {
      const chunks = Iterator.from(bytes.keys())
        .filter((index) => index % size === 0)
        .map((index) => bytes.subarray(index, index + size));
      const whole = joinText(decodeChunks(chunks, encoding));
      if (text === undefined) await assert.rejects(whole, InvalidText);
      else assert.equal(await whole, text);
    }
  }
});

test("a Content-Type header names the encoding of anything but JSON", () => {
  for (const [header, encoding] of [
    ["text/plain; charset=ISO-8859-1", "ISO-8859-1"],
    ['text/plain;format=fixed; Charset="latin2"', "latin2"],
    ["text/plain; charset=binary", undefined],
    ["application/json; charset=ISO-8859-1", undefined],
    ["text/plain", undefined],
    [undefined, undefined],
  ]) {
    assert.equal(encodingOfContentType(header), encoding, header);
  }
});

test("encodings have the names that browsers know", () => {
  assert.deepEqual(["UTF-8", "latin2", "cp1252", "excel", ""].filter(isEncoding), [
    "UTF-8",
    "latin2",
    "cp1252",
  ]);
});
