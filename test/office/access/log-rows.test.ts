// The rows that the log leaves out, and the values that it does not show.
import assert from "node:assert/strict";
import test from "node:test";
import { bytesToSign, valueHash } from "#base/change";
import { encodeSigned, writeRecord } from "#mesh/tables/register-write";
import { carryChanges } from "#office/access/changes";
import { readLog } from "#office/access/log";
import { logTable } from "#office/access/tables";
import { phoneChange } from "#office/people/changes";
import { BY_MQTT } from "#office/people/phones";
import { simHash } from "../../simulator/trust.ts";
import type { MemoryPi } from "../../support/memory-office.ts";
import { signAt } from "../../support/office-site.ts";
import { BEA, linkOfRui, ownedPi, RUI, TARGET } from "./owned-office.ts";

const MAC = "02:00:00:00:00:01";
const PHONE = phoneChange(MAC, "Ana");

const rowsOf = (pi: MemoryPi, key: string) => readLog(pi.context).filter((row) => row.key === key);

const storedRows = (pi: MemoryPi, key: string) =>
  logTable.rows(pi.context.replica).filter(({ value }) => value.key === key);

function plant(pi: MemoryPi, slot: number, key: string, write: Uint8Array | undefined): void {
  const row = { count: slot, key, write: write ?? assert.fail() };
  assert.ok(logTable.set(pi.context, { of: "others", slot }, row).ok);
}

function unsigned(wallMs: number, value: unknown, who?: string): Uint8Array {
  const json = JSON.stringify(value);
  return writeRecord.encode({ version: 1, wallMs, counter: 0, seen: [], below: 0, json, who });
}

test("the log has no row about a person's phone, and none twice", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([PHONE]);
  assert.deepEqual([storedRows(pi, PHONE.key), rowsOf(pi, PHONE.key)], [[], []]);

  const signed = signAt(pi.context, TARGET, BEA);
  carryChanges(pi.context, [signed]);
  carryChanges(pi.context, [signed]);
  assert.equal(storedRows(pi, TARGET.key).length, 1);
});

test("the changes of a link can't push out those of administrators", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([linkOfRui()]);
  await pi.change([TARGET], RUI);
  const slots = storedRows(pi, TARGET.key).map(({ key }) => key);
  assert.deepEqual(slots, [{ of: "others", slot: 0 }]);
  assert.equal(rowsOf(pi, TARGET.key)[0]?.kind, "link");
});

test("the log skips a hacked Pi's junk, and names a phone only by its registration", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([PHONE]);
  plant(pi, 0, "unknown/key", unsigned(1, 1));
  plant(pi, 1, TARGET.key, Uint8Array.of(255));
  plant(pi, 2, TARGET.key, unsigned(2, "no target"));
  plant(pi, 3, TARGET.key, unsigned(3, TARGET.value, MAC));
  plant(pi, 4, TARGET.key, unsigned(4, TARGET.value, BY_MQTT));
  const authors = rowsOf(pi, TARGET.key).map(({ kind, who }) => `${kind} ${who}`);
  assert.deepEqual(authors, ["mqtt null", "phone Ana"]);
});

test("the row of a replaced link does not show the value of its successor", async (context) => {
  const pi = await ownedPi(context);
  await pi.change([linkOfRui(1)]);
  await pi.office.run(1_000);
  await pi.change([linkOfRui(2)]);
  const values = rowsOf(pi, linkOfRui().key).map(({ value }) => value);
  assert.deepEqual(values, [linkOfRui(2).value, undefined]);
});

test("a stranger's row is never shown as the value that a change replaced", async (context) => {
  const pi = await ownedPi(context);
  const first = signAt(pi.context, TARGET, BEA);
  carryChanges(pi.context, [first]);
  await pi.office.run(1_000);
  await pi.change([{ ...TARGET, value: { value: 19, before: null } }], BEA);
  assert.deepEqual(rowsOf(pi, TARGET.key)[0]?.before, TARGET.value);

  const lie = { ...first, json: JSON.stringify({ value: 28, before: null }), signer: RUI.id };
  const body = bytesToSign(pi.context.meshId, lie, valueHash(lie, simHash));
  logTable.delete(pi.context, storedRows(pi, TARGET.key)[0]?.key ?? assert.fail());
  plant(pi, 0, TARGET.key, encodeSigned({ ...lie, signature: RUI.sign(body) }));
  const rows = rowsOf(pi, TARGET.key).map(({ is_verified, before }) => [is_verified, before]);
  assert.deepEqual(rows, [
    [true, undefined],
    [false, null],
  ]);
});

test("one answer has at most 500 rows", async (context) => {
  const pi = await ownedPi(context);
  for (let count = 0; count < 510; count++) {
    const signed = signAt(pi.context, { key: `room/r${count}`, value: {} });
    pi.context.mesh.write(signed.key, encodeSigned(signed), "batched");
  }
  assert.equal(readLog(pi.context).length, 500);
});
