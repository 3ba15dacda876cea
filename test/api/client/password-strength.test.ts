import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { isStrongPassword } from "#api/client/password-strength";
import { DEMO_OWNER } from "#demo/schemas";
import { inRepository } from "../../support/repository.ts";

const NAME = "Zbyšek Oyelaran-Quist";
const built = (path: string) => readFileSync(inRepository(path), "utf8");

test("a password that is short or easy to guess is refused", () => {
  for (const weak of [
    "kT9#vLq2$wXz8!",
    `kT9#vLq2${" ".repeat(20)}`,
    "passwordpassword",
    "ｐａｓｓｗｏｒｄｐａｓｓｗｏｒｄ",
    "p a s s w o r d 1 2 3",
    "Password1234567890!",
    "qwertyuiopasdfghjkl",
    "let me in please now",
    "euamominhafamilia",
    "W4terc00ler office 2026",
    "Zbyšek Oyelaran 1984",
    "zbysekoyelaranquist1",
    "Correct Horse Battery Staple",
    "🔑".repeat(20),
    DEMO_OWNER.password,
  ]) {
    assert.equal(isStrongPassword(weak, NAME), false, weak);
  }
});

test("unrelated words and the passwords of a password manager are accepted", () => {
  for (const strong of [
    "gravel otter plum sonnet kiosk",
    "janela tubarão cenoura violino areia",
    "x7Kq-2mZp-9vTb-4hRw",
    "kT9#vLq2$wXz8!m",
  ]) {
    assert.equal(isStrongPassword(strong, NAME), true, strong);
  }
  assert.equal(isStrongPassword("Zbyšek Oyelaran 1984", "Ana"), true);
});

test("only the start of a very long password is rated", () => {
  assert.equal(isStrongPassword("4@1!|7$5(0x".repeat(50_000), NAME), false);
  assert.equal(isStrongPassword(`${"a".repeat(100)}kT9#vLq2$wXz8!m`, NAME), false);
  assert.equal(isStrongPassword(`kT9#vLq2$wXz8!m${"a".repeat(500_000)}`, NAME), true);
});

test("a page that is only open does not load the estimator", () => {
  assert.doesNotMatch(built("dist/dashboard/files.json"), /password-strength/);
});

test("any character between the letters of a weak password leaves it weak", () => {
  for (const password of ["p+a+s+s+w+o+r+d+", "p/a/s/s/w/o/r/d/1", "pxaxsxsxwxoxrxdx"]) {
    assert.equal(isStrongPassword(password, "Ana"), false, password);
  }
});
