import { addressOf, type NodeId } from "#base/id";
import { pick, SeededRandom } from "#base/random";
import type { Millis } from "#base/time/time";
import { Hyparview } from "#hyparview/hyparview";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import type { Message, Peer } from "#mesh/protocol/overlay/messages";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import { Plumtree } from "#mesh/protocol/overlay/plumtree";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Graph } from "../graph.ts";
import { Scheduler } from "../scheduler.ts";

/** A node of a large mesh: HyParView and Plumtree without a replica. */
export interface ScaleNode {
  readonly number: number;
  readonly peer: Peer;
  readonly membership: Hyparview;
  readonly tree: Plumtree;
  readonly connections: Map<NodeId, ScaleNode>;
  isAlive: boolean;
  wakeAtMs: Millis;
}

/** The result of one broadcast. */
export interface Broadcast {
  /** Living nodes that received it. */
  reached: number;
  /** Payloads sent. */
  payloads: number;
  /** Announcements sent. */
  announcements: number;
  /** Hops of the longest delivery. */
  lastHop: number;
}

const LATENCY_MS = 1;
const NO_NODES: readonly NodeId[] = [];

/**
 * The daemon's own HyParView and Plumtree with 10,000 nodes. There is no replica, because it would
 * hold a hundred million entries. As in the papers, a dead peer is noticed when something is sent
 * to it.
 */
export class ScaleMesh {
  readonly scheduler = new Scheduler();
  readonly nodes: ScaleNode[] = [];
  readonly broadcasts: Broadcast[] = [];
  private readonly byId = new Map<NodeId, ScaleNode>();
  private readonly random: SeededRandom;
  /** For each broadcast, the nodes that received it. */
  private readonly seen: Uint8Array[] = [];
  private readonly entries: Entry[] = [];
  private readonly parameters: OverlayParameters;
  private readonly size: number;

  constructor(seed: number, parameters: OverlayParameters, size: number) {
    this.parameters = parameters;
    this.size = size;
    this.random = new SeededRandom(seed);
  }

  /** Adds all nodes one after the other. Each joins through a random earlier node. */
  grow(everyMs: Millis): void {
    for (let number = 0; number < this.size; number++) {
      const contact = pick(this.random, this.nodes);
      const node = this.create(number);
      this.nodes.push(node);
      this.byId.set(node.peer.id, node);
      if (contact !== undefined) {
        this.perform(node, node.membership.hint(contact.peer, this.scheduler.nowMs));
      }
      this.wakeLater(node);
      this.scheduler.runFor(everyMs);
    }
  }

  run(spanMs: Millis): void {
    this.scheduler.runFor(spanMs);
  }

  living(): readonly ScaleNode[] {
    return this.nodes.filter(({ isAlive }) => isAlive);
  }

  /** Crashes a share of all nodes at once, without notice to their peers. */
  crash(share: number): void {
    const order = this.living().map((node) => ({ node, at: this.random.next() }));
    order.sort((left, right) => left.at - right.at);
    for (const { node } of order.slice(0, Math.round(order.length * share))) node.isAlive = false;
  }

  /**
   * Starts a broadcast at `from`, or at a random living node. Returns its index in `broadcasts`.
   */
  broadcast(from = pick(this.random, this.living())): number {
    const place = this.broadcasts.length;
    this.broadcasts.push({ reached: 0, payloads: 0, announcements: 0, lastHop: 0 });
    this.seen.push(new Uint8Array(this.size));
    if (from === undefined) return place;
    const entry = entryOf(from.peer.id, place + 1);
    this.entries.push(entry);
    this.deliver(from, place, 0);
    from.tree.broadcast(entry, 0, undefined, this.scheduler.nowMs);
    this.perform(from, from.tree.flush());
    this.wakeLater(from);
    return place;
  }

  /** The active views of all living nodes. */
  graph(): Graph {
    const graph = new Map<NodeId, readonly NodeId[]>();
    for (const { peer, membership } of this.living()) {
      const alive = [...membership.views.active.keys()].filter((id) => this.byId.get(id)?.isAlive);
      graph.set(peer.id, alive);
    }
    return graph;
  }

  private create(number: number): ScaleNode {
    // Not a real node id: a short name saves memory.
    const id = `n${number}` as NodeId;
    const peer: Peer = { id, addresses: [addressOf(`h${number}`, 7946)] };
    const random = this.random.fork();
    return {
      number,
      peer,
      membership: new Hyparview(id, () => peer.addresses, this.parameters, random),
      tree: new Plumtree(
        this.parameters,
        {
          knows: (_, { seq }) => this.seen[seq - 1]?.[number] === 1,
          isQueued: () => false,
          entryAt: (_origin, _key, { seq }) => this.entries[seq - 1],
        },
        random,
      ),
      connections: new Map(),
      isAlive: true,
      wakeAtMs: Number.POSITIVE_INFINITY,
    };
  }

  private perform(node: ScaleNode, effects: readonly OverlayEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case "send":
          this.send(node, effect.to, effect.message);
          break;
        case "dial":
          this.dial(node, effect.peer.id);
          break;
        case "close":
          this.close(node, effect.peer);
          break;
        case "neighbor-up":
          node.tree.neighborUp(effect.peer, this.scheduler.nowMs);
          break;
        case "neighbor-down":
          this.perform(node, node.tree.neighborDown(effect.peer, this.scheduler.nowMs));
          break;
        default:
      }
    }
  }

  private send(from: ScaleNode, to: NodeId, message: Message): void {
    this.count(message);
    this.later(this.latency(), () => {
      const far = from.connections.get(to);
      if (far === undefined) return;
      if (far.isAlive) return this.receive(far, from, message);
      this.close(from, to);
      this.settle(from, from.membership.connectionDown(to, this.scheduler.nowMs));
    });
  }

  private receive(node: ScaleNode, from: ScaleNode, message: Message): void {
    const { nowMs } = this.scheduler;
    const { tree, membership } = node;
    const effects = membership.message(from.peer.id, message, nowMs);
    const more: OverlayEffect[] = [];
    if (message.type === "gossip") {
      for (const { entry, round } of message.broadcasts) {
        const place = entry.dot.seq - 1;
        if (this.seen[place]?.[node.number] === 1)
          more.push(...tree.onDuplicate(from.peer.id, nowMs));
        else {
          this.deliver(node, place, round);
          tree.onNews(from.peer.id);
          tree.broadcast(entry, round, from.peer.id, nowMs);
        }
      }
    } else if (message.type === "ihave") tree.onIhave(from.peer.id, message.announcements, nowMs);
    else if (message.type === "graft") {
      tree.onGraft(from.peer.id, message.wanted, nowMs);
    } else if (message.type === "prune") {
      more.push(...tree.onPrune(from.peer.id, nowMs));
    }
    this.settle(node, [...effects, ...more]);
  }

  private settle(node: ScaleNode, effects: readonly OverlayEffect[]): void {
    this.perform(node, effects);
    this.perform(node, node.tree.flush());
    this.wakeLater(node);
  }

  private dial(from: ScaleNode, to: NodeId): void {
    const far = this.byId.get(to);
    this.later(3 * this.latency(), () => {
      if (!from.isAlive) return;
      const { nowMs } = this.scheduler;
      if (far === undefined || !far.isAlive) {
        return this.settle(from, from.membership.dialFailed(to, nowMs));
      }
      if (from.connections.has(to)) return;
      from.connections.set(to, far);
      far.connections.set(from.peer.id, from);
      this.settle(far, far.membership.connectionUp(from.peer, nowMs));
      this.settle(from, from.membership.connectionUp(far.peer, nowMs));
    });
  }

  private close(from: ScaleNode, to: NodeId): void {
    const far = from.connections.get(to);
    if (far === undefined) return;

    from.connections.delete(to);
    far.connections.delete(from.peer.id);
    const { nowMs } = this.scheduler;
    this.perform(from, from.membership.connectionDown(to, nowMs));
    this.later(this.latency(), () => {
      if (!far.isAlive || from.connections.has(to)) return;
      this.settle(far, far.membership.connectionDown(from.peer.id, this.scheduler.nowMs));
    });
  }

  private deliver(node: ScaleNode, place: number, round: number): void {
    const seen = this.seen[place];
    const broadcast = this.broadcasts[place];
    if (seen === undefined || broadcast === undefined) return;
    seen[node.number] = 1;
    broadcast.reached += 1;
    broadcast.lastHop = Math.max(broadcast.lastHop, round);
  }

  private count(message: Message): void {
    if (message.type === "gossip") {
      for (const { entry } of message.broadcasts) {
        const broadcast = this.broadcasts[entry.dot.seq - 1];
        if (broadcast !== undefined) broadcast.payloads += 1;
      }
    } else if (message.type === "ihave") {
      for (const { dot } of message.announcements) {
        const broadcast = this.broadcasts[dot.seq - 1];
        if (broadcast !== undefined) broadcast.announcements += 1;
      }
    }
  }

  private wakeLater(node: ScaleNode): void {
    const { nowMs } = this.scheduler;
    const dueMs = Math.min(node.membership.wakeAtMs(), node.tree.wakeAtMs());
    const atMs = Math.max(nowMs + 1, dueMs);
    if (node.wakeAtMs <= atMs) return;
    node.wakeAtMs = atMs;
    this.scheduler.at(atMs, () => {
      if (!node.isAlive || node.wakeAtMs !== atMs) return;
      node.wakeAtMs = Number.POSITIVE_INFINITY;
      const now = this.scheduler.nowMs;
      this.settle(node, [...node.membership.wake(now, () => NO_NODES), ...node.tree.wake(now)]);
    });
  }

  private latency(): Millis {
    return LATENCY_MS * (0.5 + this.random.next());
  }

  private later(spanMs: Millis, run: () => void): void {
    this.scheduler.set(spanMs, run);
  }
}

function entryOf(origin: NodeId, seq: number): Entry {
  const nothing = new Uint8Array();
  return {
    origin,
    key: "k",
    dot: { incarnation: 1, seq },
    stamp: { wallMs: 0, counter: 0 },
    value: nothing,
    body: nothing,
    signature: nothing,
  };
}
