// HyParView is the membership protocol, which decides which nodes are connected to each other.
// Connecting every node to every other wouldn't scale. Instead, each node keeps connections to a
// few random neighbours (its active view), and a list of backup peers that can replace them (its
// passive view). README.md explains the messages, and section numbers refer to the paper.
//
// This file uses these terms:
//
// - To evict a neighbour is to disconnect from it, usually to make room for another one.
// - A random walk is a message that passes from neighbour to neighbour for `ttl` hops.
// - A shuffle swaps some known peers with another node, which keeps the passive views fresh.
// - A probe is an attempt to reach a node that we don't hear from, in order to heal a partition.

import { type HyparviewParameters, PEERS_MAX } from "./parameters.ts";
import { jittered, type Random } from "./random.ts";
import type {
  Address,
  Effect,
  Message,
  Millis,
  NeighborAnswer,
  NodeId,
  Peer,
  Priority,
} from "./types.ts";
import { AddressBook, type Chooser, Views } from "./views.ts";

/**
 * Why we are asking a peer to become a neighbour:
 *
 * - "contact": this node is starting, and is dialling a peer that it could join through. It hasn't
 *   asked that peer yet.
 * - "join": this node has no neighbours, and has sent JOIN.
 * - "fill": this node has too few neighbours.
 * - "walk": the peer is new, and the random walk that introduces it has ended here.
 * - "probe": we don't hear from the peer, so it may be on the other side of a partition.
 */
type Purpose = "contact" | "join" | "fill" | "walk" | "probe";

/**
 * Whether a full active view evicts a neighbour to make room for a new one. Evictions that a peer
 * forces on us, with JOIN or a high-priority request, are "rate-limited".
 */
type Eviction = "never" | "always" | "rate-limited";

/** A request to a peer that hasn't been answered yet. */
interface Request {
  readonly purpose: Purpose;
  readonly sinceMs: Millis;
}

/**
 * The burst limit for evictions that other nodes' requests cause. The sustained rate is one per
 * second.
 */
const FORCED_EVICTIONS_MAX = 10;

/**
 * A round of pings can be early or late by this fraction of its interval, so that it shares a
 * wake-up with the maintenance timer.
 */
const LEEWAY = 0.1;

/**
 * The delay between probes grows linearly, and has doubled after this many failed probes. At the
 * initial delay, that many probes take five minutes.
 */
const PROBES_TO_DOUBLE = 75;

/**
 * HyParView (Leitão, Pereira and Rodrigues, DSN 2007) as a state machine without I/O. Each event
 * method returns effects, such as sending a message or dialling a peer, for the caller to perform.
 * `wake` runs three timers: pings, maintenance (which also looks for neighbours) and shuffles.
 *
 * The class maintains these invariants:
 * - Every active peer has a connection, and one side has accepted the other's request.
 * - The active and passive views are disjoint and within their limits (see `Views`).
 * - A node with too few neighbours never stops looking for more. It retries with backoff and
 *   jitter.
 *
 * README.md maps the paper's sections to the methods, and lists the differences.
 */
export class Hyparview {
  readonly views: Views;
  /** Holds the peers' addresses. Its `failed` and `refused` delay our next attempt at a peer. */
  readonly addressBook: AddressBook;
  readonly outbox = new Outbox();
  private readonly requests = new Map<NodeId, Request>();
  readonly keepAlives = new KeepAlive();
  /** A node is "starting" until it has had its first neighbour. See `approach`. */
  private phase: "starting" | "joined" = "starting";
  /**
   * The passive peers that we sent in our last shuffle. The peers in the reply replace them first.
   */
  private shuffledIds: readonly NodeId[] = [];
  private readonly forcedEvictions = new EvictionLimit();
  private maintainAtMs: Millis = 0;
  private pingAtMs: Millis = 0;
  private shuffleAtMs: Millis;
  /** Extra delay between shuffles. It is reset when the neighbours change or we learn of a peer. */
  private shuffleBackoffMs: Millis = 0;
  private probeAtMs: Millis = 0;
  private failedProbes = 0;
  private readonly self: NodeId;
  private readonly addresses: () => readonly Address[];
  private readonly parameters: HyparviewParameters;
  private readonly random: Random;
  private readonly isUnheard: (id: NodeId) => boolean;

  /** `isUnheard` returns true if no entry from a peer has ever arrived, by any route. */
  constructor(
    self: NodeId,
    addresses: () => readonly Address[],
    parameters: HyparviewParameters,
    random: Random,
    isUnheard: (id: NodeId) => boolean = () => false,
  ) {
    this.self = self;
    this.addresses = addresses;
    this.parameters = parameters;
    this.random = random;
    this.isUnheard = isUnheard;
    this.views = new Views(self, parameters, random);
    this.addressBook = new AddressBook(random, parameters);
    this.shuffleAtMs = jittered(random, parameters.shuffleMs, 0.5);
  }

  /** Returns the monotonic time at which `wake` must next be called. */
  wakeAtMs(): Millis {
    // `pingAtMs` is one LEEWAY before the planned time, and the deadline is one LEEWAY after it.
    return Math.min(this.maintainAtMs, this.pingAtMs + 2 * LEEWAY * this.parameters.pingMs);
  }

  connectionUp(peer: Peer, nowMs: Millis): readonly Effect[] {
    this.addressBook.add(peer);
    this.addressBook.succeeded(peer.id);
    this.outbox.connectionUp(peer, nowMs);

    // A node without neighbours tries to join through any peer that connects to it.
    const isExpected = this.requests.has(peer.id) || this.views.active.has(peer.id);
    if (!isExpected && this.views.active.size === 0) this.requestNeighbor(peer, "join", nowMs);
    if (this.requests.get(peer.id)?.purpose === "contact") this.joinThrough(peer, nowMs);
    return this.outbox.take();
  }

  connectionDown(id: NodeId, nowMs: Millis): readonly Effect[] {
    // Idle connections are closed on purpose, so losing one isn't a failure of the peer.
    const wasNeeded = this.requests.has(id) || this.views.active.has(id);
    if (wasNeeded) this.addressBook.failed(id, nowMs);
    this.outbox.connectionDown(id);
    this.requests.delete(id);
    this.keepAlives.forget(id);
    if (this.removeActive(id) !== undefined) this.maintainAtMs = nowMs;
    return this.outbox.take();
  }

  dialFailed(id: NodeId, nowMs: Millis): readonly Effect[] {
    // Try the next peer of the passive view immediately. This can't become a tight loop on a node
    // without a network, because each peer that fails either leaves that view or is backed off.
    const wasRequested = this.requests.delete(id);
    if (wasRequested && this.views.passive.has(id)) this.maintainAtMs = nowMs;

    this.outbox.dialFailed(id);
    // The peer stays in the passive view only if we are short of backup peers, and the address book
    // knows it and can therefore delay the next attempt.
    const canBackOff = this.addressBook.get(id) !== undefined;
    if (!this.views.isPassiveHalfEmpty || !canBackOff) this.views.removePassive(id);
    this.addressBook.failed(id, nowMs);
    return this.outbox.take();
  }

  /** Records a peer that discovery has found. We try the peer when we need a neighbour. */
  hint(peer: Peer, nowMs: Millis): readonly Effect[] {
    if (peer.id === this.self) return [];
    this.addressBook.add(peer);
    if (this.views.hasRoom) this.views.addPassive(this.addressBook.get(peer.id) ?? peer);
    if (this.views.active.size === 0) this.maintainAtMs = nowMs;
    return this.outbox.take();
  }

  message(from: NodeId, message: Message, nowMs: Millis): readonly Effect[] {
    const peer = this.outbox.peer(from);
    if (peer === undefined) return [];
    this.outbox.touch(from, nowMs);
    const active = this.views.active.get(from);
    if (active !== undefined) active.lastHeardMs = nowMs;
    this.onMessage(peer, message, nowMs);
    return this.outbox.take();
  }

  /** Runs the timers that are due. `silentNodes` lists the members that have long been silent. */
  wake(nowMs: Millis, silentNodes: () => readonly NodeId[]): readonly Effect[] {
    if (nowMs >= this.pingAtMs) this.keepAlive(nowMs);
    if (nowMs >= this.maintainAtMs) this.maintain(nowMs, silentNodes);
    if (nowMs >= this.shuffleAtMs + this.shuffleBackoffMs) this.shuffle(nowMs);
    return this.outbox.take();
  }

  /** Sends DISCONNECT to all neighbours, for a graceful shutdown. */
  stop(): readonly Effect[] {
    for (const id of [...this.views.active.keys()]) this.evict(id);
    return this.outbox.take();
  }

  /** Two nodes that only have each other are as isolated as a node without neighbours. */
  private get isIsolated(): boolean {
    return this.views.active.size <= 1;
  }

  private onMessage(peer: Peer, message: Message, nowMs: Millis): void {
    switch (message.type) {
      case "join":
        return this.onJoin(peer, nowMs);
      case "forward-join":
        return this.onForwardJoin(peer, message.joiner, message.ttl, nowMs);
      case "neighbor":
        return this.onNeighbor(peer, message.priority, nowMs);
      case "neighbor-reply":
        this.learnPeers(message.contacts, [], peer.id);
        return this.onReply(peer, message.answer === "accepted", nowMs);
      case "disconnect":
        this.learnPeers(message.contacts, [], peer.id);
        return this.onDisconnect(peer, nowMs);
      case "shuffle":
        return this.onShuffle(peer, message.origin, message.ttl, message.peers, nowMs);
      case "shuffle-reply":
        return this.learnPeers(message.peers, this.shuffledIds, undefined);
      case "ping":
        return this.onPing(peer, message.nonce, nowMs);
      case "pong":
        return this.keepAlives.onPong(peer.id, message.nonce, nowMs);
      default:
    }
  }

  /**
   * Accepts a new node, and introduces it to the mesh by starting a random walk through each of our
   * other neighbours (section 4.2).
   */
  private onJoin(peer: Peer, nowMs: Millis): void {
    if (!this.makeRoomFor(peer.id, "rate-limited", nowMs)) return this.refuse(peer, nowMs);
    this.accept(peer, "peer", nowMs);

    const ttl = this.parameters.activeWalkLength;
    for (const other of this.views.activePeers()) {
      if (other.id === peer.id) continue;
      this.send(other, { type: "forward-join", joiner: peer, ttl }, nowMs);
    }
  }

  /**
   * Continues the random walk for a new node (section 4.2). If the walk has run out of hops or has
   * nowhere to go, we ask the new node to become our neighbour.
   */
  private onForwardJoin(from: Peer, joiner: Peer, givenTtl: number, nowMs: Millis): void {
    if (joiner.id === this.self || this.views.active.has(joiner.id)) return;
    this.addressBook.add(joiner);
    const ttl = Math.min(givenTtl, this.parameters.activeWalkLength);
    // The node at this point of the walk keeps the new node as a backup peer.
    if (ttl === this.parameters.passiveWalkLength) this.views.addPassive(joiner);

    const next = this.views.randomActive(1, [from.id, joiner.id])[0];
    if (ttl === 0 || this.isIsolated || next === undefined) {
      return this.requestNeighbor(joiner, "walk", nowMs);
    }
    this.send(next, { type: "forward-join", joiner, ttl: ttl - 1 }, nowMs);
  }

  private onNeighbor(peer: Peer, priority: Priority, nowMs: Millis): void {
    const eviction = priority === "high" ? "rate-limited" : "never";
    if (!this.makeRoomFor(peer.id, eviction, nowMs)) return this.refuse(peer, nowMs);
    // If both sides asked at the same time, the neighbour counts as our own choice.
    this.accept(peer, this.requests.has(peer.id) ? "self" : "peer", nowMs);
  }

  private onReply(peer: Peer, accepted: boolean, nowMs: Millis): void {
    const request = this.requests.get(peer.id);
    this.requests.delete(peer.id);

    if (!accepted) {
      this.views.addPassive(peer);
      // An isolated node needs a neighbour soon, so it skips the longer backoff for refusals.
      if (!this.isIsolated) this.addressBook.refused(peer.id, nowMs);
      return this.addressBook.failed(peer.id, nowMs);
    }

    if (this.views.active.has(peer.id)) return;
    // A peer that was only meant to fill a free slot isn't worth evicting another neighbour.
    const eviction = request !== undefined && request.purpose !== "fill" ? "always" : "never";
    // If we no longer expect this reply or have no room, tell the peer. Otherwise, only one side
    // would have the other in its active view.
    if (request === undefined || !this.makeRoomFor(peer.id, eviction, nowMs))
      return this.disconnect(peer, nowMs);
    this.addActive(peer, "self", nowMs);
  }

  private onDisconnect(peer: Peer, nowMs: Millis): void {
    if (this.removeActive(peer.id) === undefined) return;
    this.views.addPassive(peer);
    this.addressBook.failed(peer.id, nowMs);
    this.maintainAtMs = nowMs;
  }

  /**
   * Forwards a shuffle, or answers it at the end of its random walk (section 4.4). The reply goes
   * directly to the node that started the shuffle, over a connection that is closed once idle.
   */
  private onShuffle(
    from: Peer,
    origin: Peer,
    givenTtl: number,
    peers: readonly Peer[],
    nowMs: Millis,
  ): void {
    if (origin.id === this.self) return;
    const ttl = Math.min(givenTtl, this.parameters.shuffleTtl) - 1;
    const next = this.views.randomActive(1, [from.id, origin.id])[0];
    if (ttl > 0 && !this.isIsolated && next !== undefined) {
      return this.send(next, { type: "shuffle", origin, ttl, peers }, nowMs);
    }

    // The reply names as many peers as the request, which also introduces its origin.
    const ownPeers = this.views.randomPassive(peers.length + 1);
    this.send(origin, { type: "shuffle-reply", peers: ownPeers }, nowMs);
    const expendable = ownPeers.map(({ id }) => id);
    this.learnPeers([origin], expendable, undefined);
    this.learnPeers(peers, expendable, origin.id);
  }

  /**
   * A ping means that the sender has this node in its active view. To keep the views symmetric, we
   * either add the sender to ours or send DISCONNECT.
   */
  private onPing(peer: Peer, nonce: number, nowMs: Millis): void {
    if (!this.views.active.has(peer.id)) {
      if (!this.makeRoomFor(peer.id, "never", nowMs)) return this.disconnect(peer, nowMs);
      this.requests.delete(peer.id);
      this.addActive(peer, "peer", nowMs);
    }
    this.keepAlives.onPing(peer.id, nowMs);
    this.send(peer, { type: "pong", nonce }, nowMs);
  }

  /** Drops the neighbours that have been silent for too long, and pings the others as needed. */
  private keepAlive(nowMs: Millis): void {
    const { pingMs, silentMs, pingAnywayMs } = this.parameters;
    this.pingAtMs = nowMs + (1 - LEEWAY) * pingMs;
    this.maintainAtMs = nowMs;
    this.keepAlives.startRound();

    for (const [id, active] of [...this.views.active]) {
      if (nowMs - active.lastHeardMs > silentMs) {
        this.removeActive(id);
        this.addressBook.failed(id, nowMs);
        this.outbox.add({ type: "close", peer: id });
        continue;
      }

      // A neighbour that we have just heard from only needs a ping every `pingAnywayMs`.
      const wasJustHeard = nowMs - active.lastHeardMs < pingMs;
      const sinceMs = wasJustHeard ? nowMs - pingAnywayMs : nowMs;
      if (this.keepAlives.skipsRound(id) || this.keepAlives.wasPingedSince(id, sinceMs)) continue;
      this.send(active.peer, { type: "ping", nonce: this.keepAlives.ping(id, nowMs) }, nowMs);
    }
  }

  /** Expires unanswered requests, looks for more neighbours and closes idle connections. */
  private maintain(nowMs: Millis, silentNodes: () => readonly NodeId[]): void {
    this.maintainAtMs = nowMs + jittered(this.random, this.parameters.maintenanceMs, LEEWAY);
    for (const [id, { sinceMs }] of this.requests) {
      if (sinceMs + this.parameters.requestMs <= nowMs) this.requests.delete(id);
    }

    this.fill(nowMs);
    this.probe(nowMs, silentNodes);

    for (const id of this.outbox.idleConnections(this.parameters.idleConnectionMs, nowMs)) {
      const needed = this.views.active.has(id) || this.requests.has(id);
      if (!needed) this.outbox.add({ type: "close", peer: id });
    }
  }

  /** Fills the active view with peers from the passive view (section 4.3). */
  private fill(nowMs: Millis): void {
    let wanted = this.parameters.activeMax - this.views.active.size - this.requests.size;
    // Once we have joined, the contacts that are still being dialled won't be asked to become
    // neighbours. Their requests were subtracted above, so add them back.
    if (this.phase === "joined") wanted += this.listRequests("contact").length;
    if (wanted <= 0) return;
    const mayTry = (id: NodeId) =>
      this.addressBook.mayTry(id, nowMs) && !this.requests.has(id) && !this.views.active.has(id);

    const introduced = new Set<NodeId>();
    for (const peer of this.views.candidates()) {
      if (wanted <= 0) return;
      // Two peers that the same node introduced are probably close to each other. Taking only one
      // of them keeps the overlay from forming clusters.
      const introducer = this.views.introducer(peer.id);
      if (!mayTry(peer.id) || introduced.has(introducer)) continue;
      introduced.add(introducer);
      wanted -= 1;
      this.approach(peer, "fill", nowMs);
    }

    // If we have no neighbour and have found no one to ask, fall back on the address book.
    if (this.views.active.size > 0 || this.requests.size > 0) return;
    const known = this.addressBook.all().filter(({ id }) => mayTry(id));
    const peer = this.addressBook.takeLeastRecentlyTried(
      known.map(({ id }) => id),
      nowMs,
    );
    if (peer !== undefined) this.approach(peer, "fill", nowMs);
  }

  /**
   * Asks a peer of our own choice to become a neighbour. A starting node only dials the peer. It
   * dials several at once, because any of them may be switched off, and joins through the first one
   * that answers.
   */
  private approach(peer: Peer, purpose: "fill" | "probe", nowMs: Millis): void {
    if (this.phase === "joined") return this.requestNeighbor(peer, purpose, nowMs);
    if (this.requests.has(peer.id)) return;
    if (this.outbox.peer(peer.id) !== undefined) return this.joinThrough(peer, nowMs);

    this.requests.set(peer.id, { purpose: "contact", sinceMs: nowMs });
    this.outbox.dial(this.addressBook.get(peer.id) ?? peer);
  }

  /**
   * Sends JOIN to a connected peer, unless we have just sent one. A contact that doesn't answer
   * therefore only holds us up until the next maintenance or the one after it.
   */
  private joinThrough(contact: Peer, nowMs: Millis): void {
    this.requests.delete(contact.id);
    if (this.phase === "joined") return;

    const isRecent = ({ sinceMs }: Request) => nowMs - sinceMs < this.parameters.maintenanceMs;
    if (!this.listRequests("join").some(isRecent)) this.requestNeighbor(contact, "join", nowMs);
  }

  private listRequests(purpose: Purpose): readonly Request[] {
    return [...this.requests.values()].filter((request) => request.purpose === purpose);
  }

  /**
   * Dials a node that is silent, or that we have never heard from. This heals a partition even if
   * the nodes on both sides have enough neighbours. The two kinds of node take turns, because
   * anyone can send hints about made-up nodes.
   */
  private probe(nowMs: Millis, silentNodes: () => readonly NodeId[]): void {
    if (nowMs < this.probeAtMs) return;

    const { probeMs, probeMsMax } = this.parameters;
    const isLost = (id: NodeId) => this.outbox.peer(id) === undefined && id !== this.self;
    const lost = silentNodes().filter(isLost);
    this.failedProbes = lost.length === 0 ? 0 : this.failedProbes + 1;
    const pauseMs = Math.min(probeMsMax, probeMs * (1 + this.failedProbes / PROBES_TO_DOUBLE));
    this.probeAtMs = nowMs + jittered(this.random, pauseMs, 0.5);

    const isTurnOfUnheard = this.failedProbes % 2 === 0;
    const unheard = isTurnOfUnheard ? this.unheardPeers(nowMs) : [];
    const candidates = unheard.length > 0 ? unheard : lost;
    const peer = this.addressBook.takeLeastRecentlyTried(candidates, nowMs);
    if (peer !== undefined) this.approach(peer, "probe", nowMs);
  }

  /**
   * Returns the known peers from which no entry has ever arrived. The list is empty while we have
   * no neighbours, because `fill` then tries all peers anyway.
   */
  private unheardPeers(nowMs: Millis): readonly NodeId[] {
    if (this.views.active.size === 0) return [];
    const canAsk = (id: NodeId) => !this.views.active.has(id) && !this.requests.has(id);
    return this.addressBook
      .all()
      .map(({ id }) => id)
      .filter((id) => this.isUnheard(id) && canAsk(id) && this.addressBook.mayTry(id, nowMs));
  }

  /** Sends a sample of our peers on a random walk (section 4.4). */
  private shuffle(nowMs: Millis): void {
    const { shuffleMs, shuffleActive, shufflePassive, shuffleTtl, quietMsMax } = this.parameters;
    this.shuffleAtMs = nowMs + jittered(this.random, shuffleMs, 0.2);

    // This doubles the total interval, which is `shuffleMs` plus the backoff, up to `quietMsMax`.
    this.shuffleBackoffMs = Math.min(2 * this.shuffleBackoffMs + shuffleMs, quietMsMax - shuffleMs);

    const target = this.views.randomActive(1)[0];
    if (target === undefined) return;

    const active = this.views.randomActive(shuffleActive, [target.id]);
    const passive = this.views.randomPassive(shufflePassive);
    this.shuffledIds = passive.map(({ id }) => id);
    const origin = { id: this.self, addresses: this.addresses() };
    const peers = [...active, ...passive];
    this.send(target, { type: "shuffle", origin, ttl: shuffleTtl, peers }, nowMs);
  }

  /**
   * Remembers peers that the node `introducer` has told us about. If the passive view is full, they
   * replace the `expendable` peers first.
   */
  private learnPeers(
    peers: readonly Peer[],
    expendable: readonly NodeId[],
    introducer: NodeId | undefined,
  ): void {
    for (const peer of peers.slice(0, PEERS_MAX)) {
      if (peer.id === this.self) continue;
      if (this.addressBook.get(peer.id) === undefined) this.shuffleBackoffMs = 0;
      this.addressBook.add(peer);
      this.views.addPassive(peer, expendable, introducer);
    }
  }

  private requestNeighbor(peer: Peer, purpose: Purpose, nowMs: Millis): void {
    if (peer.id === this.self || this.requests.has(peer.id) || this.views.active.has(peer.id)) {
      return;
    }
    this.requests.set(peer.id, { purpose, sinceMs: nowMs });
    const addresses = this.addresses();
    const isUrgent = this.isIsolated || purpose === "probe";
    if (purpose === "join") return this.send(peer, { type: "join", addresses }, nowMs);
    this.send(peer, { type: "neighbor", priority: isUrgent ? "high" : "low", addresses }, nowMs);
  }

  private accept(peer: Peer, chosenBy: Chooser, nowMs: Millis): void {
    this.requests.delete(peer.id);
    this.addActive(peer, chosenBy, nowMs);
    this.reply(peer, "accepted", nowMs);
  }

  private refuse(peer: Peer, nowMs: Millis): void {
    this.views.addPassive(peer);
    this.reply(peer, "refused", nowMs);
  }

  private reply(peer: Peer, answer: NeighborAnswer, nowMs: Millis): void {
    const contacts = this.views.contacts(peer.id);
    this.send(peer, { type: "neighbor-reply", answer, contacts }, nowMs);
  }

  private disconnect(peer: Peer, nowMs: Millis): void {
    this.send(peer, { type: "disconnect", contacts: this.views.contacts(peer.id) }, nowMs);
  }

  private addActive(peer: Peer, chosenBy: Chooser, nowMs: Millis): void {
    if (this.views.active.has(peer.id)) return;
    this.views.activate(peer, chosenBy, nowMs);
    this.phase = "joined";
    this.shuffleBackoffMs = 0;
    this.outbox.add({ type: "neighbor-up", peer: peer.id });
  }

  private removeActive(id: NodeId): Peer | undefined {
    const peer = this.views.deactivate(id);
    if (peer === undefined) return undefined;
    this.outbox.add({ type: "neighbor-down", peer: id });
    this.shuffleBackoffMs = 0;
    this.addressBook.forgetRefusals();
    // Keep the peer for a retry, because most interruptions are short.
    if (this.views.isPassiveHalfEmpty) this.views.addPassive(peer);
    return peer;
  }

  private evict(id: NodeId): void {
    const peer = this.removeActive(id);
    if (peer === undefined) return;
    this.views.addPassive(peer);
    const message = { type: "disconnect", contacts: this.views.contacts(id) } as const;
    this.outbox.add({ type: "send", to: id, message });
  }

  /** Tries to make room in the active view for a peer. Returns whether there is room. */
  private makeRoomFor(id: NodeId, eviction: Eviction, nowMs: Millis): boolean {
    if (this.views.active.has(id) || this.views.hasRoom) return true;
    if (eviction === "never") return false;
    if (eviction === "rate-limited" && !this.forcedEvictions.take(nowMs)) return false;
    const victim = this.views.evictable();
    if (victim !== undefined) this.evict(victim);
    return this.views.hasRoom;
  }

  private send(peer: Peer, message: Message, nowMs: Millis): void {
    this.outbox.send(this.addressBook.get(peer.id) ?? peer, message, nowMs);
  }
}

/** A token bucket that starts with `FORCED_EVICTIONS_MAX` tokens, and gains one each second. */
class EvictionLimit {
  private tokens = FORCED_EVICTIONS_MAX;
  private refilledMs: Millis = Number.NEGATIVE_INFINITY;

  /** Removes a token if there is one. Returns false otherwise. */
  take(nowMs: Millis): boolean {
    const gained = (nowMs - this.refilledMs) / 1_000;
    this.tokens = Math.min(FORCED_EVICTIONS_MAX, this.tokens + gained);
    this.refilledMs = nowMs;
    if (this.tokens < 1) return false;

    this.tokens -= 1;
    return true;
  }
}

/**
 * Tracks pings and round-trip times.
 *
 * A ping and its pong prove to both ends that the connection works. The two ends therefore take
 * turns, and we skip a peer in the next round if it has just pinged us.
 */
class KeepAlive {
  private readonly pingedBy = new Set<NodeId>();
  private readonly skipped = new Set<NodeId>();
  /** When a ping was last sent to or received from a peer. */
  private readonly lastPingMs = new Map<NodeId, Millis>();
  private readonly unanswered = new Map<number, { readonly id: NodeId; readonly sentMs: Millis }>();
  private readonly rtts = new Map<NodeId, Millis>();
  private nonce = 0;

  /** Forgets the unanswered pings of the last round. */
  startRound(): void {
    this.unanswered.clear();
  }

  /** Registers a ping to a peer and returns its nonce. */
  ping(id: NodeId, nowMs: Millis): number {
    this.nonce += 1;
    this.unanswered.set(this.nonce, { id, sentMs: nowMs });
    this.lastPingMs.set(id, nowMs);
    return this.nonce;
  }

  onPing(id: NodeId, nowMs: Millis): void {
    this.pingedBy.add(id);
    this.lastPingMs.set(id, nowMs);
  }

  /** Whether either end has pinged the other since `sinceMs`. */
  wasPingedSince(id: NodeId, sinceMs: Millis): boolean {
    return (this.lastPingMs.get(id) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  /** Decides whether to skip a peer in this round. A peer is never skipped twice in a row. */
  skipsRound(id: NodeId): boolean {
    const skips = this.pingedBy.delete(id) && !this.skipped.has(id);
    if (skips) this.skipped.add(id);
    else this.skipped.delete(id);
    return skips;
  }

  onPong(id: NodeId, nonce: number, nowMs: Millis): void {
    const ping = this.unanswered.get(nonce);
    if (ping?.id !== id) return;
    this.unanswered.delete(nonce);
    this.rtts.set(id, nowMs - ping.sentMs);
  }

  /** Returns the round-trip time of the last answered ping, in milliseconds. */
  rttMs(id: NodeId): Millis | undefined {
    return this.rtts.get(id);
  }

  forget(id: NodeId): void {
    this.rtts.delete(id);
    this.lastPingMs.delete(id);
    this.pingedBy.delete(id);
    this.skipped.delete(id);
  }
}

/** The maximum number of messages that can wait for one connection to open. */
const WAITING_MAX = 4;

interface Connection {
  readonly peer: Peer;
  usedMs: Millis;
}

/** Collects outgoing effects, and queues messages for connections that are still opening. */
class Outbox {
  private readonly connections = new Map<NodeId, Connection>();
  private readonly waiting = new Map<NodeId, Message[]>();
  private effects: Effect[] = [];

  /** Returns the peer with this ID, or undefined if it isn't connected. */
  peer(id: NodeId): Peer | undefined {
    return this.connections.get(id)?.peer;
  }

  connectionUp(peer: Peer, nowMs: Millis): void {
    this.connections.set(peer.id, { peer, usedMs: nowMs });
    for (const message of this.waiting.get(peer.id) ?? []) this.sendNow(peer.id, message, nowMs);
    this.waiting.delete(peer.id);
  }

  connectionDown(id: NodeId): void {
    this.connections.delete(id);
    this.waiting.delete(id);
  }

  /** Drops the messages that waited for this connection. */
  dialFailed(id: NodeId): void {
    this.waiting.delete(id);
  }

  touch(id: NodeId, nowMs: Millis): void {
    const connection = this.connections.get(id);
    if (connection !== undefined) connection.usedMs = nowMs;
  }

  /** Returns the peers whose connections have carried no message for longer than `spanMs`. */
  idleConnections(spanMs: Millis, nowMs: Millis): readonly NodeId[] {
    return [...this.connections]
      .filter(([, connection]) => nowMs - connection.usedMs > spanMs)
      .map(([id]) => id);
  }

  /** Sends a message. Opens a connection first if there is none. */
  send(peer: Peer, message: Message, nowMs: Millis): void {
    if (this.connections.has(peer.id)) {
      this.sendNow(peer.id, message, nowMs);
      return;
    }

    this.dial(peer);
    const queue = this.waiting.get(peer.id) ?? [];
    if (queue.length < WAITING_MAX) queue.push(message);
  }

  /** Opens a connection to a peer that has none, unless one is already opening. */
  dial(peer: Peer): void {
    if (this.waiting.has(peer.id)) return;

    this.waiting.set(peer.id, []);
    this.add({ type: "dial", peer });
  }

  add(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Returns the effects that have been collected since the last call. */
  take(): readonly Effect[] {
    const effects = this.effects;
    this.effects = [];
    return effects;
  }

  private sendNow(to: NodeId, message: Message, nowMs: Millis): void {
    this.touch(to, nowMs);
    this.add({ type: "send", to, message });
  }
}
