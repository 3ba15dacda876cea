// The entry point of the gossip layer. The overlay is the network of connections that the nodes
// form on top of the LAN. This file combines HyParView (choosing neighbours), Plumtree
// (broadcasting) and anti-entropy (repair) into one state machine. It takes events and returns
// effects, such as messages to send, which `driver.ts` performs.
//
// An entry's "origin" is the node that wrote it, and its "dot" is its position among that node's
// writes. To "deliver" entries is to report them to the rest of this node.

import type { Address, NodeId } from "#base/id";
import type { Random } from "#base/random";
import type { Clock, Millis } from "#base/time/time";
import { Hyparview } from "#hyparview/hyparview";
import type { Entry } from "../replica/entry.ts";
import type { Replica } from "../replica/replica.ts";
import { AntiEntropy } from "./anti-entropy.ts";
import type { OverlayEffect } from "./effects.ts";
import { EntryIntake } from "./entry-intake.ts";
import type { Message, Peer } from "./messages.ts";
import type { OverlayParameters } from "./parameters.ts";
import { isMisbehaviour, type Misbehaviour, PeerScores } from "./peer-scores.ts";
import { Plumtree } from "./plumtree.ts";

export type OverlayEvent =
  | { readonly type: "connection-up"; readonly peer: Peer }
  | { readonly type: "connection-down"; readonly peer: NodeId }
  | { readonly type: "dial-failed"; readonly peer: NodeId }
  /** Discovery has found a peer that this node could connect to. */
  | { readonly type: "hint"; readonly peer: Peer }
  | { readonly type: "message"; readonly from: NodeId; readonly message: Message }
  /** Entries that this node wrote and has merged into its replica. */
  | { readonly type: "written"; readonly entries: readonly Entry[] }
  /** Sends a direct message to any peer. Opens a connection if there is none. */
  | { readonly type: "send-direct"; readonly peer: Peer; readonly content: Uint8Array }
  /** The connection layer received data from a peer that a correct node never sends. */
  | { readonly type: "misbehaviour"; readonly from: NodeId; readonly fault: Misbehaviour }
  | { readonly type: "wake" };

export interface OverlayOptions {
  readonly self: NodeId;
  /** Addresses that other nodes can reach this node at. */
  readonly addresses: () => readonly Address[];
  readonly replica: Replica;
  readonly parameters: OverlayParameters;
  readonly random: Random;
  /** Only used for the hybrid logical clock, which needs the wall-clock time. */
  readonly clock: Clock;
  /** Returns the members that have been silent for a long time. */
  silentNodes(nowMs: Millis): readonly NodeId[];
}

/** Passes events to the protocols and collects their effects. README.md explains the protocols. */
export class Overlay {
  readonly membership: Hyparview;
  readonly tree: Plumtree;
  readonly scores = new PeerScores();
  /**
   * Queues received entries and merges them into the replica. It throttles origins that send too
   * many.
   */
  readonly intake: EntryIntake;
  private readonly antiEntropy: AntiEntropy;
  private nowMs: Millis = 0;
  /** The new entries from the current batch of events. */
  private newEntries: Entry[] = [];
  private readonly options: OverlayOptions;

  constructor(options: OverlayOptions) {
    this.options = options;
    const { self, addresses, replica, parameters, random } = options;
    const isUnheard = (id: NodeId) => replica.state(id) === undefined && !replica.isRetired(id);
    this.membership = new Hyparview(self, addresses, parameters, random, isUnheard);
    this.tree = new Plumtree(
      parameters,
      {
        // Treat the entries of a throttled origin as known, so that Plumtree doesn't request them.
        knows: (origin, dot) =>
          replica.state(origin)?.knows(dot) === true ||
          this.intake.budgets.isThrottled(origin, this.nowMs),
        isQueued: (origin) => this.intake.isQueued(origin),
        entryAt: (origin, key, dot) => replica.state(origin)?.heldAt(key, dot),
      },
      random,
    );
    this.antiEntropy = new AntiEntropy(self, replica, parameters, random);
    this.intake = new EntryIntake({
      ...options,
      tree: this.tree,
      antiEntropy: this.antiEntropy,
      scores: this.scores,
      isNeighbour: (peer) => this.membership.views.active.has(peer),
    });
  }

  /** Returns the monotonic time at which the next "wake" event is due. */
  wakeAtMs(): Millis {
    const parts = [this.membership, this.tree, this.antiEntropy, this.intake];
    return Math.min(...parts.map((part) => part.wakeAtMs()));
  }

  /** Processes a single event and flushes. */
  handle(event: OverlayEvent, nowMs: Millis): readonly OverlayEffect[] {
    return [...this.process(event, nowMs), ...this.flush()];
  }

  /** Processes one event of a batch. Call `flush` after the last one. */
  process(event: OverlayEvent, nowMs: Millis): readonly OverlayEffect[] {
    this.nowMs = nowMs;
    const effects = this.followMembership(
      this.penalizeFaults(this.dispatch(event, nowMs), nowMs),
      nowMs,
    );

    // Hold back the "deliver" effects, so that `flush` can combine them into one.
    const isDelivery = (effect: OverlayEffect) => effect.type === "deliver";
    if (!effects.some(isDelivery)) return effects;
    for (const effect of effects)
      if (effect.type === "deliver") this.newEntries.push(...effect.entries);
    return effects.filter((effect) => !isDelivery(effect));
  }

  /** Whether this node has caught up with a neighbour at least once since it started. */
  hasSynchronised(): boolean {
    return this.antiEntropy.hasSynchronised();
  }

  /** Whether `flush` has something to send or deliver. */
  get hasPending(): boolean {
    return this.newEntries.length > 0 || this.tree.hasPushes;
  }

  /**
   * Returns the effects that forward and deliver the new entries of a batch. Batching fits many
   * entries into a few frames. The messages come first, so that slow listeners don't delay the next
   * hop.
   */
  flush(): readonly OverlayEffect[] {
    const entries = this.newEntries;
    this.newEntries = [];
    const delivery: OverlayEffect[] = entries.length === 0 ? [] : [{ type: "deliver", entries }];
    return [...this.tree.flush(), ...delivery];
  }

  /** Sends DISCONNECT to all neighbours. */
  stop(): readonly OverlayEffect[] {
    return this.membership.stop();
  }

  private dispatch(event: OverlayEvent, nowMs: Millis): readonly OverlayEffect[] {
    switch (event.type) {
      case "connection-up":
        if (this.scores.isBanned(event.peer.id, nowMs)) {
          return [{ type: "close", peer: event.peer.id }];
        }
        return this.membership.connectionUp(event.peer, nowMs);
      case "connection-down":
        this.intake.drop(event.peer);
        this.antiEntropy.connectionDown(event.peer);
        return this.membership.connectionDown(event.peer, nowMs);
      case "misbehaviour":
        return [{ type: "misbehaved", peer: event.from, fault: event.fault }];
      case "dial-failed":
        return this.membership.dialFailed(event.peer, nowMs);
      case "hint":
        return this.membership.hint(event.peer, nowMs);
      case "message":
        return this.onMessage(event.from, event.message, nowMs);
      case "written":
        // Our own entries have travelled 0 hops, and came from no peer.
        for (const entry of event.entries) this.tree.broadcast(entry, 0, undefined, nowMs);
        return [];
      case "send-direct":
        return this.sendDirect(event.peer, event.content, nowMs);
      case "wake":
        return this.wake(nowMs);
    }
  }

  private wake(nowMs: Millis): readonly OverlayEffect[] {
    const neighbours = [...this.membership.views.active.keys()];
    return [
      ...this.membership.wake(nowMs, () => this.options.silentNodes(nowMs)),
      ...this.tree.wake(nowMs),
      ...this.antiEntropy.wake(neighbours, nowMs),
      ...this.intake.resume(nowMs),
    ];
  }

  private onMessage(from: NodeId, message: Message, nowMs: Millis): readonly OverlayEffect[] {
    // A banned peer's message may have been in transit when we closed the connection.
    if (this.scores.isBanned(from, nowMs)) return [];
    if (this.scores.countFrame(from, nowMs) === "excess") {
      return [{ type: "misbehaved", peer: from, fault: "excess" }];
    }
    const effects = this.membership.message(from, message, nowMs);
    switch (message.type) {
      case "gossip":
      case "delta":
        return [...effects, ...this.intake.add(from, message, nowMs)];
      case "ihave":
        this.tree.onIhave(from, message.announcements, nowMs);
        return effects;
      case "graft":
        this.tree.onGraft(from, message.wanted, nowMs);
        return effects;
      case "prune":
        return [...effects, ...this.tree.onPrune(from, nowMs)];
      case "digest":
        return [...effects, ...this.antiEntropy.onDigest(from, message.digest, nowMs)];
      case "vector":
        return [
          ...effects,
          ...this.antiEntropy.onVector(from, message.rows, message.exchange, nowMs),
        ];
      case "direct":
        return [...effects, { type: "direct", from, content: message.content }];
      default:
        return effects;
    }
  }

  /** Sends through HyParView's outbox, which opens a connection and closes it again once idle. */
  private sendDirect(peer: Peer, content: Uint8Array, nowMs: Millis): readonly OverlayEffect[] {
    this.membership.outbox.send(peer, { type: "direct", content }, nowMs);
    return this.membership.outbox.take();
  }

  /** Adds penalty points for the faults among the effects. */
  private penalizeFaults(
    effects: readonly OverlayEffect[],
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    if (!effects.some(({ type }) => type === "misbehaved")) return effects;
    return effects.flatMap((effect) => {
      if (effect.type !== "misbehaved" || !isMisbehaviour(effect.fault)) return [effect];
      return [effect, ...this.penalize(effect.peer, effect.fault, nowMs)];
    });
  }

  /** Adds penalty points, and closes the connection if the peer is banned as a result. */
  private penalize(peer: NodeId, fault: Misbehaviour, nowMs: Millis): readonly OverlayEffect[] {
    if (!this.scores.penalize(peer, fault, nowMs)) return [];
    this.intake.drop(peer);
    return [
      { type: "misbehaved", peer, fault: "banned" },
      { type: "close", peer },
    ];
  }

  /** Updates the tree when the active view changes, and starts an exchange with new neighbours. */
  private followMembership(
    effects: readonly OverlayEffect[],
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const all: OverlayEffect[] = [];
    for (const effect of effects) {
      all.push(effect);
      if (effect.type === "neighbor-up") {
        this.tree.neighborUp(effect.peer, nowMs);
        all.push(...this.antiEntropy.compare(effect.peer));
      } else if (effect.type === "neighbor-down") {
        all.push(...this.tree.neighborDown(effect.peer, nowMs));
        this.antiEntropy.neighborDown(effect.peer);
      }
    }
    return all;
  }
}
