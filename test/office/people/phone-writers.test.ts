// Tests who may register and remove a phone, through the real operations.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { ownersByMac } from "#office/network/owners";
import { peopleFeature } from "#office/people/feature";
import type { PersonDocument } from "#office/people/schemas";
import type { TargetDocument } from "#office/rooms/schemas";
import { MemoryOffice, type Sender } from "../../support/memory-office.ts";

const ANA = { name: "Ana", mac: "02:00:00:00:00:01", ip: "10.0.0.11" };
const RUI = { name: "Rui", mac: "02:00:00:00:00:02", ip: "10.0.0.12" };
const pathOf = ({ name, mac }: typeof ANA) => `/v1/people/${name}/hosts/${mac}`;

/** An office in which Ana and Rui have each registered their own phone. */
async function twoPhones(context: TestContext) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  context.mock.method(pi.use(peopleFeature), "hostOf", async ({ ip }: Sender) => {
    const { mac } = [ANA, RUI].find((phone) => phone.ip === ip) ?? {};
    return mac && { mac, ip, owner: ownersByMac(pi.context.replica).get(mac) };
  });
  const send = (request: string, sender: Sender) => pi.call(request, undefined, sender);
  const names = async () =>
    (await pi.call<PersonDocument[]>("GET /v1/people")).map(({ person }) => person);

  for (const phone of [ANA, RUI]) await send(`PUT ${pathOf(phone)}`, { ip: phone.ip });
  return { pi, send, names };
}

test("neither a visitor nor an API token can change somebody else's phone", async (context) => {
  const { pi, send, names } = await twoPhones(context);
  const token = await pi.createToken({ name: "Script", role: "use" });

  for (const sender of [{ ip: ANA.ip }, { ip: "10.0.0.99" }, token, { ...token, ip: ANA.ip }]) {
    await assert.rejects(send(`DELETE ${pathOf(RUI)}`, sender), { status: 403 });
    await assert.rejects(send("DELETE /v1/people/Rui", sender), { status: 403 });
    await assert.rejects(send(`PUT ${pathOf({ ...RUI, name: "Eve" })}`, sender), { status: 403 });
    await assert.rejects(pi.call("PATCH /v1/people/Rui", { name: "Eve" }, sender), { status: 403 });
  }
  assert.deepEqual(await names(), ["Ana", "Rui"]);
});

test("people can always remove their own phone, even if they may not register one", async (context) => {
  const { pi, send, names } = await twoPhones(context);

  await pi.setOffice({ access: { visitors: "view" } });
  await send(`DELETE ${pathOf(ANA)}`, { ip: ANA.ip });
  await assert.rejects(send(`PUT ${pathOf(ANA)}`, { ip: ANA.ip }), { status: 401 });

  await pi.setOffice({ access: { visitors: "none" } });
  assert.deepEqual(await names(), ["Rui"]);
  await send("DELETE /v1/me", { ip: RUI.ip });
  assert.deepEqual(await names(), []);
});

test("a target shows the name of a registered phone only until it is removed", async (context) => {
  const { pi, send } = await twoPhones(context);
  const path = "/v1/targets/lab/temperature";
  const who = async () => (await pi.call<TargetDocument>(`GET ${path}`)).who;

  await pi.call(`PUT ${path}`, { value: 21 }, { ip: ANA.ip });
  assert.equal(await who(), "Ana's phone");

  await send("DELETE /v1/me", { ip: ANA.ip });
  assert.equal(await who(), "a visitor");
  assert.doesNotMatch(JSON.stringify(await pi.call("GET /v1/audit-log")), /Ana/);

  await pi.call(`PUT ${path}`, { value: 22 }, { ip: ANA.ip });
  assert.equal(await who(), ANA.ip);
});
