// Links and visitors try to fill a Pi, or to outlast their end.
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { SHARES } from "#mesh/protocol/replica/origin-limits";
import { hasEnded, vouchFor } from "#office/access/changes";
import { LINK_ROWS_MAX, SWEEP_MS, VISITOR_ROWS_MAX } from "#office/access/stored-shares";
import { phoneTable } from "#office/network/tables";
import { officeWallMs } from "#office/nodes/office-clock";
import { targetTable } from "#office/rooms/tables";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";
import { sentencesOf } from "../../support/problems.ts";

const rui = simSigner("Rui");
const eva = simSigner("Eva");
const ROOMS = Array.from({ length: 40 }, (_, at) => `room-${at}`);
const LAB = { room: "lab", kind: "temperature" } as const;

const link = (id: string, endsMs: number | null = null) => ({
  key: `link/${id}`,
  value: { name: "Rui", role: "use", endsMs },
});
const revocation = (id: string) => ({ key: `link/${id}` });
const target = (room: string, padding = "") => ({
  key: `target/${room}/temperature`,
  value: { value: 21, before: null, padding },
});
const rowsOf = ({ context }: MemoryPi, table: string) =>
  [...context.replica.live(`${table}/`)].length;

async function officeWithLinks(context: TestContext) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  const rooms = ROOMS.map((name) => ({ key: `room/${name}`, value: { name } }));
  await pi.change([link(rui.id), link(eva.id), ...rooms]);
  return { office, pi };
}

test("a link's deletion of nothing is not stored, or logged", async (context) => {
  const { pi } = await officeWithLinks(context);
  const logged = rowsOf(pi, "log");
  const deletions = Array.from({ length: 100 }, (_, at) => ({ key: `switch/lab/x-${at}` }));
  await pi.change(deletions, rui);
  assert.equal(rowsOf(pi, "switch"), 0);
  assert.equal(rowsOf(pi, "log"), logged);
});

test("a link fills only its own share, and revoking it frees that on all Pis", async (context) => {
  const { office, pi } = await officeWithLinks(context);
  const other = await office.add("hall-pi", "hall");
  // Each counts as 8 rows.
  const large = ROOMS.map((room) => target(room, "x".repeat(3_600)));
  const fitting = LINK_ROWS_MAX / 8;
  await assert.rejects(pi.change(large, rui), { status: 507 });
  assert.equal(rowsOf(pi, "target"), 0);
  await pi.change(large.slice(0, fitting), rui);
  await assert.rejects(pi.change([target("lab")], rui), { status: 507 });
  assert.match(sentencesOf(pi.context.faults(), "link-share-full"), /revoke it/);
  await pi.change(large.slice(0, 1), rui);
  await pi.change([target("lab")], eva);

  await office.run(2 * SWEEP_MS);
  assert.equal(rowsOf(other, "target"), fitting + 1);
  await other.change([revocation(rui.id)]);
  await office.run(3 * SWEEP_MS);
  assert.deepEqual([rowsOf(pi, "target"), rowsOf(other, "target")], [1, 1]);
  assert.equal(targetTable.get(other.context.replica, LAB)?.value, 21);
});

test("visitors with made-up phones fill only their share", async (context) => {
  const { pi } = await officeWithLinks(context);
  // Another table fills it faster, because a phone's row is private.
  for (let at = 0; at < VISITOR_ROWS_MAX; at++) {
    const key = { ...LAB, room: `made-up-${at}` };
    assert.ok(targetTable.setAsVisitor(pi.context, key, { value: 21, before: null }).ok);
  }
  const host = { mac: "3c:22:fb:01:02:03", ip: "10.0.0.9", owner: undefined };
  const phone = { key: `phone/${host.mac}`, value: { person: "Ana" } };
  assert.throws(() => vouchFor(pi.context, [phone], { host, ip: host.ip }), { status: 507 });
  assert.equal(phoneTable.rows(pi.context.replica).length, 0);
  assert.notEqual(sentencesOf(pi.context.faults(), "visitor-share-full"), "");
  await pi.change([target("lab")], rui);
});

test("links and visitors leave the last space of a Pi to administrators", async (context) => {
  const { pi } = await officeWithLinks(context);
  const { mesh, replica, self } = pi.context;
  for (let at = 0; (replica.state(self)?.filled ?? 1) < SHARES.guests; at++) {
    assert.ok(mesh.write(`filler/${at}`, new Uint8Array(7_000), "durable").ok);
  }
  await assert.rejects(pi.change([target("lab")], rui), { status: 507 });
  assert.equal(targetTable.setAsVisitor(pi.context, LAB, { value: 21, before: null }).ok, false);
  await pi.change([target("lab"), revocation(rui.id)]);
});

test("a link ends by the later of the office's clock and the Pi's own", async (context) => {
  const office = new MemoryOffice(context);
  const honest = await office.add("lab-pi", "lab");
  const nowMs = honest.context.clock.wallMs();
  await office.add("hall-pi", "hall");
  await office.run(MINUTE_MS);
  // The stamps of the other Pi are then 30 days behind.
  honest.host.parts.clock.step(30 * DAY_MS);
  await honest.change([link(rui.id, nowMs + 23 * DAY_MS), link(eva.id, nowMs + 31 * DAY_MS)]);
  assert.ok(officeWallMs(honest.context) < nowMs + DAY_MS);
  assert.equal(hasEnded(honest.context, rui.id), true);
  assert.equal(hasEnded(honest.context, eva.id), false);
});
