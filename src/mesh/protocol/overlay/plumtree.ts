// Plumtree broadcasts each new entry to all nodes. Sending every entry to every neighbour would
// deliver it several times, so a node only sends entries to its "eager" neighbours. Its "lazy"
// neighbours receive just the IDs (IHAVE). A connection that delivers duplicates becomes lazy
// (PRUNE), until the eager connections form a spanning tree. If an announced entry doesn't arrive,
// the node requests it and makes that connection eager again (GRAFT), which repairs the tree.
//
// An entry's ID consists of its origin, which is the node that wrote it, and its dot, which is its
// sequence number there. `round` counts the hops that an entry has travelled. The lag is the time
// between an entry's announcement and its arrival.

import type { NodeId } from "#base/id";
import { setNewest } from "#base/maps";
import { jittered, type Random } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Dot, Entry } from "../replica/entry.ts";
import type { OverlayEffect } from "./effects.ts";
import type { BroadcastEntry, EntryAnnouncement } from "./messages.ts";
import { ANNOUNCEMENTS_MAX, BROADCASTS_MAX, type OverlayParameters } from "./parameters.ts";

/** How many recent entries a GRAFT can request. This is about one busy minute's worth. */
const RECENT_MAX = 4_096;
/** The most missing entries that we track. The periodic sync with peers fetches any others. */
const MISSING_MAX = 2_048;
/** The limit per peer, so that false announcements from one peer can't crowd out the others. */
const MISSING_PER_PEER_MAX = 512;
/** The hop count is capped at this value. */
const ROUND_MAX = 255;

/** The half-life of the measured lag, which decays as long as no entry is late. */
const LAG_HALF_MS = 20 * SECOND_MS;
/** The longest that we wait for an announced entry before sending a GRAFT. */
const GRAFT_DELAY_MS_MAX = 1_500;

/** An entry that peers have announced, but that hasn't arrived. We request it at `dueMs`. */
interface Missing {
  readonly announcement: EntryAnnouncement;
  announcers: NodeId[];
  readonly sinceMs: Millis;
  dueMs: Millis;
}

/** The part of the replica that Plumtree reads. */
export interface BroadcastSource {
  knows(origin: NodeId, dot: Dot): boolean;
  /** Whether received entries from an origin are still waiting to be checked. */
  isQueued(origin: NodeId): boolean;
  entryAt(origin: NodeId, key: string, dot: Dot): Entry | undefined;
}

/**
 * Plumtree (Leitão, Pereira and Rodrigues, SRDS 2007, algorithms 1 to 3), with one tree that all
 * writers share. Every neighbour is either eager or lazy, never both. The replica's version vectors
 * record which entries are known, so we don't need a list of received message IDs.
 *
 * docs/internals/papers.md compares each step with the paper, and explains the differences. Most of
 * them keep the tree from falling apart when many nodes write at the same time.
 */
export class Plumtree {
  readonly eager = new Set<NodeId>();
  readonly lazy = new Set<NodeId>();
  /** For each peer, a count that rises with duplicate messages and falls with new ones. */
  private readonly duplicates = new Map<NodeId, number>();
  private readonly missing = new Map<string, Missing>();
  /** Maps the `broadcastId` of each recent entry to its key, so that a GRAFT can find the entry. */
  private readonly recent = new Map<string, string>();
  /** The entries that the next `flush` sends to each peer. */
  private readonly pushes = new Map<NodeId, BroadcastEntry[]>();
  private readonly lazyPushes: LazyPushQueue;
  private nextPruneAllowedMs: Millis = 0;
  private lagMs: Millis = 0;
  private lagAtMs: Millis = 0;
  private readonly parameters: OverlayParameters;
  private readonly source: BroadcastSource;
  private readonly random: Random;

  constructor(parameters: OverlayParameters, source: BroadcastSource, random: Random) {
    this.parameters = parameters;
    this.source = source;
    this.random = random;
    this.lazyPushes = new LazyPushQueue(parameters);
  }

  neighborUp(peer: NodeId, nowMs: Millis): void {
    this.lazy.delete(peer);
    this.eager.add(peer);
    this.lazyPushes.onTreeChange(nowMs);
  }

  /**
   * Handles the loss of a neighbour. If the neighbour was eager, the tree may have split into one
   * part for each of its eager connections. To reconnect the parts immediately, we graft all of our
   * lazy connections instead of waiting for an announcement.
   */
  neighborDown(peer: NodeId, nowMs: Millis): readonly OverlayEffect[] {
    const wasEager = this.eager.delete(peer);
    this.lazy.delete(peer);
    this.duplicates.delete(peer);
    this.pushes.delete(peer);
    this.lazyPushes.drop(peer);
    this.lazyPushes.onTreeChange(nowMs);
    for (const missing of this.missing.values()) {
      missing.announcers = missing.announcers.filter((announcer) => announcer !== peer);
    }

    if (!wasEager) return [];
    const spare = [...this.lazy];
    for (const other of spare) this.makeEager(other);
    return spare.map((to) => ({ type: "send", to, message: { type: "graft", wanted: [] } }));
  }

  /** Forwards a new entry. `from` is undefined for an entry that this node wrote. */
  broadcast(entry: Entry, round: number, from: NodeId | undefined, nowMs: Millis): void {
    const { origin, dot, key } = entry;
    const name = broadcastId(origin, dot);
    const missed = this.missing.get(name);
    const announcers = missed?.announcers ?? [];
    this.noteLag(missed === undefined ? 0 : nowMs - missed.sinceMs, nowMs);
    this.missing.delete(name);

    setNewest(this.recent, name, key, RECENT_MAX);

    const nextRound = Math.min(round + 1, ROUND_MAX);
    for (const peer of this.eager) {
      if (peer === from) continue;
      this.pushes.getOrInsertComputed(peer, () => []).push({ entry, round: nextRound });
    }

    const announcement = { origin, dot, round: nextRound };
    for (const peer of this.lazy) {
      if (peer === from || announcers.includes(peer)) continue;
      this.lazyPushes.add(peer, name, announcement, nowMs);
    }
  }

  /** Records that a peer sent a new entry, which means that its connection belongs in the tree. */
  onNews(from: NodeId): void {
    const count = this.duplicates.get(from);
    if (count !== undefined && count > 0) this.duplicates.set(from, count - 1);
    this.makeEager(from);
  }

  /**
   * Records that a peer sent a message with only known entries, and prunes the connection after
   * several such messages. We count messages rather than entries, because readings that are taken
   * at the same moment travel together.
   */
  onDuplicate(from: NodeId, nowMs: Millis): readonly OverlayEffect[] {
    if (!this.eager.has(from)) return [];
    const count = (this.duplicates.get(from) ?? 0) + 1;
    this.duplicates.set(from, count);

    // Don't prune soon after the previous PRUNE, and never prune the last eager connection.
    const early = nowMs < this.nextPruneAllowedMs || this.eager.size === 1;
    if (count < this.parameters.pruneAfter || early) return [];

    this.nextPruneAllowedMs = nowMs + jittered(this.random, this.parameters.pruneMs, 0.5);
    this.duplicates.delete(from);
    this.makeLazy(from, nowMs);
    return [{ type: "send", to: from, message: { type: "prune" } }];
  }

  /**
   * Handles a PRUNE, which means that the peer also receives our entries by another route. If this
   * is our last eager connection, that other route must have been pruned at the same time. Obeying
   * would cut us off from the tree, so we answer with a GRAFT instead.
   */
  onPrune(from: NodeId, nowMs: Millis): readonly OverlayEffect[] {
    if (!this.eager.has(from)) return [];
    if (this.eager.size === 1) {
      return [{ type: "send", to: from, message: { type: "graft", wanted: [] } }];
    }
    this.makeLazy(from, nowMs);
    return [];
  }

  /** Records the announced entries that we don't have, so that `wake` can request them. */
  onIhave(from: NodeId, announcements: readonly EntryAnnouncement[], nowMs: Millis): void {
    let slotsLeft = MISSING_PER_PEER_MAX - this.announcedBy(from);
    for (const announcement of announcements) {
      const { origin, dot } = announcement;
      const name = broadcastId(origin, dot);
      this.lazyPushes.onAnnounced(from, name, nowMs);
      if (this.source.knows(origin, dot)) continue;

      const known = this.missing.get(name);
      if (known !== undefined) known.announcers.push(from);
      else if (this.missing.size < MISSING_MAX && slotsLeft > 0) {
        slotsLeft -= 1;
        const dueMs = nowMs + this.graftDelayMs();
        this.missing.set(name, { announcement, announcers: [from], sinceMs: nowMs, dueMs });
      }
    }
  }

  /** Counts the missing entries that we would request from this peer first. */
  private announcedBy(peer: NodeId): number {
    let count = 0;
    for (const { announcers } of this.missing.values()) if (announcers[0] === peer) count += 1;
    return count;
  }

  /** Makes the connection eager and sends the wanted entries that are still current. */
  onGraft(from: NodeId, wanted: readonly EntryAnnouncement[], nowMs: Millis): void {
    this.makeEager(from);
    this.lazyPushes.onTreeChange(nowMs);
    // `makeEager` ignores a node that is no longer a neighbour.
    if (!this.eager.has(from)) return;
    for (const { origin, dot, round } of wanted) {
      const key = this.recent.get(broadcastId(origin, dot));
      const entry = key === undefined ? undefined : this.source.entryAt(origin, key, dot);
      if (entry === undefined) continue;
      this.pushes.set(from, [...(this.pushes.get(from) ?? []), { entry, round }]);
    }
  }

  wakeAtMs(): Millis {
    let atMs = this.lazyPushes.dueMs();
    for (const { dueMs } of this.missing.values()) atMs = Math.min(atMs, dueMs);
    return atMs;
  }

  /** Sends the announcements that are due, and requests overdue entries with GRAFT. */
  wake(nowMs: Millis): readonly OverlayEffect[] {
    const effects = [...this.lazyPushes.take(nowMs)];
    const wanted = new Map<NodeId, EntryAnnouncement[]>();
    for (const [name, missing] of this.missing) {
      if (missing.dueMs > nowMs) continue;
      const { origin, dot } = missing.announcement;
      missing.dueMs = nowMs + this.parameters.graftAgainMs;
      // The entry may already be in the intake queue. Requesting it again would only add work for a
      // node that is behind.
      if (this.source.isQueued(origin)) continue;

      const peer = missing.announcers.shift();
      if (peer === undefined || this.source.knows(origin, dot)) {
        this.missing.delete(name);
        continue;
      }
      if (!this.eager.has(peer) && !this.lazy.has(peer)) continue;
      wanted.set(peer, [...(wanted.get(peer) ?? []), missing.announcement]);
    }

    for (const [peer, announcements] of wanted) {
      this.makeEager(peer);
      this.lazyPushes.onTreeChange(nowMs);
      const list = announcements.slice(0, ANNOUNCEMENTS_MAX);
      effects.push({ type: "send", to: peer, message: { type: "graft", wanted: list } });
    }
    return effects;
  }

  /** Whether `flush` has something to send. */
  get hasPushes(): boolean {
    return this.pushes.size > 0;
  }

  /** Returns the GOSSIP messages for all entries that were queued since the last call. */
  flush(): readonly OverlayEffect[] {
    const effects: OverlayEffect[] = [];
    for (const [to, broadcasts] of this.pushes) {
      for (let start = 0; start < broadcasts.length; start += BROADCASTS_MAX) {
        const part = broadcasts.slice(start, start + BROADCASTS_MAX);
        effects.push({ type: "send", to, message: { type: "gossip", broadcasts: part } });
      }
    }
    this.pushes.clear();
    return effects;
  }

  /** Tracks the highest recent lag. An earlier peak is halved every LAG_HALF_MS. */
  private noteLag(lagMs: Millis, nowMs: Millis): void {
    const decay = 2 ** ((this.lagAtMs - nowMs) / LAG_HALF_MS);
    this.lagMs = Math.max(lagMs, this.lagMs * decay);
    this.lagAtMs = nowMs;
  }

  /** Returns how long to wait for an announced entry before sending a GRAFT. */
  private graftDelayMs(): Millis {
    return Math.min(GRAFT_DELAY_MS_MAX, Math.max(this.parameters.graftMs, 2 * this.lagMs));
  }

  private makeEager(peer: NodeId): void {
    if (this.lazy.delete(peer)) this.eager.add(peer);
  }

  private makeLazy(peer: NodeId, nowMs: Millis): void {
    this.eager.delete(peer);
    this.lazy.add(peer);
    this.lazyPushes.onTreeChange(nowMs);
  }
}

function broadcastId(origin: NodeId, dot: Dot): string {
  return `${origin} ${dot.incarnation} ${dot.seq}`;
}

/**
 * Once `settleMs` has passed, this many more batches still use the short delay. Time alone doesn't
 * prove that the tree is intact, because a split only shows when entries are sent.
 */
const TRIAL_BATCHES = 5;

interface QueuedAnnouncement {
  readonly announcement: EntryAnnouncement;
  readonly sinceMs: Millis;
}

/** Announcements for one peer, oldest first. */
interface PeerQueue {
  readonly announcements: Map<string, QueuedAnnouncement>;
  dueMs: Millis;
}

/**
 * Queues the IHAVE messages for lazy peers ("lazy push" in algorithm 1 of the Plumtree paper).
 *
 * Announcements are sent in batches, and an entry is never announced back to a peer that announced
 * it. Entries can get lost after the tree has changed, so batches then use a short delay
 * (`ihaveMs`). After `settleMs` and `TRIAL_BATCHES` further batches, the tree counts as stable, and
 * they use a long delay (`ihaveSettledMs`).
 */
class LazyPushQueue {
  private readonly queues = new Map<NodeId, PeerQueue>();
  /** The time from which the tree counts as stable, and the long delay applies. */
  private settledAtMs: Millis = 0;
  private trialsLeft = 0;
  private readonly parameters: OverlayParameters;

  constructor(parameters: OverlayParameters) {
    this.parameters = parameters;
  }

  /** Returns the monotonic time at which the next batch must be sent. */
  dueMs(): Millis {
    const { ihaveMs, maintenanceMs } = this.parameters;
    let atMs = Number.POSITIVE_INFINITY;
    for (const { dueMs, announcements } of this.queues.values()) {
      // In a stable tree, a batch that isn't full needs no wake-up of its own. It can leave when
      // the node next wakes for maintenance, which happens every `maintenanceMs`.
      const canWait = dueMs > this.settledAtMs + ihaveMs && announcements.size < ANNOUNCEMENTS_MAX;
      atMs = Math.min(atMs, canWait ? dueMs + maintenanceMs : dueMs);
    }
    return atMs;
  }

  /** Switches to the short delay, because a connection in the tree has changed. */
  onTreeChange(nowMs: Millis): void {
    const { ihaveMs, settleMs } = this.parameters;
    this.settledAtMs = nowMs + settleMs;
    this.trialsLeft = TRIAL_BATCHES;
    for (const queue of this.queues.values()) {
      queue.dueMs = Math.min(queue.dueMs, nowMs + ihaveMs);
    }
  }

  /** Queues an announcement for a peer. */
  add(peer: NodeId, name: string, announcement: EntryAnnouncement, nowMs: Millis): void {
    // Extend the period of short delays by one batch. See TRIAL_BATCHES.
    if (this.trialsLeft > 0 && nowMs >= this.settledAtMs) {
      this.trialsLeft -= 1;
      this.settledAtMs = nowMs + this.parameters.ihaveMs;
    }

    const queue = this.queues.get(peer) ?? {
      announcements: new Map(),
      dueMs: nowMs + this.waitMs(nowMs),
    };
    queue.announcements.set(name, { announcement, sinceMs: nowMs });
    if (queue.announcements.size >= ANNOUNCEMENTS_MAX) queue.dueMs = nowMs;
    this.queues.set(peer, queue);
  }

  /** Removes an entry from a peer's queue, because the peer announced it itself. */
  onAnnounced(peer: NodeId, name: string, nowMs: Millis): void {
    const queue = this.queues.get(peer);
    if (queue?.announcements.delete(name) !== true) return;
    const [oldest] = queue.announcements.values();
    if (oldest === undefined) this.queues.delete(peer);
    else queue.dueMs = oldest.sinceMs + this.waitMs(nowMs);
  }

  /** Forgets a peer whose connection is down. */
  drop(peer: NodeId): void {
    this.queues.delete(peer);
  }

  /** Removes and returns the IHAVE messages that are due. */
  take(nowMs: Millis): readonly OverlayEffect[] {
    const effects: OverlayEffect[] = [];
    for (const [to, queue] of this.queues) {
      if (queue.dueMs > nowMs) continue;
      this.queues.delete(to);
      const all = [...queue.announcements.values()].map(({ announcement }) => announcement);
      for (let start = 0; start < all.length; start += ANNOUNCEMENTS_MAX) {
        const announcements = all.slice(start, start + ANNOUNCEMENTS_MAX);
        effects.push({ type: "send", to, message: { type: "ihave", announcements } });
      }
    }
    return effects;
  }

  private waitMs(nowMs: Millis): Millis {
    const { ihaveMs, ihaveSettledMs } = this.parameters;
    return nowMs < this.settledAtMs ? ihaveMs : ihaveSettledMs;
  }
}
