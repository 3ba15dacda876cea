import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { MeshDocument } from "#office/nodes/schemas";
import type { ConnectionEnd } from "../../simulator/connection-end.ts";
import { messageOf } from "../../simulator/frames.ts";
import { NORMAL_CONDITIONS } from "../../simulator/network.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

type DropRule = (end: ConnectionEnd, frame: Uint8Array) => boolean;

const hasEntries: DropRule = (_, frame) =>
  ["gossip", "delta"].includes(messageOf(frame)?.type ?? "");
const isFromFirst = (end: ConnectionEnd) => end.transport.host === "pi-0";
const stalledEnds = new WeakSet<ConnectionEnd>();

const CAUSES: Readonly<Record<string, DropRule>> = {
  "no entries get through": hasEntries,
  "entries only get through in one direction": (end, frame) =>
    isFromFirst(end) && hasEntries(end, frame),
  "each connection stalls at its first entry": (end, frame) => {
    if (isFromFirst(end) && hasEntries(end, frame)) stalledEnds.add(end);
    return stalledEnds.has(end);
  },
};

async function startOffice(t: TestContext, count: number): Promise<MemoryOffice> {
  const office = new MemoryOffice(t);
  for (let at = 0; at < count; at += 1) await office.add(`pi-${at}`, "lab");
  await office.run(20 * SECOND_MS);
  return office;
}

/** Makes the network drop some frames. Returns a function that repairs it. */
function dropFrames({ world: { network } }: MemoryOffice, isDropped: DropRule): () => void {
  const carry = network.carry.bind(network);
  network.carry = (end, frame) => {
    if (!isDropped(end, frame)) carry(end, frame);
  };
  return () => {
    network.carry = carry;
  };
}

const setTarget = (pi: MemoryPi | undefined, value: number) =>
  pi?.call("PUT /v1/targets/lab/temperature", { value });

async function countAlerts(pi: MemoryPi): Promise<number> {
  const alerts = await pi.call<{ type: string }[]>("GET /v1/alerts");
  return alerts.filter(({ type }) => type === "sync-stalled").length;
}

async function assertAlertUntil(office: MemoryOffice, repair: () => void): Promise<void> {
  await office.run(5 * MINUTE_MS);
  for (let check = 0; check < 10; check += 1) {
    for (const pi of office.pis) assert.equal(await countAlerts(pi), 1, pi.host.name);
    await office.run(17 * SECOND_MS);
  }

  repair();
  await office.run(2 * MINUTE_MS);
  for (const pi of office.pis) assert.equal(await countAlerts(pi), 0, pi.host.name);
}

async function runWithoutAlert(office: MemoryOffice, spanMs: Millis): Promise<void> {
  for (let ranMs = 0; ranMs < spanMs; ranMs += 2 * SECOND_MS) {
    await office.run(2 * SECOND_MS);
    const faults = office.pis.flatMap(({ context }) => context.faults());
    assert.ok(!faults.some(({ type }) => type === "sync-stalled"));
  }
}

for (const [cause, isDropped] of Object.entries(CAUSES)) {
  test(`both Pis raise an alert if ${cause}`, async (t) => {
    const office = await startOffice(t, 2);
    await assertAlertUntil(office, dropFrames(office, isDropped));
  });

  test(`both Pis raise an alert during a join if ${cause}`, async (t) => {
    const office = await startOffice(t, 1);
    const repair = dropFrames(office, isDropped);
    await office.add("pi-1", "lab");
    await assertAlertUntil(office, repair);
  });
}

test("both Pis raise an alert if signs of life arrive, but a setting doesn't", async (t) => {
  const office = await startOffice(t, 2);
  const hasTarget: DropRule = (end, frame) =>
    hasEntries(end, frame) && JSON.stringify(messageOf(frame)).includes('"target/');
  const repair = dropFrames(office, hasTarget);
  await setTarget(office.pis[0], 22);
  await assertAlertUntil(office, repair);
});

test("stalled Pis don't claim to be in sync because of their old hashes", async (t) => {
  const office = await startOffice(t, 2);
  dropFrames(office, hasEntries);
  await office.run(5 * MINUTE_MS);

  for (const pi of office.pis) {
    assert.equal((await pi.call<MeshDocument>("GET /v1/mesh")).agreement.state, "differing");
  }
});

test("lossy Wi-Fi and dropouts of any length raise no alert", async (t) => {
  const office = await startOffice(t, 3);
  office.world.network.conditions = { ...NORMAL_CONDITIONS, packetLoss: 0.2 };

  for (const dropoutS of [5, 30, 60, 85, 100, 200, 400]) {
    const heal = office.partition(office.pis.slice(0, 1), office.pis.slice(1));
    await setTarget(office.pis[0], 19 + (dropoutS % 7) / 2);
    await runWithoutAlert(office, dropoutS * SECOND_MS);
    heal();
    await runWithoutAlert(office, 3 * MINUTE_MS);
  }
});

test("a growing office whose settings change all the time raises no alert", async (t) => {
  const office = await startOffice(t, 8);
  office.world.network.conditions = { ...NORMAL_CONDITIONS, latencyMs: [200, 500] };

  for (let round = 0; round < 150; round += 1) {
    if (round === 10) await office.add("new", "lab");
    await setTarget(office.pis[round % 8], 19 + (round % 7) / 2);
    await runWithoutAlert(office, 2 * SECOND_MS);
  }
});
