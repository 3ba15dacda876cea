import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { encodeSigned, writeRecord } from "#mesh/tables/register-write";
import type { LogDocument } from "#office/access/schemas";
import { LOG_SLOTS, logTable } from "#office/access/tables";
import type { AlertDocument } from "#office/alerts/schemas";
import { endingChange } from "#trust/members/changes";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";
import { signAt } from "../../support/office-site.ts";
import { sentencesOf } from "../../support/problems.ts";

const olivia = simSigner("Olivia");
const TARGET = "target/lab/temperature";
const PUT_TARGET = "PUT /v1/targets/lab/temperature";
const target = (value: number) => [{ key: TARGET, value: { value, before: null } }];

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await lab.change([{ key: "owner", value: { name: "Olivia", key: olivia.id } }]);
  await office.run(5_000);
  return { office, lab, hall };
}

async function lines(pi: MemoryPi): Promise<string[]> {
  const rows = await pi.call<LogDocument[]>("GET /v1/log");
  return rows.map(({ kind, who, pi_name, key, value, deleted }) => {
    const what = deleted ? "deleted" : (Object(value).value ?? "changed");
    return `${kind} ${who} ${pi_name} ${key.replace(/did:.*/, "KEY")} ${what}`;
  });
}

test("every Pi shows who changed what through which Pi, and no deleted name", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  const link = `link/${simSigner("link").id}`;
  const steps = [
    () => hall.change(target(20), olivia),
    () => lab.call(PUT_TARGET, { value: 22 }, { ip: "10.0.0.7" }),
    () =>
      hall.change([{ key: link, value: { name: "Zacharias", role: "use", endsMs: null } }], olivia),
    () => lab.change([{ key: link }], olivia),
  ];
  for (const step of steps) await step().then(() => office.run(2_000));
  assert.deepEqual(await lines(lab), [
    "administrator Olivia lab-pi link/KEY deleted",
    "administrator Olivia hall-pi link/KEY changed",
    `visitor 10.0.0.7 lab-pi ${TARGET} 22`,
    `administrator Olivia hall-pi ${TARGET} 20`,
    "recovery-key null lab-pi owner changed",
  ]);
  assert.deepEqual(await hall.call("GET /v1/log"), await lab.call("GET /v1/log"));
  const stored = logTable.rows(lab.context.replica).map(({ value }) => Buffer.from(value.write));
  assert.ok(!stored.some((bytes) => bytes.includes("Zacharias")));
});

test("a hacked Pi can't put words in an administrator's mouth", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  const genuine = signAt(hall.context, { key: TARGET, value: { value: 20, before: null } }, olivia);
  const json = JSON.stringify({ value: 28, before: null });
  const unsigned = { version: 1, wallMs: 1, counter: 0, seen: [], below: 0, who: "Olivia" };
  const rows = [
    { key: TARGET, write: encodeSigned({ ...genuine, json }) },
    { key: TARGET, write: encodeSigned({ ...genuine, json: undefined }) },
    { key: "target/hall/temperature", write: encodeSigned(genuine) },
    { key: TARGET, write: encodeSigned(genuine), hash: new Uint8Array(32) },
    { key: "administrators", write: writeRecord.encode(unsigned) },
    { key: TARGET, write: writeRecord.encode({ ...unsigned, json }) },
  ];
  for (const [slot, { write = new Uint8Array(), ...row }] of rows.entries()) {
    const key = { of: "administrators", slot } as const;
    assert.ok(logTable.set(hall.context, key, { ...row, count: slot, write }).ok);
  }
  await office.run(2_000);
  assert.deepEqual(await lines(lab), [
    "recovery-key null lab-pi owner changed",
    `visitor null hall-pi ${TARGET} 28`,
  ]);

  const stranger = signAt(hall.context, { key: "room/lab", value: {} }, simSigner("Stranger"));
  const write = encodeSigned(stranger) ?? new Uint8Array();
  logTable.set(hall.context, { of: "others", slot: 0 }, { key: stranger.key, count: 0, write });
  const all = await hall.call<LogDocument[]>("GET /v1/log");
  const verified = all.filter(({ is_verified }) => is_verified).map(({ key }) => key);
  assert.deepEqual([all.length, verified], [3, ["owner"]]);
});

test("the log is bounded, and visitors can't push out what administrators did", async (context) => {
  const { lab } = await twoPis(context);
  await lab.change(target(18), olivia);
  for (let count = 0; count < LOG_SLOTS + 20; count++) {
    await lab.call(PUT_TARGET, { value: 20 + (count % 2) }, { from: "machine" });
  }
  const all = await lines(lab);
  assert.equal(all.length, LOG_SLOTS + 2);
  assert.ok(all.includes(`administrator Olivia lab-pi ${TARGET} 18`));
});

test("a Pi's log gets shorter when the office grows, and keeps the newest rows", async (context) => {
  const { lab } = await twoPis(context);
  const { replica } = lab.context;
  const counts = () => logTable.rows(replica).map(({ value }) => value.count);
  for (let count = 0; count < 30; count++) await lab.change(target(18 + (count % 2)), olivia);

  const origins = [...replica.origins()];
  context.mock.method(replica, "origins", () => Array(100).fill(origins).flat());
  await lab.change(target(21), olivia);
  context.mock.restoreAll();

  const kept = counts().toSorted((left, right) => left - right);
  assert.deepEqual(kept, [23, 24, 25, 26, 27, 28, 29, 30, 31, 32]);
});

test("a change of the administrators that was lost in a cut is reported", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  const list = async (pi: MemoryPi, ...names: string[]) => {
    const value = names.map((name) => ({ name, key: simSigner(name).id }));
    await pi.change([{ key: "administrators", value }], olivia);
    await office.run(5_000);
  };
  const warning = async () =>
    sentencesOf(await lab.call<AlertDocument[]>("GET /v1/alerts"), "administrators-change-lost");
  await list(lab, "Bea");
  const heal = office.cut([lab], [hall]);
  await lab.change([{ key: `removed-key/${simSigner("Bea").id}`, value: true }], olivia);
  await list(lab);
  await list(hall, "Bea", "Dora");
  heal();
  await office.run(120_000);
  assert.match(await warning(), /a new one may be missing/);
  const target = [{ key: "room/lab", value: { floor: "1" } }];
  await assert.rejects(hall.change(target, simSigner("Bea")), { status: 403 }, "Bea stays out");
  await hall.change(target, simSigner("Dora"));
  await list(lab, "Dora");
  assert.equal(await warning(), "");
});

test("the removal of a Pi or a code is shown as verified", async (context) => {
  const { lab } = await twoPis(context);
  const { id } = simSigner("stolen");
  const registers = ["revoked-code", "removed-pi"] as const;
  await lab.change(
    registers.map((name) => endingChange(name, id, olivia.id)),
    olivia,
  );

  const rows = await lab.call<LogDocument[]>("GET /v1/log");
  const removals = rows.filter(({ key }) => key.includes(id));
  assert.deepEqual(
    removals.map((row) => row.is_verified),
    [true, true],
  );
});
