import assert from "node:assert/strict";
import test from "node:test";
import { addressOf, type NodeId } from "#base/id";
import type { Entry } from "#mesh/protocol/replica/entry";
import { encodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { MeshDocument, NodeDocument } from "#office/nodes/schemas";
import { nodeTable } from "#office/nodes/tables";
import { newOfficeKey } from "#trust/keys/office-key";
import { MeshMember } from "../../support/mesh-member.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { agree } from "../joining-nodes.ts";

/** The time limit for each step on a busy machine. */
const STEP_MS_MAX = 30_000;
const NAMES = ["a", "b", "c"] as const;
const SEND_EVERY_MS = 200;
/** An incarnation that a real node would not begin with. */
const INCARNATION = 2 ** 32 + 7;

const root = newOfficeKey();

/** A member that answers keep-alives, reopens its connections and continues to write. */
class PersistentMember {
  readonly member = new MeshMember(root);
  private readonly firstEntry: Entry;
  private seq = 1;
  private timer: NodeJS.Timeout | undefined;
  private readonly ports: readonly number[];

  constructor(ports: readonly number[]) {
    this.ports = ports;
    const { credential } = this.member;
    const from = { inReplyTo: 0, moved: 0, merged: [] };
    const value = encodeIncarnationStart({ base: 1, ...from, credential, boot: "member" });
    this.firstEntry = this.signed(INCARNATION_KEY, value);

    this.member.party.reaction = (event) => {
      if (event.type === "frame") this.answerPing(event.peer, event.bytes);
      const join = { type: "join", addresses: [] } as const;
      const { party } = this.member;
      if (event.type === "up") party.transport.send(event.peer, this.member.frame(join));
    };
  }

  get id(): NodeId {
    return this.member.papers.identity.id;
  }

  get connections(): number {
    return this.member.party.transport.stats().length;
  }

  /** Dials all nodes without a connection, and sends the next entry to the others, repeatedly. */
  start(): void {
    this.timer = setInterval(() => this.dialAndSend(), SEND_EVERY_MS);
  }

  stop(): Promise<void> {
    clearInterval(this.timer);
    return this.member.leave();
  }

  private dialAndSend(): void {
    const { transport } = this.member.party;
    const connected = transport.stats();
    const remotes = new Set<string>(connected.map(({ remote }) => remote));
    const addresses = this.ports.map((port) => addressOf("127.0.0.1", port));
    for (const address of addresses) if (!remotes.has(address)) transport.dial(address, undefined);

    const broadcasts = [this.firstEntry, this.next()].map((entry) => ({ entry, round: 1 }));
    const frame = this.member.frame({ type: "gossip", broadcasts });
    for (const { peer } of connected) transport.send(peer, frame);
  }

  /** Creates the next entry, with another room each time. */
  private next(): Entry {
    this.seq += 1;
    const about = { name: "mole", room: `room-${this.seq}`, version: "1", addresses: [], api: [] };
    return this.signed(nodeTable.name, nodeTable.encode(about));
  }

  private signed(key: string, value: Uint8Array): Entry {
    const dot = { incarnation: INCARNATION, seq: this.seq };
    return this.member.entry({ key, dot, stamp: { wallMs: Date.now(), counter: 0 }, value });
  }

  private answerPing(peer: NodeId, bytes: Uint8Array): void {
    const nonce = this.member.pingOf(bytes);
    if (nonce === undefined) return;
    this.member.party.transport.send(peer, this.member.frame({ type: "pong", nonce }));
  }
}

test("a removed node that keeps connecting is refused by all others", async (t) => {
  const office = RealOffice.empty(t, root);
  const nodes = await office.add(...NAMES.map((name) => ({ name, sensors: [] })));
  const ports = nodes.map(({ plan }) => plan.meshPort);
  const [a, b] = nodes;
  assert.ok(a !== undefined && b !== undefined);
  const removed = new PersistentMember(ports);
  t.after(() => removed.stop());

  for (const node of nodes) node.start();
  await agree(nodes, "a,b,c");
  await removed.member.party.start();
  removed.start();

  const meshes = () => Promise.all(nodes.map((node) => node.get<MeshDocument>("/v1/mesh")));
  const isNeighbourOfAll = async () =>
    (await meshes()).every((mesh) => mesh?.active.includes(removed.id));
  await until("all nodes have it as a neighbour", isNeighbourOfAll, STEP_MS_MAX);
  const known = async () =>
    ((await b.get<NodeDocument[]>("/v1/nodes")) ?? []).some(({ name }) => name === "mole");
  await until("its entries arrive", known, STEP_MS_MAX);

  await a.send("DELETE", `/v1/nodes/${removed.id}`);
  const startMs = performance.now();
  const isOut = async () =>
    (await meshes()).every((mesh) => mesh?.connections.every(({ id }) => id !== removed.id)) &&
    removed.connections === 0;
  await until("no node has a connection to it", isOut, STEP_MS_MAX);
  console.log(`# no connections after ${Math.round(performance.now() - startMs)} ms`);

  // The removed member keeps dialling. Every node must refuse it, and accept none of its entries.
  const { party } = removed.member;
  const refusals = () =>
    party.reasons("dial-failed").filter((why) => why === "self-removed").length;
  const before = refusals();
  const isRefusedRepeatedly = async () => refusals() > before + 2 * NAMES.length;
  await until("it is refused again and again", isRefusedRepeatedly, STEP_MS_MAX);
  assert.equal(removed.connections, 0);
  await agree(nodes, "a,b,c");
  assert.ok(await isOut());
});
