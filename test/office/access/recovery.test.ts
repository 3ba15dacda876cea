import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { RequestSender } from "#feature/caller";
import { ownerTable, recoveryKeyTable } from "#feature/writers";
import { ONLY } from "#mesh/tables/keys";
import type { AccessDocument, SetDocument } from "#office/access/schemas";
import { ownerProof, setupCode } from "#office/access/shared/recovery-key";
import { REQUEST_SLOTS } from "#office/access/tables";
import { SIM_RECOVERY_KEY, simHash } from "../../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";
import { BEA, OLIVIA, VISITOR } from "./owned-office.ts";

const SEED = new Uint8Array(32).fill(1);
const CODE = setupCode(SEED, simHash);
const OWNER = { name: "Olivia", key: OLIVIA.id };
const RIVAL = { name: "Bea", key: BEA.id };

/** An office without an owner. Its first Pi has the recovery key. */
async function newOffice(context: TestContext) {
  const office = new MemoryOffice(context);
  const first = await office.add("lab-pi", "lab");
  const second = await office.add("hall-pi", "hall");
  const held = { seed: SEED, signer: SIM_RECOVERY_KEY, sealTo: (to: string) => `for ${to}` };
  first.recoveryKey.read = () => held;
  first.recoveryKey.wipe = () => {
    first.recoveryKey.read = () => undefined;
  };
  await office.run(3_000);
  return { office, first, second };
}

/** The status of the refusal, or 204. */
function ask(pi: MemoryPi, person: typeof OWNER, proof = ownerProof(CODE, person, simHash)) {
  return pi.call("POST /v1/owner", { ...person, proof }, VISITOR).then(
    () => 204,
    ({ status }) => status,
  );
}

const accessOf = (pi: MemoryPi, sender: Partial<RequestSender> = VISITOR) =>
  pi.call<AccessDocument>("GET /v1/access", undefined, sender);

test("only root sees the setup code, and it names one owner, whom its proof names", async (context) => {
  const { first, second } = await newOffice(context);
  assert.ok((await accessOf(first, { from: "socket" })).setup_link?.endsWith(CODE));
  assert.equal((await accessOf(second, { from: "socket" })).setup_link, undefined);
  assert.equal((await accessOf(first)).setup_link, undefined);
  assert.equal((await accessOf(first)).you.is_owner, false);
  assert.equal((await accessOf(second)).recovery_key, "unsaved");

  assert.equal(await ask(first, RIVAL, ownerProof("guessed", RIVAL, simHash)), 403);
  assert.equal(await ask(first, RIVAL, ownerProof(CODE, OWNER, simHash)), 403);
  assert.equal(await ask(first, OWNER), 204);
  assert.equal(await ask(first, RIVAL), 409);
  assert.equal((await accessOf(first, { from: "socket" })).setup_link, undefined);
  assert.equal((await accessOf(first)).recovery_key, "unsaved");
});

test("another Pi passes a few requests on, and gives up on a wrong code", async (context) => {
  const { office, second } = await newOffice(context);
  const guesses = Array.from({ length: REQUEST_SLOTS + 1 }, () => ask(second, RIVAL, "AAAA"));
  const statuses = await office.wait(Promise.all(guesses));
  assert.deepEqual(statuses, [...Array(REQUEST_SLOTS).fill(403), 429]);
  assert.equal(await office.wait(ask(second, OWNER)), 204);
  assert.deepEqual(ownerTable.get(second.context.replica, ONLY), OWNER);
});

test("the first Pi seals the recovery key to the owner once, and wipes it when she has saved it", async (context) => {
  const { office, first, second } = await newOffice(context);
  const sealed = () => recoveryKeyTable.row(second.context.replica, ONLY);
  await ask(first, OWNER);
  await office.run(2_000);
  const { signed, value } = sealed() ?? assert.fail("not sealed");
  assert.deepEqual(value, { to: OLIVIA.id, sealed: `for ${OLIVIA.id}` });
  assert.equal((await accessOf(second)).recovery_key, "unsaved");
  await office.run(1_000);
  assert.equal(sealed()?.signed?.version, signed?.version);
  assert.deepEqual(await second.call("GET /v1/recovery-key"), { sealed: `for ${OLIVIA.id}` });

  await second.change([{ key: "recovery-key", value: "saved" }], OLIVIA);
  await office.run(2_000);
  assert.equal(first.recoveryKey.read(), undefined);
  assert.equal((await accessOf(first)).recovery_key, "saved");
  // A new owner checks the signature of this value.
  const rows = (await first.call("GET /v1/changes")) as SetDocument[];
  assert.equal(rows.find(({ key }) => key === "recovery-key")?.json, '"saved"');
});
