import assert from "node:assert/strict";
import { scryptSync } from "node:crypto";
import test from "node:test";
import { keyOfPassword, proposePassword } from "#api/client/passwords";

test("a key is scrypt of the password, however the name and the accents are typed", async () => {
  const salt = "watercooler administrator 1\0did:key:office\0jose silva";
  const cost = { N: 2 ** 15, r: 8, p: 3, maxmem: 2 ** 26 };
  const expected = scryptSync("caf\u00e9 com leite quente", salt, 32, cost).toString("base64url");
  const password = "cafe\u0301 com leite quente ";
  const key = await keyOfPassword({ office: "did:key:office", name: " JOSÉ  Silva", password });
  assert.equal(key.secret, expected);
});

test("a proposed password has six random words", async () => {
  const first = await proposePassword();
  const second = await proposePassword();
  assert.match(first, /^[a-z]{3,8}( [a-z]{3,8}){5}$/);
  assert.notEqual(first, second);
});
