import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { requestedNames } from "#office/network/owners";
import { requestTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { cookieFor } from "#office/people/cookie";
import type { CallerDocument } from "#office/people/schemas";
import { macOf, personOf, ScanningOffice, showsAll } from "../network/scanning-office.ts";

const ANA = macOf(1);
const IP = "10.0.1.50";
const CODE = "12345678";
const cookieWith = (code: string) => cookieFor({ person: "Ana", mac: ANA, code }).split(";")[0];

/**
 * Ana's phone is in the subnet of the Pi `near`. The Pi `far` only knows it from the MAC-to-IP map.
 */
async function twoSubnets(context: TestContext) {
  const office = new ScanningOffice(context);
  const cable = office.addLan("10.0.0.0/28");
  const wifi = office.addLan("10.0.1.0/26");
  const phone = wifi.add(ANA, IP);
  const [far] = await office.addPis(cable, 1);
  const [near] = await office.addPis(wifi, 1);
  await office.until("one map", () => showsAll([far, near], cable, wifi), MINUTE_MS);
  return { office, wifi, phone, far, near };
}

test("in another subnet, a colleague's IP address is not enough to act as their phone", async (context) => {
  const { office, wifi, phone, far } = await twoSubnets(context);
  const me = (cookie?: string) =>
    far.call<CallerDocument>("GET /v1/me", undefined, { ip: IP, cookie });
  await far.call(`PUT /v1/people/Ana/hosts/${ANA}?code=${CODE}`, undefined, { ip: IP });
  assert.equal((await me()).code, CODE, "she gets her first cookie");

  await office.memory.run(3 * MINUTE_MS);
  assert.equal((await me(cookieWith(CODE))).code, CODE);

  wifi.hosts.delete(phone);
  wifi.add(macOf(2), IP);
  for (const cookie of [undefined, cookieWith("00000000")]) {
    for (const request of ["GET /v1/me", "GET /v1/people/Ana/hosts", "DELETE /v1/people/Ana"]) {
      await assert.rejects(far.call(request, undefined, { ip: IP, cookie }), { status: 403 });
    }
  }

  await far.call("DELETE /v1/people/Ana", undefined, { ip: IP, cookie: cookieWith(CODE) });
  assert.equal(personOf(far, "Ana"), undefined);
});

test("in another subnet, nobody can act as a phone that was registered without a code", async (context) => {
  const { far } = await twoSubnets(context);
  await far.change([phoneChange(ANA, "Ana")]);
  await assert.rejects(far.call("GET /v1/me", undefined, { ip: IP }), { status: 403 });
});

test("a Pi that can't read its neighbour table doesn't identify callers from an old copy", async (context) => {
  const { office, near } = await twoSubnets(context);
  await near.change([phoneChange(ANA, "Ana", CODE)]);
  near.machine.failure = "ip neigh failed";
  await office.memory.run(2 * MINUTE_MS);

  const refused = assert.rejects(near.call("GET /v1/me", undefined, { ip: IP }), { status: 404 });
  await office.memory.run(2 * SECOND_MS);
  await refused;
});

test("a cookie with a wrong code reveals nothing, and guesses are limited", async (context) => {
  const { near } = await twoSubnets(context);
  const mac = macOf(2);
  await near.change([phoneChange(mac, "Rui", CODE)]);
  const former = async (person: string, code: string) => {
    const guest = { ip: IP, clientKey: IP, cookie: cookieFor({ person, mac, code }) };
    return (await near.call<CallerDocument>("GET /v1/me", undefined, guest)).former;
  };

  assert.equal(await former("Nobody", "00000000"), undefined);
  assert.equal(await former("Rui", "00000000"), undefined, "a guessed name isn't confirmed");
  assert.deepEqual(await former("Rui", CODE), { person: "Rui", mac, code: CODE });

  for (let guess = 0; guess < 30; guess++) await former("Rui", "00000000");
  assert.equal(await former("Rui", CODE), undefined);
});

test("a granted request isn't open again after its phone is removed", async (context) => {
  const { office, near } = await twoSubnets(context);
  const phone = { ip: IP };
  const readRequest = async () =>
    (await near.call<CallerDocument>("GET /v1/me", undefined, phone)).requested_for;
  await near.change([phoneChange(macOf(2), "Ana")]);
  await near.call("POST /v1/me/request", { person: "Ana" }, phone);
  assert.equal(await readRequest(), "Ana");

  await near.change([phoneChange(ANA, "Ana")]);
  await office.memory.run(SECOND_MS);
  await near.call("DELETE /v1/me", undefined, phone);
  assert.equal(await readRequest(), undefined);
});

test("a request can be declined through any Pi, made again, and withdrawn", async (context) => {
  const { office, near, far } = await twoSubnets(context);
  const phone = { ip: IP };
  const listOpen = () => [near, far].map((pi) => requestedNames(pi.context.replica).get(ANA));
  const ask = async () => {
    await near.call("POST /v1/me/request", { person: "Ana" }, phone);
    await office.memory.run(SECOND_MS);
    assert.deepEqual(listOpen(), ["Ana", "Ana"]);
  };
  const assertGone = async () => {
    await office.memory.run(2 * SECOND_MS);
    assert.deepEqual(listOpen(), [undefined, undefined]);
    for (const pi of [near, far]) assert.deepEqual(requestTable.rows(pi.context.replica), []);
  };
  await near.change([phoneChange(macOf(2), "Ana")]);

  for (const pi of [far, near]) {
    await ask();
    await pi.call(`DELETE /v1/network/${ANA}/request`);
    await assertGone();
  }

  await ask();
  await near.call("DELETE /v1/me/request", undefined, phone);
  await assertGone();

  // The Pi that stores the request is off, and doesn't bring the request back when it returns.
  await ask();
  await near.stop();
  await far.call(`DELETE /v1/network/${ANA}/request`);
  await office.memory.run(2 * MINUTE_MS);
  assert.equal(requestedNames(far.context.replica).size, 0);
  await near.start();
  await office.memory.run(2 * MINUTE_MS);
  await assertGone();
});
