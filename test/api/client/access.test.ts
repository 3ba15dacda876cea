// The client talks to a hacked Pi here, which answers whatever helps it.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import test from "node:test";
import { base64urlnopad } from "@scure/base";
import {
  addAdministrator,
  changesBy,
  fetchRecoveryKey,
  makeLink,
  type Session,
} from "#api/client/access";
import { signChange } from "#api/client/changes";
import { deviceToEdit } from "#api/client/edits";
import { type Key, keyOfSeed, newKey } from "#api/client/keys";
import { nameOwner, previewLeaving, removeAdministrator } from "#api/client/leaving";
import { seal } from "#api/client/sealing";
import { bytesToSign, valueHash } from "#base/change";
import type { NodeId } from "#base/id";
import type { SetDocument } from "#office/access/schemas";
import { recoveryKeyText } from "#office/access/shared/recovery-key";

const SEED = new Uint8Array(randomBytes(32));
const recovery = keyOfSeed(SEED);
const owner = newKey();
const bea = newKey();
const thief = newKey();
const hash = (bytes: Uint8Array) => createHash("sha256").update(bytes).digest();

function signed(
  signer: Key,
  key: string,
  value: unknown,
  after = 0,
  office = recovery.id,
): SetDocument {
  const change = { key, value, after, order: Uint8Array.of(1) };
  const one = signChange(signer, office, change, { hash, randomBytes, wallMs: () => after });
  return {
    key,
    deleted: false,
    signer: signer.id,
    version: one.version,
    order: base64urlnopad.encode(one.order),
    hash: base64urlnopad.encode(valueHash(one, hash)),
    signature: base64urlnopad.encode(one.signature),
    salt: base64urlnopad.encode(one.salt),
    json: one.json ?? "",
  };
}

const OWNER = signed(recovery, "owner", { name: "Olivia", key: owner.id });
const LIST = signed(owner, "administrators", [{ name: "Bea", key: bea.id }]);

/** The owner's session with a Pi that gives these answers, and all that she sends to it. */
function sessionWith(answers: Readonly<Record<string, unknown>>) {
  const all: Record<string, unknown> = {
    "/v1/changes?key=owner": [OWNER],
    "/v1/changes?key=administrators": [LIST],
    "/v1/access": { administrators: [{ name: "Bea", key: bea.id }] },
    "/v1/changes?key=recovery-key": [],
    "/v1/changes/order": { orders: [] },
    "/v1/changes/again": { lost: [] },
    "/v1/changes": [],
    "/v1/members": [],
    ...answers,
  };
  const sent: Record<string, { changes: { key: string; version: number }[] }> = {};
  const stored: string[] = [];
  const send: Session["send"] = async (_, path, body) => {
    Object.assign(sent, { [path]: body });
    if (path === "/v1/changes") stored.push(...(sent[path]?.changes ?? []).map(({ key }) => key));
    return all[path];
  };
  return { session: { office: recovery.id, key: owner, send }, sent, stored };
}

test("the owner signs no list of administrators that a Pi made up or changed", async () => {
  const withThief = [{ name: "Bea", key: thief.id }];
  for (const list of [
    signed(thief, "administrators", withThief),
    { ...LIST, signature: "" },
    { ...LIST, json: JSON.stringify(withThief) },
  ]) {
    const { session, sent } = sessionWith({ "/v1/changes?key=administrators": [list] });
    const adding = addAdministrator(session, { name: "Carl", key: newKey().id });
    await assert.rejects(adding, /false signature/);
    assert.equal(sent["/v1/changes"], undefined);
  }
});

test("the owner signs again only what an administrator or her link was allowed to", async () => {
  const rui = newKey();
  const hers = [
    signed(bea, "target/lab/temperature", 21, 40),
    signed(bea, "administrators", [{ name: "Bea", key: bea.id }]),
    signed(bea, "owner", { name: "Bea", key: bea.id }),
    signed(bea, `link/${rui.id}`, { name: "Rui", role: "use", endsMs: null, room: "lab" }),
  ];
  const { salt: _, json: __, ...hidden } = signed(bea, `link/${thief.id}`, { role: "use" });
  const his = [
    "device/lab/heater",
    "target/hall/co2",
    "thermostat/lab/hours",
    "thermostat/lab/mode",
  ];
  const path = `/v1/changes?by=${bea.id}`;
  const { session, sent } = sessionWith({
    [path]: [...hers, hidden],
    "/v1/changes": [...hers, ...his.map((key) => signed(rui, key, "off"))],
  });
  await removeAdministrator(session, await previewLeaving(session, bea.id));
  const again = sent["/v1/changes/again"]?.changes.map(({ key, version }) => [key, version]);
  // With a newer version, a change that the Pi kept from long ago would win.
  assert.deepEqual(again, [
    ["target/lab/temperature", 42],
    ["thermostat/lab/mode", 2],
  ]);

  const forged = { ...signed(thief, "link/x", {}), signer: bea.id };
  const lied = sessionWith({ [path]: [forged], [`/v1/changes?by=${thief.id}`]: [] });
  await assert.rejects(changesBy(lied.session, bea.id), /false signature/);
  await assert.rejects(previewLeaving(lied.session, thief.id), /not on the list/);
});

test("only the owner opens the sealed recovery key, and she notices a false one", async () => {
  const opened = (seed: Uint8Array, to: Key) =>
    fetchRecoveryKey(sessionWith({ "/v1/recovery-key": { sealed: seal(seed, to.id) } }).session);
  assert.equal(await opened(SEED, owner), recoveryKeyText(SEED));
  await assert.rejects(opened(SEED, bea), /only the owner/);
  await assert.rejects(opened(new Uint8Array(32), owner), /only the owner/);
});

/** The one change that a session has sent, and whether it is signed for an office. */
function sentChange(sent: Record<string, { changes: object[] }>) {
  const one = sent["/v1/changes"]?.changes[0] as Required<SetDocument>;
  const bytes = (text: string) => Buffer.from(text, "base64url");
  const hashed = valueHash({ json: one.json, salt: bytes(one.salt) }, hash);
  const isFor = (office: NodeId) => {
    const body = bytesToSign(office, { ...one, order: bytes(one.order) }, hashed);
    return base64urlnopad.encode(owner.sign(body)) === one.signature;
  };
  return { version: one.version, isFor };
}

test("a list that was checked with a false office's key is not signed for the true one", async () => {
  const { session, sent } = sessionWith({
    "/v1/changes?key=owner": [signed(thief, "owner", { name: "O", key: owner.id }, 0, thief.id)],
    "/v1/changes?key=administrators": [
      signed(thief, "administrators", [{ name: "Bea", key: thief.id }], 0, thief.id),
    ],
  });
  await addAdministrator({ ...session, office: thief.id }, { name: "Carl", key: newKey().id });
  assert.equal(sentChange(sent).isFor(recovery.id), false);
  assert.equal(sentChange(sent).isFor(thief.id), true);
});

test("a Pi gets no list or link signed that would beat a later removal", async () => {
  const orders = [{ after: Date.now() + 2 ** 44, order: "" }];
  for (const step of [
    (session: Session) => addAdministrator(session, { name: "Carl", key: newKey().id }),
    (session: Session) => makeLink(session, { name: "Rui", role: "use", endsMs: null }),
  ]) {
    const { session, sent } = sessionWith({ "/v1/changes/order": { orders } });
    await step(session);
    assert.ok(sentChange(sent).version <= Date.now());
  }
});

test("the recovery key names an owner, also if no version beats a thief's list", async () => {
  const highest = signed(owner, "administrators", [], 2 ** 52);
  const { session, stored } = sessionWith({
    "/v1/access": { has_owner: true },
    "/v1/changes?key=administrators": [highest],
    "/v1/changes/order": { orders: [{ after: highest.version }] },
    [`/v1/changes?by=${owner.id}`]: [],
    [`/v1/changes?by=${recovery.id}`]: [],
  });
  await nameOwner({ ...session, key: recovery }, { ...session, key: bea }, "Bea");
  assert.deepEqual(stored, ["owner", "administrators"]);
});

test("a new owner has the recovery key wiped only if the former one has signed that", async () => {
  const storedWith = async (rows: readonly SetDocument[]) => {
    const { session, stored } = sessionWith({
      "/v1/access": { has_owner: true, administrators: [], recovery_key: "saved" },
      "/v1/changes?key=recovery-key": rows,
      [`/v1/changes?by=${owner.id}`]: [],
      [`/v1/changes?by=${recovery.id}`]: [],
    });
    await nameOwner({ ...session, key: recovery }, { ...session, key: bea }, "Bea");
    return stored.includes("recovery-key");
  };

  assert.equal(await storedWith([signed(owner, "recovery-key", "saved")]), true);
  assert.equal(await storedWith([]), false);
  assert.equal(await storedWith([signed(recovery, "recovery-key", { sealed: "" })]), false);
  assert.equal(await storedWith([signed(owner, "room/lab", "saved")]), false);
  await assert.rejects(storedWith([signed(thief, "recovery-key", "saved")]), /false signature/);
});

test("a heater that somebody else has signed is doubtful: she may have been removed", async () => {
  const isDoubtful = async (signer: Key, fields: object) => {
    const device = { platform: "shelly", name: "Plug", pi: "pi", room: "lab", ...fields };
    const { session } = sessionWith({
      "/v1/changes?key=device%2Fplug": [signed(signer, "device/plug", device)],
      "/v1/changes?key=successor%2Fpi": [],
    });
    return (await deviceToEdit(session, "plug", undefined)).isDoubtful;
  };

  assert.equal(await isDoubtful(bea, { safe: "on" }), true);
  assert.equal(await isDoubtful(bea, { kind: "heating" }), true);
  assert.equal(await isDoubtful(bea, {}), false);
  assert.equal(await isDoubtful(owner, { kind: "heating", safe: "on" }), false);
});
