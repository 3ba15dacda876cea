import assert from "node:assert/strict";
import test from "node:test";
import { isPrivateMac, parseMac } from "#base/mac";
import { wordsOf } from "#base/text/words";

const MAC = "02:bb:00:00:0a:01";

test("a MAC address is parsed in the formats that phones, computers and switches use", () => {
  const spellings = [
    "02:BB:00:00:0A:01",
    "02-bb-00-00-0a-01",
    "2:bb:0:0:a:1",
    "02bb.0000.0a01",
    "02BB-0000-0A01",
    "02bb00-000a01",
    "02bb00:000a01",
    "02bb00000a01",
    "02 BB 00 00 0A 01",
    " 02:bb:00:00:0a:01\n",
    "\u200e02:bb:00:00:0a:01\u200f",
    "02‑bb‑00‑00‑0a‑01",
    "02：bb：00：00：0a：01",
  ];
  for (const text of spellings) assert.equal(parseMac(text), MAC, text);
  for (const text of ["2:bb:0:0:a:1", "02bb.0000.0a01", "02bb00000a01"]) {
    assert.deepEqual(wordsOf(`I am ${text}.`), ["i", "am", MAC], "also in chat");
  }
});

test("malformed, multicast, broadcast and all-zero MAC addresses are refused", () => {
  const wrong = ["3c:22:fb:01:02", "3c:22:fb:01:02:03:04", "phone", "", "3c:22:fb:01:02:0g"];
  const reserved = ["01:00:5e:00:00:01", "ff:ff:ff:ff:ff:ff", "33:33:00:00:00:16", "0:0:0:0:0:0"];
  const others = ["10.0.0.9", "fd00::9", "2bb.0.a01", "02bb:0000:0a01:02bb", "bb:00:00:0a:01"];
  for (const text of [...wrong, ...reserved, ...others])
    assert.equal(parseMac(text), undefined, text);
});

test("private addresses are recognized", () => {
  assert.equal(isPrivateMac("3c:22:fb:01:02:03"), false);
  assert.equal(isPrivateMac("da:a1:19:00:00:01"), true);
});
