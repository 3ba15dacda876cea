import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { promisify } from "node:util";
import { loadOrMintCertificate } from "#trust/keys/certificate";
import { createSecret, type Identity, loadOrCreateIdentity } from "#trust/keys/identity";
import { makeFolder } from "#trust/keys/make-folder";
import { membershipPath, readMembership } from "#trust/members/membership-file";
import { inRepository, WITH_TSX } from "../../support/repository.ts";

const MINT = inRepository("dist/app/mint-certificate.js");
const STARTERS = 6;

function folder(t: TestContext): string {
  const made = mkdtempSync(join(tmpdir(), "watercooler-trust-"));
  t.after(() => rmSync(made, { recursive: true, force: true }));
  return made;
}

function identityIn(dir: string): Identity {
  const identity = loadOrCreateIdentity(dir);
  assert.ok(identity.ok, identity.ok ? "" : identity.error);
  return identity.value;
}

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

test("processes that first start at the same time end up with the same identity", async (t) => {
  const dir = folder(t);
  const source = `
    import { loadOrCreateIdentity } from ${JSON.stringify(inRepository("src/trust/keys/identity.ts"))};
    const [dir, startMs] = process.argv.slice(1);
    while (Date.now() < Number(startMs));
    const identity = loadOrCreateIdentity(dir);
    console.log(identity.value.id);`;

  // A process starts within a second. A late one reads the existing key, which is correct too.
  const startMs = String(Date.now() + 1_000);
  const args = [WITH_TSX, "--input-type=module", "-e", source, dir, startMs];
  const runs = await Promise.all(
    Array.from({ length: STARTERS }, () => promisify(execFile)(process.execPath, args)),
  );
  assert.equal(new Set(runs.map(({ stdout }) => stdout.trim())).size, 1);
  assert.deepEqual(readdirSync(dir), ["identity.pem"]);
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

test("a certificate is replaced if it is missing, damaged, unreadable or for another key", async (t) => {
  const dir = folder(t);
  const identity = identityIn(dir);
  const path = join(dir, "identity.crt");
  const load = async (owner: Identity) => {
    const loaded = await loadOrMintCertificate(dir, owner, MINT);
    assert.ok(loaded.ok, loaded.ok ? "" : loaded.error);
    assert.equal(readFileSync(path, "utf8"), loaded.value);
    return loaded.value;
  };

  const first = await load(identity);
  assert.equal(await load(identity), first);

  writeFileSync(path, Buffer.from([0xff, 0xfe, 0x00]));
  await load(identity);

  rmSync(path);
  // A symbolic link to itself can't be opened, not even by root.
  symlinkSync(path, path);
  await load(identity);

  mkdirSync(join(dir, "other"));
  const other = identityIn(join(dir, "other"));
  await load(other);
  const again = await load(identity);
  assert.ok(again.startsWith("-----BEGIN CERTIFICATE-----"));
  assert.deepEqual(readdirSync(dir).sort(), ["identity.crt", "identity.pem", "other"]);
});

test("a folder that can't be created gives a one-line error instead of endless retries", () => {
  const made = makeFolder("/proc/nowhere/at/all");
  assert.ok(!made.ok);
  assert.match(made.error, /^Can't create the folder \/proc\/nowhere\/at\/all .*--data.*\.$/);
});
