// People with a right of their own try to take rights from those above them.
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { base64urlnopad } from "@scure/base";
import { signChange } from "#api/client/changes";
import { bytesToSign, type SignedChange, valueHash } from "#base/change";
import { keyOfNodeId } from "#base/id";
import { administratorsTable, linkTable } from "#feature/writers";
import { ONLY } from "#mesh/tables/keys";
import { orderRecord } from "#mesh/tables/register-write";
import { carryChanges } from "#office/access/changes";
import { SIM_RECOVERY_KEY, simHash, simSigner } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { signAt, simSigning } from "../../support/office-site.ts";

const olivia = simSigner("Olivia");
const bea = simSigner("Bea");
const rui = simSigner("Rui");
const OFFICE = SIM_RECOVERY_KEY.id;
const NOBODY = { key: "administrators", value: [] };

const link = (id: string, endsMs: number | null = null) => ({
  key: `link/${id}`,
  value: { name: "Rui", role: "use", endsMs },
});

async function officeOfOlivia(context: TestContext) {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await pi.change([{ key: "owner", value: { name: "Olivia", key: olivia.id } }]);
  await pi.change([{ key: "administrators", value: [{ name: "Bea", key: bea.id }] }], olivia);
  return pi;
}

/** The body with which the owner signs changes again. */
function again(changes: readonly SignedChange[]) {
  const signed = changes.map((one) => {
    const next = { ...one, version: one.version + 1 };
    const signature = olivia.sign(bytesToSign(OFFICE, next, valueHash(one, simHash)));
    return {
      key: next.key,
      version: next.version,
      was: one.version,
      signature: base64urlnopad.encode(signature),
    };
  });
  return { signer: olivia.id, changes: signed };
}

test("an ended link with the key of the owner, or the recovery key, stops neither", async (context) => {
  const pi = await officeOfOlivia(context);
  await pi.change([link(olivia.id, 0), link(OFFICE, 0)], bea);
  await pi.change([link(rui.id)]);
  await pi.change([NOBODY], olivia);
  assert.deepEqual(administratorsTable.get(pi.context.replica, ONLY), []);
});

test("a Pi refuses a version that no later change could beat", async (context) => {
  const pi = await officeOfOlivia(context);
  const { clock } = pi.context;
  const change = { ...link(rui.id), ...linkTable.nextOrder(pi.context, link(rui.id).key) };
  const lastDay = { ...simSigning(clock), wallMs: () => Number.MAX_SAFE_INTEGER };
  const last = signChange(bea, OFFICE, change, lastDay);
  assert.throws(() => carryChanges(pi.context, [last]), /far in the future/);
  await pi.change([link(rui.id)], olivia);
});

test("a change that was replaced meanwhile is not signed again, and stops no other", async (context) => {
  const pi = await officeOfOlivia(context);
  const seen = [link(rui.id), link(bea.id)].map((one) => signAt(pi.context, one, bea));
  carryChanges(pi.context, seen);
  await pi.change([link(bea.id, 1)], bea);
  await pi.call("POST /v1/changes/again", again(seen));
  await pi.change([NOBODY], olivia);
  const links = linkTable.rows(pi.context.replica).map(({ key, who }) => [key, who]);
  assert.deepEqual(links, [[rui.id, "Olivia"]]);
});

test("a signed change can't replace one with a higher version by naming it in advance", async (context) => {
  const pi = await officeOfOlivia(context);
  const stamp = { wallMs: 0, counter: 0 };
  const owners = { ...stamp, origin: keyOfNodeId(olivia.id) ?? assert.fail(), version: 2 };
  const order = orderRecord.encode({ ...stamp, seen: [owners], below: 0 });
  const ports = { ...simSigning(pi.context.clock), wallMs: () => 0 };
  const hers = signChange(bea, OFFICE, { ...link(rui.id), after: 0, order }, ports);
  carryChanges(pi.context, [hers]);
  await pi.call("POST /v1/changes/again", again([hers]));
  assert.equal(linkTable.row(pi.context.replica, rui.id)?.who, "Olivia");
});
