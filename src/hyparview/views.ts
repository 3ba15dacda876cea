// The lists of peers that the HyParView membership protocol works with. The active view holds the
// node's neighbours, which are the few peers that it stays connected to. The passive view holds
// backup peers, and the address book remembers addresses and retry times for many more.

import { ADDRESSES_MAX, type HyparviewParameters } from "./parameters.ts";
import { jittered, pick, type Random, sample } from "./random.ts";
import type { Address, Millis, NodeId, Peer } from "./types.ts";

/** Which side asked for the connection. */
export type Chooser = "self" | "peer";

/**
 * How many of the neighbours that this node chose itself are protected from eviction. This keeps an
 * attacker from replacing all of a node's neighbours by sending many requests (an eclipse attack).
 */
export const OWN_CHOICE_MIN = 2;

/** How many peers we suggest in a NEIGHBOR-REPLY or DISCONNECT, for the other node to try. */
const CONTACTS_MAX = 8;

export interface ActivePeer {
  readonly peer: Peer;
  readonly chosenBy: Chooser;
  lastHeardMs: Millis;
}

/**
 * HyParView's active and passive views. The class maintains these invariants:
 *
 * 1. Neither view contains this node.
 * 2. No peer is in both views.
 * 3. Neither view exceeds its limit.
 */
export class Views {
  readonly active = new Map<NodeId, ActivePeer>();
  readonly passive = new Map<NodeId, Peer>();
  /** Maps a passive peer to the node that told us about it, which is probably its neighbour. */
  private readonly introducers = new Map<NodeId, NodeId>();
  private readonly self: NodeId;
  private readonly limits: { readonly activeMax: number; readonly passiveMax: number };
  private readonly random: Random;

  constructor(
    self: NodeId,
    limits: { readonly activeMax: number; readonly passiveMax: number },
    random: Random,
  ) {
    this.self = self;
    this.limits = limits;
    this.random = random;
  }

  get hasRoom(): boolean {
    return this.active.size < this.limits.activeMax;
  }

  /** Moves a peer into the active view, if there is room. */
  activate(peer: Peer, chosenBy: Chooser, nowMs: Millis): void {
    if (peer.id === this.self || !this.hasRoom) return;
    this.removePassive(peer.id);
    this.active.set(peer.id, { peer, chosenBy, lastHeardMs: nowMs });
  }

  deactivate(id: NodeId): Peer | undefined {
    const peer = this.active.get(id)?.peer;
    this.active.delete(id);
    return peer;
  }

  /**
   * Adds a peer to the passive view. If the view is full, the peer replaces one of `expendable`, or
   * else a random peer. `introducer` is the node that told us about the peer, if any.
   */
  addPassive(peer: Peer, expendable: readonly NodeId[] = [], introducer: NodeId = peer.id): void {
    if (peer.id === this.self || this.active.has(peer.id)) return;
    if (!this.passive.has(peer.id) && this.passive.size >= this.limits.passiveMax) {
      const spare = expendable.find((id) => this.passive.has(id));
      const victim = spare ?? pick(this.random, [...this.passive.keys()]);
      if (victim !== undefined) this.removePassive(victim);
    }
    this.passive.set(peer.id, peer);
    if (introducer === peer.id) this.introducers.delete(peer.id);
    else this.introducers.set(peer.id, introducer);
  }

  /** Returns the node that told us about a passive peer, or the peer itself if there is none. */
  introducer(id: NodeId): NodeId {
    return this.introducers.get(id) ?? id;
  }

  /** Returns the passive peers in random order, with our neighbours' neighbours last. */
  candidates(): readonly Peer[] {
    const all = this.randomPassive(this.limits.passiveMax);
    const isNear = ({ id }: Peer) => this.active.has(this.introducer(id));
    return [...all.filter((peer) => !isNear(peer)), ...all.filter(isNear)];
  }

  removePassive(id: NodeId): void {
    this.passive.delete(id);
    this.introducers.delete(id);
  }

  /** Picks a random neighbour to evict, while protecting OWN_CHOICE_MIN of our own choices. */
  evictable(): NodeId | undefined {
    const all = [...this.active.entries()];
    const own = all.filter(([, { chosenBy }]) => chosenBy === "self");

    // If all neighbours are protected, any of them can be evicted.
    const unprotected =
      own.length > OWN_CHOICE_MIN ? all : all.filter(([, { chosenBy }]) => chosenBy === "peer");
    return pick(this.random, unprotected.length > 0 ? unprotected : all)?.[0];
  }

  /**
   * While the passive view is less than half full, we keep offline peers in it, because each only
   * costs an occasional connection attempt.
   */
  get isPassiveHalfEmpty(): boolean {
    return this.passive.size < this.limits.passiveMax / 2;
  }

  /** Picks the peers to suggest in a NEIGHBOR-REPLY or DISCONNECT. */
  contacts(except: NodeId): readonly Peer[] {
    const some = [
      ...this.randomActive(CONTACTS_MAX / 2, [except]),
      ...this.randomPassive(CONTACTS_MAX / 2),
    ];
    return some.filter(({ id }) => id !== except);
  }

  activePeers(): readonly Peer[] {
    return [...this.active.values()].map(({ peer }) => peer);
  }

  randomActive(count: number, except: readonly NodeId[] = []): readonly Peer[] {
    const eligible = this.activePeers().filter(({ id }) => !except.includes(id));
    return sample(this.random, eligible, count);
  }

  randomPassive(count: number): readonly Peer[] {
    return sample(this.random, [...this.passive.values()], count);
  }
}

/** Each refusal multiplies the backoff by this factor. */
const REFUSAL_BACKOFF_FACTOR = 4;
/** A backoff varies randomly by this fraction. */
const JITTER = 0.3;
const DOUBLINGS_MAX = 20;

interface AddressRecord {
  peer: Peer;
  failures: number;
  /** When the backoff after the last failure ends. */
  notBeforeMs: Millis;
  /** When `takeLeastRecentlyTried` last chose the peer, or -1 if it never has. */
  triedMs: Millis;
  /** The backoff after the peer's last refusal. A new connection doesn't reset it. */
  refusal?: { readonly pauseMs: Millis; readonly endMs: Millis } | undefined;
}

/**
 * Remembers up to `addressBookMax` peers, with their addresses and failed attempts. HyParView falls
 * back on it when the passive view has no one left to try. A failure delays the next attempt, but
 * doesn't remove the peer.
 */
export class AddressBook {
  private readonly records = new Map<NodeId, AddressRecord>();
  private readonly random: Random;
  private readonly limits: HyparviewParameters;

  constructor(random: Random, limits: HyparviewParameters) {
    this.random = random;
    this.limits = limits;
  }

  /** Adds a peer or its new addresses. The newest addresses come first. */
  add(peer: Peer): void {
    const known = this.records.get(peer.id);
    if (known === undefined) {
      if (this.records.size >= this.limits.addressBookMax) this.deleteMostFailed();
      this.records.set(peer.id, { peer, failures: 0, notBeforeMs: 0, triedMs: -1 });
      return;
    }
    if (startsWith(known.peer.addresses, peer.addresses)) return;
    const addresses = [...new Set<Address>([...peer.addresses, ...known.peer.addresses])];
    known.peer = { id: peer.id, addresses: addresses.slice(0, ADDRESSES_MAX) };
  }

  get(id: NodeId): Peer | undefined {
    return this.records.get(id)?.peer;
  }

  all(): readonly Peer[] {
    return [...this.records.values()].map(({ peer }) => peer);
  }

  /** Checks whether the backoff after the last failure or refusal has elapsed. */
  mayTry(id: NodeId, nowMs: Millis): boolean {
    const record = this.records.get(id);
    return Math.max(record?.notBeforeMs ?? 0, record?.refusal?.endMs ?? 0) <= nowMs;
  }

  /**
   * Records that a peer has no room for us. The delay before we ask again can grow steeply, because
   * the peer will look for a neighbour itself when it loses one.
   */
  refused(id: NodeId, nowMs: Millis): void {
    const record = this.records.get(id);
    if (record === undefined) return;
    const { retryMs, quietMsMax } = this.limits;
    const pauseMs = record.refusal
      ? Math.min(REFUSAL_BACKOFF_FACTOR * record.refusal.pauseMs, quietMsMax)
      : retryMs;
    record.refusal = { pauseMs, endMs: nowMs + jittered(this.random, pauseMs, JITTER) };
  }

  forgetRefusals(): void {
    for (const record of this.records.values()) record.refusal = undefined;
  }

  /** Records a failed attempt, and doubles the backoff up to `retryMsMax`. */
  failed(id: NodeId, nowMs: Millis): void {
    const record = this.records.get(id);
    if (record === undefined) return;
    const { retryMs, retryMsMax } = this.limits;
    const pause = Math.min(retryMsMax, retryMs * 2 ** Math.min(record.failures, DOUBLINGS_MAX));
    record.failures += 1;
    record.notBeforeMs = nowMs + jittered(this.random, pause, JITTER);
  }

  succeeded(id: NodeId): void {
    const record = this.records.get(id);
    if (record === undefined) return;
    record.failures = 0;
    record.notBeforeMs = 0;
  }

  /** Returns the peer that was tried least recently, and records a new attempt for it. */
  takeLeastRecentlyTried(ids: Iterable<NodeId>, nowMs: Millis): Peer | undefined {
    let best: AddressRecord | undefined;
    for (const id of ids) {
      const record = this.records.get(id);
      if (record !== undefined && (best === undefined || record.triedMs < best.triedMs)) {
        best = record;
      }
    }

    // The random fraction of a millisecond breaks ties between peers that are tried together.
    if (best !== undefined) best.triedMs = nowMs + this.random.next();
    return best?.peer;
  }

  private deleteMostFailed(): void {
    let worst: AddressRecord | undefined;
    for (const record of this.records.values()) {
      if (worst === undefined || record.failures > worst.failures) worst = record;
    }
    if (worst !== undefined) this.records.delete(worst.peer.id);
  }
}

function startsWith(all: readonly Address[], first: readonly Address[]): boolean {
  return first.length <= all.length && first.every((address, index) => all[index] === address);
}
