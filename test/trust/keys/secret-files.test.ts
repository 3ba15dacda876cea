import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { ok } from "#base/result";
import { createSecret, loadOrCreateIdentity } from "#trust/keys/identity";
import { newOfficeKey } from "#trust/keys/office-key";
import { createSetupCode, SETUP_CODE_FILE, setupCodeFile } from "#trust/keys/setup-code-file";
import {
  isMarkedAsRemoved,
  membershipPath,
  readMembership,
  writeMembership,
} from "#trust/members/membership-file";
import { folder, identityIn } from "./key-folder.ts";

test("a key is created once, is only readable by its owner, and is reused afterwards", (t) => {
  const dir = folder(t);
  const made = identityIn(dir);
  assert.equal(identityIn(dir).id, made.id);
  assert.equal(statSync(join(dir, "identity.pem")).mode & 0o777, 0o600);
  assert.deepEqual(readdirSync(dir), ["identity.pem"]);
});

test("a secret that another process created meanwhile is kept and used", (t) => {
  const path = join(folder(t), "key");
  assert.equal(createSecret(path, "first"), "first");
  assert.equal(createSecret(path, "second"), "first");
  assert.equal(readFileSync(path, "utf8"), "first");
  assert.deepEqual(readdirSync(join(path, "..")), ["key"]);
});

test("a damaged key is left untouched, and its error says what to do", (t) => {
  const dir = folder(t);
  const path = join(dir, "identity.pem");
  for (const damaged of ["", "not a key", "-----BEGIN PRIVATE KEY-----\nAA"]) {
    writeFileSync(path, damaged);
    const identity = loadOrCreateIdentity(dir);
    assert.ok(!identity.ok);
    assert.match(identity.error, /^This Pi's key .+ is damaged .+\. Restore it from a backup, or/);
    assert.ok(!identity.error.includes("\n"));
    assert.equal(readFileSync(path, "utf8"), damaged);
  }

  writeFileSync(membershipPath(dir), '{"mesh": "did:key:zNobody"}');
  const membership = readMembership(dir);
  assert.ok(!membership.ok);
  assert.match(membership.error, /is damaged\. Restore it from a backup, or delete it and join/);
});

test("a setup code is random and private, and an empty or deleted file has no code", (t) => {
  const dir = folder(t);
  const path = join(dir, SETUP_CODE_FILE);
  const file = setupCodeFile(dir);
  createSetupCode(dir);
  const first = file.read();
  assert.match(first ?? "", /^[0-9a-f]{32}$/);
  assert.equal(statSync(path).mode & 0o777, 0o600);

  createSetupCode(dir);
  assert.notEqual(file.read(), first);
  file.delete();
  assert.equal(file.read(), undefined);
  writeFileSync(path, "\n");
  assert.equal(file.read(), undefined);
});

test("each new office has a key of its own", () => {
  assert.notEqual(newOfficeKey().id, newOfficeKey().id);
});

test("a membership keeps its removal, and a damaged one isn't mistaken for a missing one", (t) => {
  const dir = folder(t);
  assert.deepEqual(readMembership(dir), ok(undefined));

  const membership = { mesh: newOfficeKey().id, credential: Uint8Array.of(1, 2), contacts: ["a"] };
  writeMembership(dir, membership);
  assert.deepEqual(readMembership(dir), ok(membership));
  assert.equal(isMarkedAsRemoved(dir), false);
  writeMembership(dir, { ...membership, removed: true });
  assert.equal(isMarkedAsRemoved(dir), true);

  writeFileSync(membershipPath(dir), "{");
  assert.equal(readMembership(dir).ok, false);
});
