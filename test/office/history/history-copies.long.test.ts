import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import test from "node:test";
import type { NodeId } from "#base/id";
import type { SegmentDocument } from "#office/history/schemas";
import { COPIES, holdersOf } from "#office/history/storage/retention";
import type { SelfDocument } from "#office/status/schemas";
import { until } from "../../support/until.ts";
import { type TimedNode, timedOffice } from "./timed-office.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const START_MS = Date.UTC(2026, 2, 1);
const NAMES = ["attic", "den", "hall", "kitchen", "lab", "porch"];
const DAYS = 5;
/** Days whose minute values are too old to be on all nodes. */
const OLD_DAYS = DAYS - 3;
const MEET_MS_MAX = 120_000;
const SETTLE_MS_MAX = 300_000;

const sha256 = (bytes: Uint8Array) => new Uint8Array(createHash("sha256").update(bytes).digest());

/** Simulates time, with one reading per node and hour. */
async function simulateHours(
  nodes: readonly TimedNode[],
  fromMs: number,
  toMs: number,
): Promise<void> {
  for (let wallMs = fromMs; wallMs < toMs; wallMs += HOUR_MS) {
    await Promise.all(nodes.map((node) => node.setWallClock(wallMs)));
    const hour = wallMs / HOUR_MS;
    await Promise.all(
      nodes.map(async (node, index) => {
        assert.equal(await node.push("box", 18 + index + (hour % 5) + (hour % 2) / 2), 202);
      }),
    );
  }
}

/** Returns the hashes of the copies of a room's old minute values, by day and then by node. */
async function copiesOf(room: string, nodes: readonly TimedNode[]) {
  const path = `/v1/history/segments?room=${room}&kind=temperature`;
  const days = new Map<string, Map<string, string>>();
  for (const node of nodes) {
    for (const { tier, start, sha256, sealed } of (await node.get<SegmentDocument[]>(path)) ?? []) {
      const day = Math.floor((Date.parse(start) - START_MS) / DAY_MS);
      if (tier !== "minute" || !sealed || day >= OLD_DAYS) continue;
      days.set(start, (days.get(start) ?? new Map()).set(node.name, sha256));
    }
  }
  return days;
}

/** Waits until exactly the origin and its holders have each old day of each room. */
async function waitForCopies(known: ReadonlyMap<string, NodeId>, nodes: readonly TimedNode[]) {
  const running = nodes.filter(({ isRunning }) => isRunning);
  const expected = (room: string) => {
    const origin = known.get(room);
    assert.ok(origin);
    const ids = [origin, ...holdersOf(origin, [...known.values()], sha256)];
    return running.filter(({ name }) => ids.includes(known.get(name) ?? origin));
  };

  let seen: readonly string[] = [];
  const isSettled = async () => {
    const results = await Promise.all(
      [...known.keys()].map(async (room) => {
        const names = expected(room).map(({ name }) => name);
        const days = [...(await copiesOf(room, running)).values()];
        seen = days.map((copies) => `${room}: ${[...copies.keys()]} for ${names}`);
        const agree = days.every((copies) => new Set(copies.values()).size === 1);
        const held = days.every((copies) => [...copies.keys()].join() === names.join());
        return days.length === OLD_DAYS && agree && held;
      }),
    );
    return results.every(Boolean);
  };

  try {
    const tookMs = await until("the copies", isSettled, SETTLE_MS_MAX);
    console.log(`${known.size * OLD_DAYS} days copied after ${Math.round(tookMs)} ms`);
  } catch (error) {
    throw new Error(`${(error as Error).message}: ${seen.join("; ")}`);
  }
}

test("each day is stored on its origin and three other nodes, also after one is removed", async (t) => {
  const more = { history: { keep: "auto" } };
  const nodes = await timedOffice(t, NAMES, more);
  await Promise.all(nodes.map((node) => node.startAt(START_MS)));
  const knows = async (node: TimedNode) =>
    (await node.get<unknown[]>("/v1/nodes"))?.length === NAMES.length;
  const met = async () => (await Promise.all(nodes.map(knows))).every(Boolean);
  await until("all meet", met, MEET_MS_MAX);

  const endMs = START_MS + DAYS * DAY_MS + 2 * HOUR_MS;
  await simulateHours(nodes, START_MS, endMs);

  const known = new Map<string, NodeId>();
  for (const node of nodes) {
    const self = await node.get<SelfDocument>("/v1/nodes/self/status");
    if (self !== undefined) known.set(node.name, self.id as NodeId);
  }
  await waitForCopies(known, nodes);

  const [attic, den] = nodes;
  assert.ok(attic !== undefined && den !== undefined);
  const days = [...(await copiesOf("den", nodes)).values()];
  const holder = nodes.find((node) => node !== den && node !== attic && days[0]?.has(node.name));
  const nonHolder = nodes.find(({ name }) => !days[0]?.has(name));
  assert.ok(holder !== undefined && nonHolder !== undefined && days[0]?.size === COPIES + 1);

  const chart = (node: TimedNode) => node.chart("den", START_MS, START_MS + DAY_MS, "1h");
  const originChart = await chart(den);
  assert.equal(JSON.parse(originChart).length, DAY_MS / HOUR_MS);
  const same = async () => (await chart(nonHolder)) === originChart;
  await until("a node without a copy shows the same day", same, MEET_MS_MAX);

  // The origin is offline, so new copies must come from the other holders.
  await Promise.all([den.end("SIGTERM"), holder.end("SIGKILL")]);
  const removed = await attic.cli("pis", "remove", holder.name);
  assert.equal(removed.code, 0, removed.stderr);
  known.delete(holder.name);
  await waitForCopies(known, nodes);
});
