// The thief of a whole card has its key and its used-up join code. He adds keys and fills them
// before anybody removes the Pi.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import type WebSocket from "ws";
import { addressOf } from "#base/id";
import { LINKS_MAX } from "#mesh/driver";
import type { Entry } from "#mesh/protocol/replica/entry";
import { encodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { AlertDocument } from "#office/alerts/schemas";
import { toSample } from "#office/devices/stored-readings";
import { sampleTable } from "#office/devices/tables";
import type { MeshDocument } from "#office/nodes/schemas";
import { nodeTable } from "#office/nodes/tables";
import type { ReadingDocument } from "#office/rooms/schemas";
import { generateKeyPem, identityFromPem } from "#trust/keys/identity";
import { issueCredential, signPermit } from "#trust/members/credential";
import { readMembership } from "#trust/members/membership-file";
import { credentialsFor } from "../../mesh/links/link-certificates.ts";
import { MeshMember } from "../../support/mesh-member.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { addPi, agree, cli, joinWith } from "../joining-nodes.ts";
import { keyOfCode, TrustedPi } from "../trusted-pi.ts";

const KEYS = 300;
const GROWTH_MIB_MAX = 30;
const CARD_MIB_MAX = 30;
const STEP_MS_MAX = 90_000;
const FRAME_BYTES = 200_000;
/** A small young heap, so that garbage does not count as growth. */
const SMALL_HEAP = ["env", "NODE_OPTIONS=--max-semi-space-size=1"];
const LARGE = new Uint8Array(8_000).fill(7);

type Row = Pick<Entry, "key" | "value">;

const rows = (count: number, rowAt: (at: number) => Row) =>
  Array.from({ length: count }, (_, at) => rowAt(at));

function sample(key: number, at: number): Row {
  const sensor = `s-${key}-${at}`;
  const about = { sensor, key: `${sensor}/temperature`, room: `r-${key}-${at}` };
  const reading = { ...about, kind: "temperature", value: 20, ageMs: 0, everyMs: 10_000 } as const;
  return { key: sampleTable.entryKey(sensor), value: sampleTable.encode(toSample([reading])) };
}

/** The rows that each key writes, by its number. The first keys are small enough to be kept. */
const FLOODS: Readonly<Record<string, (key: number) => readonly Row[]>> = {
  "2 MB each in an unknown table": () => rows(250, (at) => ({ key: `junk/${at}`, value: LARGE })),
  "samples and settings": (key) => [
    ...rows(key < 10 ? 100 : 300, (at) => sample(key, at)),
    ...rows(key < 10 ? 5 : 50, (at) => ({ key: `device/d-${at}`, value: LARGE })),
  ],
  "very many small entries": (key) =>
    rows(key < 20 ? 4_000 : 300, (at) => ({ key: `t${at}/x`, value: LARGE.subarray(0, 1) })),
};

function residentMib({ pid }: NodeProcess): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
}

function cardMib({ plan: { data } }: NodeProcess): number {
  return (
    readdirSync(data).reduce((sum, name) => sum + statSync(join(data, name)).size, 0) / 2 ** 20
  );
}

async function isFull(node: NodeProcess): Promise<boolean> {
  const problems = await node.get<AlertDocument[]>("/v1/alerts");
  return problems?.some(({ type }) => type === "too-many-pis") === true;
}

/** Makes new members from the files of a card, and the join code in its logs. */
function keyMaker({ root }: RealOffice, { plan: { data } }: NodeProcess, code: string) {
  const stolen = identityFromPem(readFileSync(join(data, "identity.pem"), "utf8"));
  const membership = readMembership(data);
  assert.ok(stolen.ok && membership.ok && membership.value);
  const { credential } = membership.value;
  const card = new TrustedPi(root, "thief", stolen.value, credential);
  const key = keyOfCode(code);
  // The recovery key stands in for the row of the code, which the card has.
  card.change([{ key: `join-code/${key.id}`, value: { uses: 1, endsMs: 0 } }]);
  const admitter = { office: root.id, signer: stolen.value, credential, replica: card.replica };
  const unused = credentialsFor(Array.from({ length: KEYS + 3 }, () => generateKeyPem()));
  return () => {
    const papers = unused.pop() ?? assert.fail();
    const { id } = papers.identity;
    const issued = issueCredential(admitter, id, signPermit(root.id, key, id, []), 0);
    return new MeshMember(root, { papers, credential: issued ?? assert.fail() });
  };
}

/** Sends a member's start, its name and these rows. */
async function fill(member: MeshMember, socket: WebSocket, junk: readonly Row[]): Promise<void> {
  const { credential } = member;
  const origin = member.papers.identity.id;
  const start = { base: 1, credential, boot: "thief", inReplyTo: 0, moved: 0, merged: [] };
  const about = {
    name: `x-${origin.slice(-6)}`,
    room: "lab",
    version: "1",
    addresses: [],
    api: [],
  };
  const all = [
    { key: INCARNATION_KEY, value: encodeIncarnationStart(start) },
    { key: nodeTable.name, value: nodeTable.encode(about) },
    ...junk,
  ];

  let entries: Entry[] = [];
  let bytes = 0;
  for (const [at, row] of all.entries()) {
    const dot = { incarnation: 1, seq: at + 1 };
    const entry = member.entry({ ...row, dot, stamp: { wallMs: Date.now(), counter: 0 } });
    entries.push(entry);
    bytes += entry.body.length + entry.signature.length;
    if (bytes < FRAME_BYTES && at < all.length - 1) continue;
    const from = { ...dot, seq: dot.seq - entries.length };
    const frame = member.frame({ type: "delta", origin, from, to: dot, entries, rest: "none" });
    await new Promise((sent) => socket.send(frame, sent));
    entries = [];
    bytes = 0;
  }
}

async function robbedOffice(t: TestContext) {
  const office = RealOffice.empty(t);
  const [a, b, stolen, fresh] = await office.add(
    { name: "a", prefix: SMALL_HEAP },
    { name: "b", prefix: SMALL_HEAP },
    { name: "stolen", office: undefined, sensors: [] },
    { name: "fresh", office: undefined, sensors: [] },
  );
  const admit = async (node: NodeProcess) => {
    const { code } = await addPi(a);
    node.prepare();
    const joined = await joinWith(node, code, a.plan.meshPort);
    assert.equal(joined.code, 0, joined.stderr);
    await node.up();
    return code;
  };
  await Promise.all([a.up(), b.up()]);
  const code = await admit(stolen);
  await agree([a, b, stolen], "a,b,stolen");
  await stolen.end("SIGTERM");
  return { a, b, admitFresh: () => admit(fresh), fresh, newKey: keyMaker(office, stolen, code) };
}

for (const [what, junkOf] of Object.entries(FLOODS)) {
  test(`a thief's ${KEYS} keys fill no Pi, and go with his: ${what}`, async (t) => {
    const { a, b, fresh, admitFresh, newKey } = await robbedOffice(t);
    const honest = [a, b];
    const passReading = async (value: number) => {
      await until("a push", async () => (await b.push("box", value)) === 202, STEP_MS_MAX);
      const hasIt = async () =>
        (await a.get<ReadingDocument[]>("/v1/readings"))?.some((one) => one.value === value);
      await until("an honest reading", async () => (await hasIt()) === true, STEP_MS_MAX);
    };
    await passReading(20.5);
    for (const node of honest) assert.equal(await isFull(node), false);
    const before = honest.map(residentMib);
    const growth = [0, 0];
    const measure = () => {
      for (const [at, node] of honest.entries()) {
        growth[at] = Math.max(growth[at] ?? 0, residentMib(node) - (before[at] ?? 0));
      }
    };

    // Each key opens a link of its own, and never closes it.
    const sockets: WebSocket[] = [];
    t.after(() => sockets.forEach((socket) => void socket.terminate()));
    const address = addressOf("127.0.0.1", a.plan.meshPort);
    const keys = Array.from({ length: KEYS }, newKey);
    for (const [at, member] of keys.entries()) {
      const socket = await member.bare(address);
      sockets.push(socket);
      await fill(member, socket, junkOf(at));
      measure();
    }
    assert.ok(((await a.get<MeshDocument>("/v1/mesh"))?.links.length ?? 0) <= LINKS_MAX);
    await until("the problem", () => isFull(a), STEP_MS_MAX);
    await passReading(21.5);
    measure();
    t.diagnostic(`growth in MiB: ${growth.map(Math.round)}`);

    for (const node of honest) await node.end("SIGTERM");
    assert.ok(honest.every((node) => cardMib(node) < CARD_MIB_MAX));
    await Promise.all(honest.map((node) => node.up()));
    await passReading(22.5);
    const restarted = honest.map((node, at) => residentMib(node) - (before[at] ?? 0));
    t.diagnostic(`after a restart: ${restarted.map(Math.round)}; cards: ${honest.map(cardMib)}`);

    // He fills the Pi again, and listens with a key that it has dropped.
    const listener = newKey();
    t.after(() => listener.leave());
    for (const member of [newKey(), newKey(), listener]) {
      const socket = await member.bare(address);
      await fill(
        member,
        socket,
        rows(250, (at) => ({ key: `junk/${at}`, value: LARGE })),
      );
      socket.close();
    }
    await until("the problem again", () => isFull(a), STEP_MS_MAX);
    const peer = await listener.join(address);
    listener.send(peer, listener.frame({ type: "join", addresses: [] }));

    const removed = await cli(a, "pi", "remove", "stolen");
    assert.equal(removed.code, 0, removed.stderr);
    const settings = ["url mqtt://127.0.0.1:1", "username office", "password later-secret"];
    for (const setting of settings) {
      const done = await cli(a, "settings", "set", ...`mqtt.${setting}`.split(" "));
      assert.equal(done.code, 0, done.stderr);
    }
    await admitFresh();
    await agree([a, b, fresh], "a,b,fresh");
    await until("the problem ends", async () => !(await isFull(a)), STEP_MS_MAX);

    const heard = listener.party.events.flatMap((one) => (one.type === "frame" ? [one.bytes] : []));
    assert.ok(!heard.some((bytes) => Buffer.from(bytes).includes("later-secret")));
    await assert.rejects(listener.join(address), /refused: not-member/);
    assert.ok(Math.max(...growth, ...restarted) < GROWTH_MIB_MAX, `${growth}; ${restarted}`);
  });
}
