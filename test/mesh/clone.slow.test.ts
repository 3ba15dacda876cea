import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import SQLite from "better-sqlite3";
import type { NodeId } from "#base/id";
import { fault } from "#base/problems/fault";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import type { MeshDocument } from "#office/nodes/schemas";
import {
  agree,
  ClonedOffice,
  cloneAlarm,
  holdsFor,
  START_MS_MAX,
  valueAt,
} from "../support/cloned-office.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { faultsOf } from "../support/problems.ts";
import { until } from "../support/until.ts";
import { mountsMissing } from "./store/store-own-mounts.ts";

/** The guaranteed time. */
const NOTICED_MS_MAX = 10_000;
const SPREAD_MS_MAX = 20_000;
/** A false alarm would come when a former incarnation is merged, 0.3 s after its entries. */
const FALSE_ALARM_MS = 2_000;

const MACHINE_ID = "/etc/machine-id";
const SERIAL_NUMBER = "/proc/device-tree/serial-number";

/** The reason why a process can't simulate another machine, or false. */
function otherMachineMissing(): string | false {
  if (existsSync(SERIAL_NUMBER)) return "a board's serial number can't be replaced";
  return existsSync(MACHINE_ID) ? mountsMissing() : `needs ${MACHINE_ID}`;
}

interface Row {
  readonly body: Buffer;
  readonly signature: Buffer;
}

/** The dots and values of one origin in a node's store. */
function dotsOf(path: string, origin: NodeId): ReadonlyMap<string, string> {
  const db = new SQLite(path, { readonly: true, fileMustExist: true });
  try {
    const codec = createEntryCodec(new IdentityTable());
    const dots = new Map<string, string>();
    for (const { body, signature } of db
      .prepare<[], Row>("SELECT body, signature FROM entries")
      .iterate()) {
      const entry = codec.decode(new Uint8Array(body), new Uint8Array(signature));
      if (!entry.ok || entry.value.origin !== origin) continue;
      const { incarnation, seq } = entry.value.dot;
      dots.set(`${incarnation}.${seq}`, entry.value.body.toHex());
    }
    return dots;
  } finally {
    db.close();
  }
}

const isReady = async (node: NodeProcess) => node.log.includes(" ready ");

/**
 * Waits until all nodes report the clone. Returns the node that continues and the one that stopped.
 */
async function cloneNoticed(office: ClonedOffice): Promise<readonly [NodeProcess, NodeProcess]> {
  const tookMs = await until(
    "all nodes report the clone",
    () => holdsFor(office.nodes, async (node) => (await cloneAlarm(node)) !== undefined),
    NOTICED_MS_MAX,
  );
  console.log(`# all four nodes report the clone after ${Math.round(tookMs)} ms`);
  const { original, copy, witnesses } = office;
  const id = await selfOf(original);
  for (const node of witnesses) {
    const [shared] = faultsOf(await cloneAlarm(node), "identity-shared");
    assert.deepEqual(shared?.figures, { node_name: "original" });
    assert.match(node.log, new RegExp(`^error two Pis have the same identity.* node=${id}`, "m"));
  }
  const gaveWay = /^error this Pi has stopped writing, because another Pi is using its identity/m;
  const quarantined = [original, copy].filter(({ log }) => gaveWay.test(log));
  const [clone] = quarantined;
  assert.equal(quarantined.length, 1, "exactly one of the two stops writing");
  assert.ok(clone !== undefined);
  const stays = clone === copy ? original : copy;
  assert.match(stays.log, /^error another Pi is running with a copy of this Pi's SD card/m);
  assert.deepEqual(faultsOf(await cloneAlarm(clone), "sd-card-cloned"), [fault("sd-card-cloned")]);
  return [stays, clone];
}

const selfOf = async (node: NodeProcess) =>
  (await node.get<MeshDocument>("/v1/mesh"))?.self as NodeId;

/** Stops all nodes, and checks that no dot has two values in any store or metric. */
async function assertNoDotTwice(office: ClonedOffice, id: NodeId): Promise<void> {
  for (const node of office.nodes) {
    assert.doesNotMatch(await node.text("/metrics"), /equivocation/, node.plan.data);
    await node.end("SIGTERM");
  }
  const values = new Map<string, string>();
  for (const { plan } of office.nodes) {
    for (const [dot, body] of dotsOf(join(plan.data, "state.db"), id)) {
      assert.equal(values.get(dot) ?? body, body, `dot ${dot} at ${plan.data}`);
      values.set(dot, body);
    }
  }
  assert.ok(values.size > 0);
}

test("all nodes report a cloned card within 10 s, one clone stops, no data is lost", async (t) => {
  const office = await ClonedOffice.make();
  t.after(() => office.remove());
  const { original, copy, witnesses } = office;
  await office.start(original, ...witnesses);
  assert.equal(await original.push("box", 20), 202);
  await until("box 20", async () => (await valueAt(witnesses[0], "box")) === 20, SPREAD_MS_MAX);
  await original.end("SIGTERM");
  office.copyData("original", "copy");

  original.start();
  copy.start();
  await until("both are ready", () => holdsFor([original, copy], isReady), START_MS_MAX);
  // Each writes something that the other does not have. The one that has already stopped refuses.
  const takes = (status: number) => status === 202 || status === 409;
  assert.ok(takes(await original.push("box", 21)));
  const shelf = await copy.push("shelf", 22);
  assert.ok(takes(shelf));
  const [stays, clone] = await cloneNoticed(office);

  assert.equal(await clone.push("box", 66), 409, "the clone refuses writes");
  assert.equal(await stays.push("box", 25), 202, "the other continues");
  const rest = [stays, ...witnesses];
  await until(
    "all other nodes have the writes of both",
    () =>
      holdsFor(rest, async (node) => {
        const kept = shelf === 409 || (await valueAt(node, "shelf")) === 22;
        return kept && (await valueAt(node, "box")) === 25;
      }),
    SPREAD_MS_MAX,
  );
  await until("all nodes agree", () => agree(rest), SPREAD_MS_MAX);
  await assertNoDotTwice(office, await selfOf(stays));
});

test("a copied card in another machine stops writing, and the original continues", {
  skip: otherMachineMissing(),
}, async (t) => {
  const office = await ClonedOffice.make((folder) => {
    const machineId = join(folder, "machine-id");
    writeFileSync(machineId, "another machine\n");
    const script = `mount --bind "$0" ${MACHINE_ID} && exec "$@"`;
    return ["unshare", "--mount", "--propagation", "private", "sh", "-c", script, machineId];
  });
  t.after(() => office.remove());
  const { original, copy, witnesses } = office;
  await office.start(original, ...witnesses);
  await original.end("SIGTERM");
  office.copyData("original", "copy");

  await office.start(original);
  assert.equal(await original.push("box", 40), 202);
  await until("box 40", async () => (await valueAt(witnesses[1], "box")) === 40, SPREAD_MS_MAX);
  copy.start();
  await until("the copy is ready", () => isReady(copy), START_MS_MAX);
  const [stays] = await cloneNoticed(office);
  assert.equal(stays, original);
  const rest = [original, ...witnesses];
  const holds = async (node: NodeProcess) => (await valueAt(node, "box")) === 40;
  await until(
    "all nodes have the value 40 and agree",
    async () => (await holdsFor(rest, holds)) && agree(rest),
    SPREAD_MS_MAX,
  );

  // Follow the advice of the health check: stop the clone and restart the other node.
  await copy.end("SIGTERM");
  await original.end("SIGTERM");
  await office.start(original);
  const isCalm = async (node: NodeProcess) => (await cloneAlarm(node)) === undefined;
  await until("the health check is ok again", () => holdsFor(rest, isCalm), SPREAD_MS_MAX);
  await assertNoDotTwice(office, await selfOf(original));
});

test("neither a restart after kill -9 nor an old backup is reported as a clone", async (t) => {
  const office = await ClonedOffice.make();
  t.after(() => office.remove());
  const { original, witnesses } = office;
  const three = [original, ...witnesses];
  await office.start(...three);
  assert.equal(await original.push("box", 30), 202);
  await until("box 30", async () => (await valueAt(witnesses[0], "box")) === 30, SPREAD_MS_MAX);
  await original.end("SIGTERM");
  office.copyData("original", "backup");

  await office.start(original);
  assert.equal(await original.push("box", 31), 202);
  assert.equal(await original.push("shelf", 32), 202);
  const holds = async (node: NodeProcess) =>
    (await valueAt(node, "box")) === 31 && (await valueAt(node, "shelf")) === 32;
  await until("31 and 32", () => holdsFor(three, holds), SPREAD_MS_MAX);
  await original.end("SIGKILL");
  await office.start(original);
  await until(
    "all nodes have 31 and 32 after kill -9",
    () => holdsFor(three, holds),
    SPREAD_MS_MAX,
  );
  await assertNoAlarm(three);

  await original.end("SIGTERM");
  office.copyData("backup", "original");
  await office.start(original);
  await until(
    "all nodes have 31 and 32, which the backup lacks",
    () => holdsFor(three, holds),
    SPREAD_MS_MAX,
  );
  const answered = async () => original.log.includes("wrote during an earlier run");
  await until("the restored node merges its later entries", answered, SPREAD_MS_MAX);
  await until("all nodes agree", () => agree(three), SPREAD_MS_MAX);
  assert.ok(await holdsFor(three, holds));
  await assertNoAlarm(three);
});

async function assertNoAlarm(nodes: readonly NodeProcess[]): Promise<void> {
  const endMs = performance.now() + FALSE_ALARM_MS;
  const alarms = async () => (await Promise.all(nodes.map(cloneAlarm))).filter(Boolean);
  await until(
    "the end of the time for false alarms",
    async () => performance.now() > endMs || (await alarms()).length > 0,
    FALSE_ALARM_MS * 2,
  );
  assert.deepEqual(await alarms(), []);
  for (const { log } of nodes) assert.doesNotMatch(log, /clone|identity/);
}
