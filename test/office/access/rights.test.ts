// Each sender gets what she may have, and no more.
import assert from "node:assert/strict";
import test from "node:test";
import { base64urlnopad } from "@scure/base";
import { err } from "#base/result";
import type { RequestSender } from "#feature/caller";
import { hasEnded } from "#office/access/changes";
import type { AccessDocument, SetDocument } from "#office/access/schemas";
import { labelChange } from "#office/network/changes";
import { phoneChange } from "#office/people/changes";
import { NORMAL_CONDITIONS } from "../../simulator/network.ts";
import { signAt } from "../../support/office-site.ts";
import { BEA, linkOfRui, OLIVIA, ownedPi, RUI, TARGET, VISITOR } from "./owned-office.ts";

const MAC = "02:00:00:00:00:01";
const visitors = (value: string) => ({ key: "setting/access.visitors", value: { value } });

test("only administrators read links, the log, signed changes and the sealed key", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([linkOfRui()]);
  const reads = ["recovery-key", "links", "log", "changes", "changes/of-visitors"];
  const requests = [
    ...reads.map((path) => `GET /v1/${path}`),
    "POST /v1/changes/check",
    "POST /v1/changes/again",
  ];
  for (const request of requests) {
    for (const sender of [VISITOR, { key: RUI.id }]) {
      await assert.rejects(pi.call(request, {}, sender), { status: 401 }, request);
    }
  }
  const order = pi.call("POST /v1/changes/order", { keys: [TARGET.key] }, { from: "elsewhere" });
  await assert.rejects(order, { status: 401 });
  await assert.rejects(pi.call("GET /v1/recovery-key"), { status: 404 });
});

test("the names of the administrators are hidden from those who may not view", async (context) => {
  const pi = await ownedPi(context);
  const seenBy = async (sender: Partial<RequestSender>) => {
    const access = await pi.call<AccessDocument>("GET /v1/access", undefined, sender);
    return [access.owner?.name, access.administrators.length, access.you.is_owner];
  };
  assert.deepEqual(await seenBy({ key: OLIVIA.id }), ["Olivia", 1, true]);
  assert.deepEqual(await seenBy({ key: BEA.id }), ["Olivia", 1, false]);
  assert.deepEqual(await seenBy({ from: "elsewhere" }), [undefined, 0, false]);
  await pi.call("GET /v1/people", undefined, VISITOR);

  await pi.change([visitors("none")]);
  assert.deepEqual(await seenBy(VISITOR), [undefined, 0, false]);
  assert.deepEqual(await seenBy({ from: "socket" }), ["Olivia", 1, false]);
});

test("a Pi vouches only for visitors who may use the office, and not too often", async (context) => {
  const pi = await ownedPi(context);
  const send = (sender: Partial<RequestSender>, change: object = TARGET) =>
    pi.call("POST /v1/changes", { changes: [change] }, sender);
  await assert.rejects(send({ key: BEA.id }), { status: 400 });
  await assert.rejects(send({ from: "socket" }, linkOfRui()), { status: 401 });
  await assert.rejects(send(VISITOR, { key: "unknown/key", value: 1 }), { status: 422 });

  const set = (sender: Partial<RequestSender>) =>
    pi.call("PUT /v1/targets/lab/temperature", { value: 21 }, sender);
  const flood = async (sender: Partial<RequestSender>, count: number) => {
    for (let sent = 0; sent < count; sent++) await set(sender);
  };
  await assert.rejects(flood(VISITOR, 31), { status: 429 });
  await assert.rejects(flood({ from: "machine" }, 200), { status: 429 });
  await set({ from: "socket" });

  // The table accepts unsigned targets while MQTT may set them.
  await pi.change([visitors("view")]);
  await pi.setOffice({ mqtt: { url: "mqtt://broker" } });
  await assert.rejects(send({ from: "socket" }), { status: 401 });
});

test("features check signed changes too, and those that are only tried", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([phoneChange(MAC, "Ana")]);
  const watch = [labelChange(MAC, { name: "Phone", watched: true })];
  await assert.rejects(pi.change(watch), { status: 409 });
  await assert.rejects(pi.call("POST /v1/changes/check", { changes: watch }), { status: 409 });

  await pi.change([visitors("view")]);
  const changes = [visitors("view"), linkOfRui()];
  const tried = await pi.call("POST /v1/changes/check", { changes });
  assert.deepEqual(tried, { keys: [linkOfRui().key] });
});

test("a link with an end has ended while no Pi knows the time", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([linkOfRui(pi.context.clock.wallMs() + 60_000)]);
  assert.equal(hasEnded(pi.context, RUI.id), false);
  pi.host.parts.clock.startIn1970();
  assert.equal(hasEnded(pi.context, RUI.id), true);
});

test("a link that has ended changes nothing with a change that it signed in time", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([linkOfRui(pi.context.clock.wallMs() + 60_000)]);
  const { signer, order, salt, signature, ...signed } = signAt(pi.context, TARGET, RUI);
  const texts = {
    order: base64urlnopad.encode(order),
    salt: base64urlnopad.encode(salt),
    signature: base64urlnopad.encode(signature),
  };
  const send = () =>
    pi.call("POST /v1/changes", { signer, changes: [{ ...signed, ...texts }] }, VISITOR);
  await send();
  pi.host.parts.clock.step(60_000);
  await assert.rejects(send(), { status: 403 });
});

test("the signed changes are listed by signer and key, and without secrets", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([phoneChange(MAC, "Ana"), TARGET], BEA);
  const listed = async (query: string) => {
    const all = await pi.call<SetDocument[]>(`GET /v1/changes?${query}`);
    return all.map(({ key, json, salt }) => [key, json !== undefined, salt !== undefined]).sort();
  };
  assert.deepEqual(await listed(`by=${BEA.id}`), [
    [`phone/${MAC}`, false, false],
    [TARGET.key, true, true],
  ]);
  assert.deepEqual(await listed("key=owner"), [["owner", true, true]]);
  assert.deepEqual(await pi.call("GET /v1/changes/of-visitors"), []);
});

test("honest changes name no Pi as a forger", async (context) => {
  const pi = await ownedPi(context);
  assert.deepEqual(
    pi.context.faults().filter(({ type }) => type === "change-forged"),
    [],
  );
});

test("root is no administrator on a Pi without the recovery key", async (context) => {
  const pi = await ownedPi(context);
  const { you } = await pi.call<AccessDocument>("GET /v1/access", undefined, { from: "socket" });
  assert.deepEqual([you.kind, you.role], ["root", "use"]);
});

test("changes are refused if the disk fails after the first one", async (context) => {
  const pi = await ownedPi(context);
  const { mesh } = pi.context;
  context.mock.method(mesh, "writeTogether", () => err("full" as const));
  await assert.rejects(pi.change([TARGET, linkOfRui()]), { status: 507 });
});

test("only their two Pis report different lists of administrators from a cut", async (context) => {
  const lab = await ownedPi(context);
  const { office } = lab;
  const pis = [lab, await office.add("hall-pi", "hall"), await office.add("attic-pi", "attic")];
  const warnedAfter = async (...lists: object[][]) => {
    await office.run(5_000);
    office.world.network.conditions = { ...NORMAL_CONDITIONS, latencyMs: [20, 20] };
    for (const [at, value] of lists.entries()) {
      // The frames of the first list are still on their way.
      await office.run(1);
      await pis[at]?.change([{ key: "administrators", value }], OLIVIA);
    }
    await office.run(5_000);
    return pis.map((pi) =>
      pi.context.faults().some(({ type }) => type === "administrators-change-lost"),
    );
  };
  assert.deepEqual(await warnedAfter([], []), [false, false, false]);
  assert.deepEqual(await warnedAfter([], [{ name: "Rui", key: RUI.id }]), [true, true, false]);
});
