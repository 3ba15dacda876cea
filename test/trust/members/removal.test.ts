import assert from "node:assert/strict";
import test from "node:test";
import { utf8 } from "#base/bytes/bytes";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { JSON_BYTES_MAX } from "#mesh/tables/lww-map-write";
import { deviceTable } from "#office/devices/tables";
import { removedPiTable, STAYING_MAX } from "#office/nodes/tables";
import { fill } from "#test/support/full-pi";
import type { JoinCodeDocument } from "#trust/members/schemas";
import { idSuffix } from "#trust/members/tables";
import type { MemoryPi } from "../../support/memory-office.ts";
import {
  askToJoin,
  identityOf,
  membersAt,
  newCode,
  remove,
  TrustedOffice,
} from "../trusted-office.ts";

const WALL = { name: "Wall", role: "view" } as const;

const setTarget = (pi: MemoryPi, room: string, value: number) =>
  pi.call(`PUT /v1/targets/${room}/temperature`, { value });

async function targetAt(pi: MemoryPi, room: string): Promise<number> {
  return (await pi.call<{ value: number }>(`GET /v1/targets/${room}/temperature`)).value;
}

test("the values, revocations and admissions of a removed Pi stay", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const token = await first.createToken(WALL);
  const old = await office.admit(first, "old");
  const child = await office.admit(old, "child");
  const grandchild = await office.admit(child, "grandchild");
  const slow = askToJoin(old, "slow", await newCode(old));
  assert.ok(slow.ok);
  await setTarget(old, "first", 23);
  await old.call(`DELETE /v1/tokens/${token.id}`);
  await office.agree([first, old, child, grandchild]);

  await remove(grandchild, child);
  await office.agree([first, old, grandchild]);
  await remove(first, old);
  const staying = [first, grandchild, await office.start("slow", slow.value)];
  await office.agree(staying);

  for (const pi of staying) {
    assert.equal(await membersAt(pi), "first,grandchild,slow");
    assert.equal(await targetAt(pi, "first"), 23);
    await assert.rejects(pi.call("GET /v1/rooms", undefined, token), { status: 401 });
  }
  const member = await first.call<{ admitted_by: string }>(
    `GET /v1/nodes/${grandchild.host.id}/membership`,
  );
  assert.equal(member.admitted_by, child.host.id);
  await assert.rejects(remove(first, old), { status: 404 });
});

test("the devices of a removed Pi stay in their rooms", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const old = await office.admit(first, "old");
  await office.agree([first, old]);
  const settings = { platform: "push", pi: old.host.id };
  await first.change([
    deviceTable.change("desk", { ...settings, name: "Desk" }),
    deviceTable.change("wine", { ...settings, name: "Wine", room: "cellar" }),
  ]);

  await remove(first, old);

  const devices = await first.call<{ room: string }[]>("GET /v1/devices");
  assert.deepEqual(devices.map(({ room }) => room).sort(), ["cellar", "old"]);
});

test("Pis that a removed Pi admits in another partition are refused, but their values stay", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const old = await office.admit(first, "old");
  const witness = await office.admit(first, "witness");
  await office.agree([first, old, witness]);

  await first.stop();
  const late = await office.admit(old, "late");
  const later = await office.admit(late, "later");
  await setTarget(old, "old", 22);
  await setTarget(later, "witness", 24);
  await office.agree([old, witness, late, later]);

  const heal = office.partition([first], [old, witness, late, later]);
  await first.start();
  await remove(first, old);
  heal();
  await office.agree([first, witness]);
  await office.run(MINUTE_MS);

  for (const pi of [first, witness]) {
    assert.equal(await membersAt(pi), "first,witness");
    assert.deepEqual([await targetAt(pi, "old"), await targetAt(pi, "witness")], [22, 24]);
  }
  for (const pi of [late, later]) {
    await assert.rejects(pi.call("GET /v1/rooms"), { status: 410 });
  }
});

test("a Pi that was off for months accepts Pis that all joined later", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const off = await office.admit(first, "off");
  await off.stop();

  let newest = first;
  for (const name of ["second", "third", "fourth"]) {
    const successor = await office.admit(newest, name);
    await remove(successor, newest);
    await newest.stop();
    newest = successor;
  }

  await off.start();
  await office.agree([off, newest]);
  assert.equal(await membersAt(off), "fourth,off");
});

test("a Pi can only remove itself while connected to another, and a restart doesn't undo it", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  await assert.rejects(remove(first, first), { status: 409 });

  const second = await office.admit(first, "second");
  await setTarget(first, "second", 23);
  await remove(first, first);
  await office.run(10 * SECOND_MS);
  assert.equal(await membersAt(second), "second");
  assert.equal(await targetAt(second, "second"), 23);
  await assert.rejects(remove(second, second), { status: 409 });

  first.kill("powerCut");
  first.host.start();
  assert.ok(first.host.process?.node.isForgotten);
});

test("a Pi whose quota is full can still revoke, remove a Pi, and keep that Pi's revocations", async (t) => {
  const office = new TrustedOffice(t);
  const full = await office.first("full");
  const old = await office.admit(full, "old");
  const mine = await full.createToken(WALL);
  const theirs = await old.createToken(WALL);
  const other = await full.createToken(WALL);
  const code = await newCode(full);
  await office.agree([full, old]);
  await old.call(`DELETE /v1/tokens/${other.id}`);
  await office.agree([full, old]);
  await old.stop();

  fill(full);
  await assert.rejects(newCode(full), { status: 507 });

  await full.call(`DELETE /v1/tokens/${mine.id}`);
  await full.call(`DELETE /v1/tokens/${theirs.id}`);
  await full.call(`DELETE /v1/join-codes/${code.id}`);
  await remove(full, old);

  assert.equal(await membersAt(full), "full");
  assert.equal(
    (await full.call<JoinCodeDocument>(`GET /v1/join-codes/${code.id}`)).state,
    "revoked",
  );
  for (const token of [mine, theirs, other]) {
    await assert.rejects(full.call("GET /v1/rooms", undefined, token), { status: 401 });
  }
});

test("the largest possible removal record fits into one value", () => {
  const { id } = identityOf("pi");
  const staying = Array.from({ length: STAYING_MAX }, () => idSuffix(id));
  const json = JSON.stringify({ name: "\0".repeat(64), staying });

  assert.ok(utf8(json).length <= JSON_BYTES_MAX);
  assert.ok(removedPiTable.parse(removedPiTable.entryKey({ node: id, remover: id }), json).ok);
});

test("a removed Pi is still called by its name", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const old = await office.admit(first, "old");
  await old.call("PUT /v1/devices/desk", { platform: "push", name: "Desk" });
  await office.agree([first, old]);

  await remove(first, old);
  const [desk] = await first.call<{ node_name: string }[]>("GET /v1/devices");
  assert.equal(desk?.node_name, "old");
});
