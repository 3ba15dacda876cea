import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import test from "node:test";
import { connect as tlsConnect } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { addressOf } from "#base/id";
import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import type { MeshDocument } from "#office/nodes/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { newOfficeKey } from "#trust/keys/office-key";
import {
  makeCredentials,
  makeP256Credentials,
  openAs,
} from "../mesh/connections/connection-certificates.ts";
import { MeshMember } from "../support/mesh-member.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

const START_MS_MAX = 30_000;
const MOVE_MS_MAX = 15_000;
/** After a write, a node writes nothing by itself for this long (records.ts: 8 s). */
const QUIET_MS = 7_500;
/** How often an attack is retried if the state changed, because a change can be a coincidence. */
const CHANGES_MAX = 2;
/** On a very busy machine there is never a quiet moment, and the test fails. */
const TRIES_MAX = 5;
/** The entries of each node: its start, its record, its connections and one reading. */
const ENTRIES_MIN = 2 * 4;
const FLOOD = 200;
/**
 * The message types that contain entries: gossip, vector and delta. Other types could accidentally
 * make the sender a neighbour.
 */
const NOISY_TYPES = [16, 33, 34];
/** How much memory hostile input may cost a node, in MiB. A guess, for Pis with 512 MB. */
const GROWTH_MIB_MAX = 64;

const REFUSED = "watercooler_connections_refused_total";
const UNREADABLE = "watercooler_frames_rejected_total";
const LOST = "watercooler_connections_lost_total";

const root = newOfficeKey();
const otherRoot = newOfficeKey();
const cleanups: (() => unknown)[] = [];

async function push(value: number, ...nodes: readonly NodeProcess[]): Promise<void> {
  const answers = await Promise.all(nodes.map((node) => node.push("box", value)));
  assert.ok(
    answers.every((status) => status === 202),
    answers.join(),
  );
}

/** The memory in use and its maximum so far, in MiB. */
function memoryOf({ pid }: NodeProcess): { readonly now: number; readonly peak: number } {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const readMiB = (what: string) =>
    Number(new RegExp(`${what}:\\s+(\\d+)`).exec(status)?.[1]) / 1024;
  return { now: readMiB("VmRSS"), peak: readMiB("VmHWM") };
}

type Attack = () => Promise<unknown>;

test("hostile input over real sockets does not harm a node", async (t) => {
  t.after(async () => {
    for (const cleanup of cleanups) await cleanup();
  });
  const nodes = await RealOffice.empty(t, root).add({ name: "a" }, { name: "b" });
  const [a, b] = nodes;
  const portA = a.plan.meshPort;
  for (const node of nodes) node.start();

  const states = async () => {
    const meshes = await Promise.all(nodes.map((node) => node.get<MeshDocument>("/v1/mesh")));
    return meshes.filter((mesh) => mesh !== undefined);
  };
  const agree = async () => {
    const meshes = await states();
    const settled = meshes.every(({ entries }) => entries >= ENTRIES_MIN);
    return meshes.length === 2 && settled && new Set(meshes.map(({ digest }) => digest)).size === 1;
  };
  const up = async () => (await states()).length === 2;

  await until("both nodes answer", up, START_MS_MAX);
  await push(1, ...nodes);
  await until("both nodes agree", agree, START_MS_MAX);

  const endpoint = { host: "127.0.0.1", port: portA };
  const address = addressOf(endpoint.host, endpoint.port);
  const good = { papers: makeCredentials() };
  const foreign = { papers: makeCredentials() };
  const weak = await makeP256Credentials();
  const idle = memoryOf(a);
  let value = 10;

  /** Waits for a moment in which no node writes by itself. */
  const settle = async () => {
    value += 0.5;
    await push(value, ...nodes);
    const pushedMs = performance.now();
    await until("agreement", agree, MOVE_MS_MAX);
    return pushedMs;
  };

  /**
   * Runs an attack as a subtest. The attack must be counted in `metric` under `label`, leave the
   * nodes' data unchanged, and not keep a real member from connecting afterwards.
   */
  const testAttack = (what: string, metric: string, label: string, attack: Attack) =>
    t.test(`a node is not harmed by ${what}`, async () => {
      for (let tries = 0; ; tries++) {
        assert.ok(tries < TRIES_MAX, "no quiet moment: the machine is too busy");
        const pushedMs = await settle();
        const before = await states();
        const counted = await a.readMetric(metric, label);

        await attack();
        const moved = async () => (await a.readMetric(metric, label)) > counted;
        await until(`${metric} ${label} moves`, moved, MOVE_MS_MAX);
        const after = await states();
        if (performance.now() - pushedMs > QUIET_MS) continue;

        const summarize = ({ digest, entries }: { digest: string; entries: number }) =>
          `${entries} ${digest}`;
        const summariesBefore = before.map(summarize);
        const summariesAfter = after.map(summarize);
        // A node may happen to record a problem during the attack, but not on every attempt.
        if (!isDeepStrictEqual(summariesAfter, summariesBefore) && tries < CHANGES_MAX) continue;
        assert.deepEqual(summariesAfter, summariesBefore);
        break;
      }

      for (const node of nodes) assert.ok(node.isRunning, node.log);
      const visitor = new MeshMember(root, good);
      await visitor.join(address);
      await visitor.leave();
    });

  const closeAfterTest = <Thing extends { destroy(): unknown } | { terminate(): unknown }>(
    thing: Thing,
  ) => {
    cleanups.push(() => ("destroy" in thing ? thing.destroy() : thing.terminate()));
    return thing;
  };
  const sendRaw = async (bytes: Uint8Array) => {
    const socket = closeAfterTest(connect(endpoint, () => socket.write(bytes)));
    socket.on("error", () => {}).resume();
  };
  const sendOverTls = async (options: { key?: string; cert?: string }, bytes: Uint8Array) => {
    const tlsOptions = { ...endpoint, ...options, rejectUnauthorized: false };
    const socket = closeAfterTest(tlsConnect(tlsOptions, () => socket.write(bytes)));
    socket.on("error", () => {}).resume();
  };
  const foreignIdentity = { key: foreign.papers.keyPem, cert: foreign.papers.certificatePem };

  await testAttack("random bytes", REFUSED, "no-tls", () => sendRaw(randomBytes(5_000)));
  await testAttack("random bytes inside TLS", REFUSED, "not-websocket", () =>
    sendOverTls(foreignIdentity, randomBytes(5_000)),
  );
  await testAttack("a client without a certificate", REFUSED, "no-certificate", () =>
    sendOverTls({}, randomBytes(10)),
  );
  await testAttack("a P-256 certificate", REFUSED, "wrong-key", () =>
    sendOverTls({ key: weak.keyPem, cert: weak.certificatePem }, randomBytes(10)),
  );
  await testAttack("a peer that sends no hello", REFUSED, "no-hello", async () => {
    closeAfterTest(openAs(foreign.papers, address));
  });
  await testAttack("a huge frame before the hello", REFUSED, "oversize", async () => {
    const socket = closeAfterTest(openAs(foreign.papers, address));
    socket.once("open", () => socket.send(Buffer.alloc(20_000_000)));
  });
  for (const [what, claims] of [
    ["a peer of another mesh", otherRoot.id],
    ["a credential of another mesh in a hello for this one", root.id],
  ] as const) {
    await testAttack(what, REFUSED, "not-member", async () => {
      const attacker = new MeshMember(otherRoot, { ...foreign, claims });
      cleanups.push(() => attacker.leave());
      await assert.rejects(attacker.join(address), /refused: not-member/);
    });
  }

  // A Pi with a bug could send the next two.
  await testAttack("a member's huge frame", LOST, "oversize", async () => {
    const member = new MeshMember(root);
    const socket = closeAfterTest(await member.bare(address));
    socket.send(Buffer.alloc(20_000_000));
  });
  await testAttack("a thousand frames of noise", UNREADABLE, "malformed", async () => {
    const noise = Array.from({ length: 1_000 }, (_, index) => {
      const type = NOISY_TYPES[index % NOISY_TYPES.length] ?? 0;
      return Buffer.from([WIRE_VERSION, type, ...randomBytes(3 + (index % 300))]);
    });
    const member = new MeshMember(root);
    cleanups.push(() => member.leave());
    const peer = await member.join(address);
    for (const frame of noise) member.send(peer, frame);
  });
  await testAttack(`${FLOOD} strangers at once`, REFUSED, "busy", async () => {
    const sockets = Array.from({ length: FLOOD }, () => closeAfterTest(connect(endpoint)));
    for (const socket of sockets) socket.on("error", () => {}).resume();
    await until("some are refused", () => sockets.some(({ closed }) => closed), MOVE_MS_MAX);
    for (const socket of sockets) socket.destroy();
  });

  await t.test("the nodes still work, the log is short, and memory is bounded", async () => {
    await push(33.5, a);
    const hasArrived = async () =>
      ((await b.get<ReadingDocument[]>("/v1/readings")) ?? []).some(
        (reading) => reading.value === 33.5,
      );
    await until("the reading at the other node", hasArrived, MOVE_MS_MAX);

    const { now, peak } = memoryOf(a);
    console.log(
      `# memory ${Math.round(idle.now)} MiB before, ${Math.round(now)} after, ` +
        `the maximum was ${Math.round(peak)}`,
    );
    assert.ok(peak - idle.now < GROWTH_MIB_MAX, `${peak} MiB`);

    const lines = a.log.split("\n").filter((line) => /refused a|rejected an|frame/.test(line));
    assert.ok(lines.length < 40, a.log);
    assert.ok(!/^error/m.test(a.log), a.log);
  });
});
