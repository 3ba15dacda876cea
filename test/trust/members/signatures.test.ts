// False signatures, with the real keys and the rules of a real Pi.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import test from "node:test";
import { signChange } from "#api/client/changes";
import { linkTable } from "#feature/writers";
import { encodeSigned } from "#mesh/tables/register-write";
import { newIdentity, TrustedPi } from "../trusted-pi.ts";

test("a change counts only with the signature of its signer, for its value and office", () => {
  const root = newIdentity();
  const honest = new TrustedPi(root, "honest");
  const hacked = honest.admit("hacked");
  const link = newIdentity().id;
  const key = linkTable.entryKey(link);
  const value = { name: "Wall", role: "view", endsMs: null };
  const change = { key, value, ...linkTable.nextOrder(hacked.context, key) };
  const ports = { hash: hacked.trust.mesh.key.hash, randomBytes, wallMs: Date.now };
  const genuine = signChange(root, root.id, change, ports);

  for (const signed of [
    signChange({ id: root.id, sign: hacked.identity.sign }, root.id, change, ports),
    signChange(root, hacked.id, change, ports),
    { ...genuine, json: JSON.stringify({ ...value, role: "use" }) },
    { ...genuine, version: genuine.version + 1 },
    genuine,
  ]) {
    const isGenuine = signed === genuine;
    assert.equal(linkTable.check(honest.context, signed).ok, isGenuine);

    const entry = hacked.write(key, encodeSigned(signed)).at(-1) ?? assert.fail();
    honest.hear(hacked);
    assert.equal(linkTable.get(honest.replica, link) !== undefined, isGenuine);
    assert.equal(linkTable.isForged(honest.replica, entry), !isGenuine);
  }
});

test("an entry counts only with the signature of its Pi", () => {
  const honest = new TrustedPi(newIdentity(), "honest");
  const other = honest.admit("other");
  const entry = other.write("note", Uint8Array.of(1)).at(-1) ?? assert.fail();
  const forged = { ...entry, signature: honest.trust.identity.sign(entry.body) };
  assert.equal(honest.replica.join(forged, 0, Date.now()).refusal, "forged");
  assert.equal(honest.replica.get(other.id, "note"), undefined);
  assert.ok(honest.replica.join(entry, 0, Date.now()).changed);
});
