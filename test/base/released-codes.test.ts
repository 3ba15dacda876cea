// Version 0.3.0 made these texts. People have them on paper and in bookmarks.

import assert from "node:assert/strict";
import test from "node:test";
import { keyOfSecret, keyOfSeed, linkUrl } from "#api/client/keys";
import { parseNodeId } from "#base/id";
import { err, ok } from "#base/result";
import { recoveryKeyText, recoverySeed } from "#office/access/shared/recovery-key";
import { decodeJoinCode, encodeJoinCode, tagOf } from "#trust/members/join-code";

const SEED = Uint8Array.from({ length: 32 }, (_, at) => 255 - 7 * at);
const KEY = keyOfSeed(SEED);
const ID = "did:key:z6MkmtNK2JtsDcJ5DoETGTypqTdH382rxRzBCWi8RZngvUNc";
const LINK = "http://watercooler.local/#link=__jx6uPc1c7HwLmyq6Sdlo-IgXpzbGVeV1BJQjs0LSY";
const JOIN_CODE = "ZZWF3-TQ3VK-AWXHY-0Q6SA-Q94XJ-SQ70T-FDGDC-V2FDY";
const RECOVERY_KEY = "ZZWF3-TQ3VK-AWXHY-0Q6SA-Q94XJ-T7RH0-BTEDP-6AQJQ-A14M4-ESM5M-KES8R";

test("an id stays the same", () => {
  assert.equal(KEY.id, ID);
  assert.equal(parseNodeId(ID), ID);
  assert.equal(parseNodeId(ID.replace(/.$/, "0")), undefined);
});

test("a link stays the same, and has one spelling", () => {
  assert.equal(linkUrl("http://watercooler.local", KEY), LINK);
  assert.equal(keyOfSecret(LINK)?.id, ID);
  assert.equal(keyOfSecret(LINK.replace(/.$/, "Z")), undefined);
});

test("a join code stays the same", () => {
  const code = { secret: SEED.slice(0, 16), officeTag: tagOf(KEY.id) };
  assert.equal(encodeJoinCode(code), JOIN_CODE);
  assert.deepEqual(decodeJoinCode(JOIN_CODE), ok(code));
  assert.deepEqual(decodeJoinCode("u"), err('not a join code ("U" is not allowed): type it again'));
});

test("a recovery key stays the same, also with letters that look like digits", () => {
  const typed = RECOVERY_KEY.toLowerCase().replaceAll("0", "o").replaceAll("1", "l");
  assert.equal(recoveryKeyText(SEED), RECOVERY_KEY);
  assert.deepEqual(recoverySeed(typed), ok(SEED));
});
