// Anti-entropy is the mesh's safety net. A broadcast can miss a node, for example while the node is
// offline, so neighbours regularly compare their replicas and exchange what is missing. This file
// decides when and with whom. `../replica/sync.ts` computes what to send.
//
// A large answer is called a transfer. It is requested in parts of about `syncBytesMax` bytes, and
// each part consists of DELTA messages. The last DELTA of a part has `rest: "more"` if another part
// follows.
//
// Requests are sent in three ways:
// - Normally, a request waits in a queue, from which we ask one peer at a time.
// - A transfer's next part is requested without queueing. After `TURN_MS`, its peer goes to the
//   back of the queue if others are waiting.
// - Entries that this node wrote itself, but lost in a power cut, are requested immediately.

import { equalBytes } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { jittered, pick, type Random } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Replica } from "../replica/replica.ts";
import { deltasFor, lacksFrom, type Vector, type VectorRow, vectorOf } from "../replica/sync.ts";
import type { OverlayEffect } from "./effects.ts";
import type { Message } from "./messages.ts";
import type { OverlayParameters } from "./parameters.ts";
import { ROWS_MAX } from "./parameters.ts";

/**
 * The minimum time between two requests, even to different peers. A node that asked all of its
 * neighbours at the same time would receive each missing entry five times. Even a busy Pi answers
 * within this time.
 */
const REQUEST_MS_MIN = 500;
/** A peer sends the DELTA messages of one part together, so a longer gap means that it's done. */
const DELTA_GAP_MS = 100;
/**
 * We stop waiting for a part that arrives or merges more slowly than this, which allows 2 s for
 * 128 KiB. A Pi Zero checks the signatures of such a part in about half a second.
 */
const PART_BYTES_PER_SECOND_MIN = 64 * 1024;
/** After this time, a transfer lets the waiting peers go first. */
const TURN_MS = 2_000;
/**
 * The initial delay before we compare again after an exchange that changed something. The delay
 * doubles each time. While nodes are writing, some entries are always in transit, so without a
 * backoff two neighbours would never stop comparing.
 */
const RECHECK_MS = 400;

/** "one-way" only fetches entries. With "both-ways", the peer may also request entries from us. */
type Exchange = "both-ways" | "one-way";
type Delta = Extract<Message, { type: "delta" }>;

/** The DELTA messages from one peer that have arrived, but are not yet in the replica. */
interface Backlog {
  deltas: number;
  /** Whether to request the next part afterwards. */
  hasMore: boolean;
}

/** An extra comparison with a peer. It is remembered afterwards, to compute the next backoff. */
interface Recheck {
  readonly atMs: Millis;
  readonly pauseMs: Millis;
  isPlanned: boolean;
}

/**
 * Fetches the entries that the broadcast missed, and brings new nodes up to date.
 *
 * 1. Node A sends a hash of its replica (DIGEST).
 * 2. If node B has a different hash, it replies with its version vector (VECTOR), which summarises
 *    the entries that it has.
 * 3. A sends the entries that B is missing (DELTA). If B also has entries that A is missing, A
 *    sends its own vector to request them.
 *
 * A vector only describes the entries that are already in the replica. During a large transfer, we
 * therefore ask no one until the current part is merged, or we would receive that part again.
 *
 * See Demers et al., PODC 1987, section 1.3. The version vector works as in Scuttlebutt.
 */
export class AntiEntropy {
  private regularComparisonAtMs: Millis;
  /** The peers to ask for missing entries, in order. */
  private readonly waiting = new Map<NodeId, Exchange>();
  private earliestRequestAtMs: Millis = 0;
  private turnEndMs: Millis = 0;
  /** The peer that is sending us a transfer, which is an answer in several parts. */
  private transferPeer: NodeId | undefined;
  /** Whether the next peer in the queue takes over an unfinished transfer. */
  private isHandingOver = false;
  /** When we stop waiting for the current part. */
  private partDeadlineMs: Millis = 0;
  private readonly backlogs = new Map<NodeId, Backlog>();
  /** The peers whose last vector showed entries that this node wrote but has lost. */
  private readonly peersWithOurLostEntries = new Set<NodeId>();
  private readonly rechecks = new Map<NodeId, Recheck>();
  /** How many vectors of each connected peer we have answered. */
  private readonly answerCounts = new Map<NodeId, number>();
  /** The first vector that a peer sent, until this node has all of its entries. */
  private firstVector: Vector | "reached" | undefined;
  private readonly self: NodeId;
  private readonly replica: Replica;
  private readonly parameters: OverlayParameters;
  private readonly random: Random;

  constructor(self: NodeId, replica: Replica, parameters: OverlayParameters, random: Random) {
    this.self = self;
    this.replica = replica;
    this.parameters = parameters;
    this.random = random;
    this.regularComparisonAtMs = jittered(random, parameters.syncMs, 0.5);
  }

  wakeAtMs(): Millis {
    // The regular comparison may run late, so that it can share the maintenance timer's wake-up.
    let atMs = this.regularComparisonAtMs + this.parameters.maintenanceMs;
    if (this.waiting.size > 0) atMs = Math.min(atMs, this.nextRequestMs());
    for (const recheck of this.rechecks.values()) {
      if (recheck.isPlanned) atMs = Math.min(atMs, recheck.atMs);
    }
    return atMs;
  }

  /** Sends the requests that are due, and compares with a random neighbour every `syncMs`. */
  wake(neighbours: readonly NodeId[], nowMs: Millis): readonly OverlayEffect[] {
    const effects = [...this.requestNext(nowMs)];
    for (const [peer, recheck] of this.rechecks) {
      if (!recheck.isPlanned || recheck.atMs > nowMs) continue;
      recheck.isPlanned = false;
      effects.push(...this.compare(peer));
    }

    if (nowMs < this.regularComparisonAtMs) return effects;
    this.regularComparisonAtMs = nowMs + jittered(this.random, this.parameters.syncMs, 0.3);
    const peer = pick(this.random, neighbours);
    return peer === undefined ? effects : [...effects, ...this.compare(peer)];
  }

  /** Whether this node has caught up with a neighbour at least once since it started. */
  hasSynchronised(): boolean {
    if (typeof this.firstVector === "object" && !lacksFrom(this.replica, this.firstVector)) {
      this.firstVector = "reached";
    }
    return this.firstVector === "reached";
  }

  /** Starts an exchange with a peer. */
  compare(peer: NodeId): readonly OverlayEffect[] {
    const digest = this.replica.digest();
    return [{ type: "send", to: peer, message: { type: "digest", digest } }];
  }

  /**
   * Requests all missing entries from a peer that passed on an entry from a node that we don't know
   * yet.
   */
  requestMissing(peer: NodeId, nowMs: Millis): readonly OverlayEffect[] {
    return this.queueRequest(peer, "one-way", nowMs);
  }

  onDigest(peer: NodeId, digest: Uint8Array, nowMs: Millis): readonly OverlayEffect[] {
    if (!equalBytes(digest, this.replica.digest()))
      return this.queueRequest(peer, "both-ways", nowMs);

    this.firstVector = "reached";
    return [];
  }

  /** Sends the entries that a peer's vector lacks. With "both-ways", also requests what we lack. */
  onVector(
    peer: NodeId,
    rows: readonly VectorRow[],
    exchange: Exchange,
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const theirs = new Map(rows.map((row) => [row.origin, row]));
    if (!this.hasSynchronised()) this.firstVector ??= theirs;

    const turn = this.answerCounts.get(peer) ?? 0;
    this.answerCounts.set(peer, turn + 1);
    const { deltas, rest } = deltasFor(this.replica, theirs, this.parameters.syncBytesMax, turn);
    const effects: OverlayEffect[] = deltas.map((delta, index) => {
      const last = index === deltas.length - 1;
      const message = { type: "delta", ...delta, rest: last ? rest : "none" } as const;
      return { type: "send", to: peer, message };
    });

    if (this.lacksOwn(theirs.get(this.self))) this.peersWithOurLostEntries.add(peer);
    else this.peersWithOurLostEntries.delete(peer);

    if (exchange === "both-ways" && this.peersWithOurLostEntries.has(peer)) {
      // Skip the queue for entries that this node lost in a power cut, because it may lose power
      // again.
      effects.push(this.sendVector(peer, "one-way"));
    } else if (exchange === "both-ways" && lacksFrom(this.replica, theirs)) {
      effects.push(...this.queueRequest(peer, "one-way", nowMs));
    }
    return effects;
  }

  /** Records that a DELTA is waiting to be merged. Call `onDeltaMerged` afterwards. */
  onDeltaQueued(peer: NodeId, { rest }: Delta, nowMs: Millis): void {
    const backlog = this.backlogs.get(peer) ?? { deltas: 0, hasMore: false };
    backlog.deltas += 1;
    this.backlogs.set(peer, backlog);

    if (rest === "more") this.transferPeer ??= peer;
    if (this.transferPeer !== peer) return;

    // More DELTA messages of this part may follow, so hold the queue back a little longer.
    const quietAtMs = Math.min(nowMs + DELTA_GAP_MS, this.partDeadlineMs);
    this.earliestRequestAtMs = Math.max(this.earliestRequestAtMs, quietAtMs);
  }

  /**
   * Requests the next part once the whole of this one is merged. A part that ends without progress
   * ends the transfer, because the peer might send the same part forever.
   */
  onDeltaMerged(
    peer: NodeId,
    { origin, rest }: Delta,
    outcome: "progress" | "no-progress",
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const backlog = this.backlogs.get(peer);
    if (backlog === undefined) return [];

    backlog.deltas -= 1;
    if (backlog.deltas === 0) this.backlogs.delete(peer);

    if (rest === "more" && outcome === "progress") {
      // Our own lost entries skip the queue. This node will soon rewrite all its values as a new
      // series of writes (an "incarnation"), which supersedes the entries that haven't arrived by
      // then.
      const isUrgent = origin === this.self || this.peersWithOurLostEntries.has(peer);
      if (isUrgent) return [this.sendVector(peer, "one-way")];
      backlog.hasMore = true;
    }
    return backlog.deltas === 0 && backlog.hasMore ? this.requestMore(peer, nowMs) : [];
  }

  /** Schedules another comparison, because the last exchange with this peer changed something. */
  recheck(peer: NodeId, nowMs: Millis): void {
    const last = this.rechecks.get(peer);
    if (last?.isPlanned) return;
    const { syncMs } = this.parameters;
    const wasRecheckedRecently = last !== undefined && nowMs - last.atMs < syncMs;
    const pauseMs = wasRecheckedRecently ? Math.min(2 * last.pauseMs, syncMs) : RECHECK_MS;
    this.rechecks.set(peer, { atMs: nowMs + pauseMs, pauseMs, isPlanned: true });
  }

  neighborDown(peer: NodeId): void {
    this.rechecks.delete(peer);
  }

  connectionDown(peer: NodeId): void {
    this.waiting.delete(peer);
    this.backlogs.delete(peer);
    this.answerCounts.delete(peer);
    this.peersWithOurLostEntries.delete(peer);
    if (this.transferPeer === peer) this.transferPeer = undefined;
  }

  /** Checks whether a peer has entries that this node wrote but has since lost. */
  private lacksOwn(row: VectorRow | undefined): boolean {
    if (row === undefined) return false;
    const isUnknown = this.replica.state(this.self)?.knows(row.position) === false;
    return isUnknown || lacksFrom(this.replica, new Map([[this.self, row]]));
  }

  /** Queues a request. A peer that is already in the queue keeps its place. */
  private queueRequest(peer: NodeId, exchange: Exchange, nowMs: Millis): readonly OverlayEffect[] {
    if (this.waiting.get(peer) !== "both-ways") this.waiting.set(peer, exchange);
    return this.requestNext(nowMs);
  }

  /** Continues a transfer immediately, unless it's another peer's turn. */
  private requestMore(peer: NodeId, nowMs: Millis): readonly OverlayEffect[] {
    const exchange = this.waiting.get(peer) ?? "one-way";
    if (this.transferPeer !== peer) return this.queueRequest(peer, exchange, nowMs);

    this.waiting.delete(peer);
    this.isHandingOver = this.waiting.size > 0 && nowMs >= this.turnEndMs;
    if (this.isHandingOver) return this.queueRequest(peer, exchange, nowMs);

    return this.requestNow(peer, exchange, nowMs);
  }

  private requestNext(nowMs: Millis): readonly OverlayEffect[] {
    const [next] = this.waiting;
    if (next === undefined || nowMs < this.nextRequestMs()) return [];

    const [peer, exchange] = next;
    this.waiting.delete(peer);
    this.transferPeer = this.isHandingOver ? peer : undefined;
    this.isHandingOver = false;
    this.turnEndMs = nowMs + TURN_MS;
    return this.requestNow(peer, exchange, nowMs);
  }

  /**
   * Returns the earliest time for the next request in the queue. While a part is being merged, the
   * queue waits, but only until the part's deadline.
   */
  private nextRequestMs(): Millis {
    const isMerging = this.transferPeer !== undefined && this.backlogs.has(this.transferPeer);
    return isMerging
      ? Math.max(this.earliestRequestAtMs, this.partDeadlineMs)
      : this.earliestRequestAtMs;
  }

  private requestNow(peer: NodeId, exchange: Exchange, nowMs: Millis): readonly OverlayEffect[] {
    const partMs = (this.parameters.syncBytesMax / PART_BYTES_PER_SECOND_MIN) * SECOND_MS;
    this.partDeadlineMs = nowMs + partMs;
    this.earliestRequestAtMs = nowMs + REQUEST_MS_MIN;
    return [this.sendVector(peer, exchange)];
  }

  private sendVector(to: NodeId, exchange: Exchange): OverlayEffect {
    const rows = [...vectorOf(this.replica).values()].slice(0, ROWS_MAX);
    return { type: "send", to, message: { type: "vector", rows, exchange } };
  }
}
