import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { loadOrMintCertificate } from "#trust/keys/certificate";
import type { Identity } from "#trust/keys/identity";
import { makeFolder } from "#trust/keys/make-folder";
import { inRepository } from "../../support/repository.ts";
import { folder, identityIn } from "./key-folder.ts";

const MINT = inRepository("dist/app/mint-certificate.js");
const STARTERS = 6;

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
  const args = ["--input-type=module", "-e", source, dir, startMs];
  const runs = await Promise.all(
    Array.from({ length: STARTERS }, () => promisify(execFile)(process.execPath, args)),
  );
  assert.equal(new Set(runs.map(({ stdout }) => stdout.trim())).size, 1);
  assert.deepEqual(readdirSync(dir), ["identity.pem"]);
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
