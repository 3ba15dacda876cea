// The path that received entries take into the replica. Checking signatures is expensive on a Pi,
// so this file queues the entries, shares the CPU fairly between their origins, and rate-limits
// each origin. To "join" an entry is the CRDT term for merging it into the replica.
//
// An entry's origin is the node that wrote it. A job holds the entries of one origin from one
// message, which is either GOSSIP (a broadcast) or DELTA (a part of a sync). Three limits apply:
//
// - Cost measures CPU work. We process entries in batches, and each batch has a maximum cost.
// - Weight is the estimated memory use of queued entries, in bytes. It is limited for each of two
//   pools: the origins that the replica knows ("members"), and all "others".
// - A budget is the rate limit of one origin, in entries and bytes per second.
//
// An entry that exceeds the weight limit or a budget is deferred. This means that we drop it for
// now, and the regular sync between neighbours (anti-entropy) fetches it again later.

import type { NodeId } from "#base/id";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { Entry } from "../replica/entry.ts";
import { INCARNATION_KEY } from "../replica/incarnation-start.ts";
import {
  bytesOf,
  ENTRIES_PER_ORIGIN_MAX,
  ORIGIN_BYTES_MAX,
  weightOf,
} from "../replica/origin-limits.ts";
import type { JoinOutcome, Replica } from "../replica/replica.ts";
import type { AntiEntropy } from "./anti-entropy.ts";
import type { OverlayEffect } from "./effects.ts";
import type { BroadcastEntry, Message } from "./messages.ts";
import type { PeerScores } from "./peer-scores.ts";
import type { Plumtree } from "./plumtree.ts";

/**
 * The amount of work per batch, which keeps the event loop responsive. It pays for 32 signature
 * checks (about 25 ms on a Pi Zero), or for 512 entries that we already know.
 */
const BATCH_COST_MAX = 512;
const SIGNATURE_CHECK_COST = 16;
const SKIPPED_ENTRY_COST = 1;
/** The amount of work that we do for one origin before moving on to the next. */
const QUEUE_COST_MAX = BATCH_COST_MAX / 4;
/** The most bytes queued per origin (four full frames). Anti-entropy fetches the rest later. */
const QUEUE_BYTES_MAX = 1024 * 1024;
/**
 * The limit on the estimated memory use of all queued entries, in bytes. Unknown origins have a
 * separate limit, so that they can't crowd out the members.
 */
const QUEUED_WEIGHT_MAX = { members: 8 * 1024 * 1024, others: 2 * 1024 * 1024 };
/**
 * A member whose queue is empty can always send this much, which is enough for a few readings or
 * changes.
 */
const SMALL_WEIGHT_MAX = 16 * 1024;
/**
 * The maximum number of queues. Any further origins share one, because a peer can invent origins.
 */
const QUEUES_MAX = 1_024;
const SHARED_QUEUE = "shared";

type Gossip = Extract<Message, { type: "gossip" }>;
type Delta = Extract<Message, { type: "delta" }>;

/** State that the jobs of one message share. A message has one job for each origin in it. */
interface MessageProgress {
  jobsLeft: number;
  /** "new" if at least one entry was new. Otherwise "known" if at least one was a duplicate. */
  found: "new" | "known" | undefined;
}

interface Job {
  readonly frame: MessageProgress;
  readonly from: NodeId;
  /** The DELTA message that brought the entries, or undefined for GOSSIP. */
  readonly delta: Delta | undefined;
  readonly broadcasts: readonly BroadcastEntry[];
  readonly bytes: number;
  readonly weight: number;
  readonly pool: keyof typeof QUEUED_WEIGHT_MAX;
  /** The index in `broadcasts` of the next entry to process. */
  nextIndex: number;
  /** At least one entry changed the replica. */
  hasChanges: boolean;
  /** At least one entry was deferred or refused. */
  isIncomplete: boolean;
}

export interface IntakeParts {
  readonly self: NodeId;
  readonly replica: Replica;
  /** The broadcast tree, along which new entries are forwarded to neighbours. */
  readonly tree: Plumtree;
  readonly antiEntropy: AntiEntropy;
  readonly scores: PeerScores;
  readonly clock: Clock;
  isNeighbour(peer: NodeId): boolean;
}

/**
 * Queues received entries by origin, and joins them into the replica. It does a limited amount of
 * work per batch, serves the origins round-robin, and keeps each within its budget. As a result,
 * neither a large sync nor a node that floods the mesh delays other nodes' entries.
 */
export class EntryIntake {
  readonly budgets = new OriginBudgets();
  private readonly queues = new Map<NodeId | typeof SHARED_QUEUE, Job[]>();
  private costLeft = BATCH_COST_MAX;
  /** The entries to report to the listeners at the end of `process`. */
  private changed: Entry[] = [];
  private readonly parts: IntakeParts;

  constructor(parts: IntakeParts) {
    this.parts = parts;
  }

  /** Returns 0 (wake up immediately) while entries are queued, and Infinity otherwise. */
  wakeAtMs(): Millis {
    return this.queues.size > 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  isQueued(origin: NodeId): boolean {
    return this.queues.has(origin);
  }

  /** Queues the entries of a message, and processes as many as the current batch allows. */
  add(from: NodeId, message: Gossip | Delta, nowMs: Millis): readonly OverlayEffect[] {
    const delta = message.type === "delta" ? message : undefined;
    // `round` counts an entry's hops through the broadcast tree. An entry from a DELTA starts its
    // trip here, at 0.
    const groups =
      message.type === "delta"
        ? [[message.origin, message.entries.map((entry) => ({ entry, round: 0 }))] as const]
        : [...Map.groupBy(message.broadcasts, ({ entry }) => entry.origin)];

    const frame: MessageProgress = { jobsLeft: groups.length, found: undefined };
    const effects = groups.flatMap(([origin, broadcasts]) =>
      this.enqueue(origin, { from, delta, frame, broadcasts }, nowMs),
    );
    return [...effects, ...this.process(nowMs)];
  }

  /** Starts a new batch and processes queued entries. */
  resume(nowMs: Millis): readonly OverlayEffect[] {
    this.costLeft = BATCH_COST_MAX;
    return this.process(nowMs);
  }

  /** Drops the queued entries of a peer, because its connection is down. */
  drop(peer: NodeId): void {
    for (const [name, jobs] of this.queues) {
      const others = jobs.filter(({ from }) => from !== peer);
      if (others.length > 0) this.queues.set(name, others);
      else this.queues.delete(name);
    }
  }

  private enqueue(
    origin: NodeId,
    received: Pick<Job, "from" | "delta" | "frame" | "broadcasts">,
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const { replica, self, antiEntropy } = this.parts;
    const { from, delta, frame, broadcasts } = received;
    const getsOwnQueue = this.queues.has(origin) || this.queues.size < QUEUES_MAX;
    const name = getsOwnQueue ? origin : SHARED_QUEUE;
    const jobs = this.queues.get(name) ?? [];

    const bytes = broadcasts.reduce((sum, { entry }) => sum + bytesOf(entry), 0);
    const weight = weightOf(Math.max(1, broadcasts.length), bytes);
    const pool = replica.state(origin) === undefined ? "others" : "members";
    const results = { hasChanges: false, isIncomplete: false };
    const job: Job = {
      from,
      delta,
      frame,
      broadcasts,
      bytes,
      weight,
      pool,
      nextIndex: 0,
      ...results,
    };
    if (origin !== self && !this.hasRoomFor(job, jobs)) return [{ type: "deferred", origin }];

    if (delta !== undefined) antiEntropy.onDeltaQueued(from, delta, nowMs);
    if (origin === self) return this.processAll(job, nowMs);
    this.queues.set(name, [...jobs, job]);
    return [];
  }

  private hasRoomFor({ bytes, weight, pool }: Job, queue: readonly Job[]): boolean {
    if (queue.length === 0 && pool === "members" && weight <= SMALL_WEIGHT_MAX) return true;
    const queuedBytes = queue.reduce((sum, job) => sum + job.bytes, 0);
    if (queue.length > 0 && queuedBytes + bytes > QUEUE_BYTES_MAX) return false;

    let queuedWeight = 0;
    for (const jobs of this.queues.values()) {
      for (const job of jobs) if (job.pool === pool) queuedWeight += job.weight;
    }
    return queuedWeight < QUEUED_WEIGHT_MAX[pool];
  }

  /**
   * Processes a job immediately, which we do for entries with this node's own origin.
   *
   * Such entries can come from a former incarnation, which is a series of writes by an earlier
   * process of this node. Shortly after the last one has arrived, this node supersedes that
   * incarnation with a new one. Any entries that were still queued at that point would be lost.
   */
  private processAll(job: Job, nowMs: Millis): readonly OverlayEffect[] {
    const effects: OverlayEffect[] = [];
    for (; job.nextIndex < job.broadcasts.length; job.nextIndex += 1) {
      effects.push(...this.processNext(job, nowMs));
    }
    return [...effects, ...this.finish(job, nowMs)];
  }

  private process(nowMs: Millis): readonly OverlayEffect[] {
    const effects: OverlayEffect[] = [];
    // `processQueue` moves an unfinished queue to the end of the map, so this loop reaches it
    // again.
    for (const [name, jobs] of this.queues) {
      if (this.costLeft <= 0) break;
      effects.push(...this.processQueue(name, jobs, nowMs));
    }
    if (this.changed.length > 0) effects.push({ type: "deliver", entries: this.changed });
    this.changed = [];
    return effects;
  }

  /** Processes one origin up to its limit, then moves its queue to the end. */
  private processQueue(
    name: NodeId | typeof SHARED_QUEUE,
    jobs: readonly Job[],
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const effects: OverlayEffect[] = [];
    const stopAtCostLeft = Math.max(0, this.costLeft - QUEUE_COST_MAX);
    let finishedJobs = 0;
    for (const job of jobs) {
      while (job.nextIndex < job.broadcasts.length && this.costLeft > stopAtCostLeft) {
        effects.push(...this.processNext(job, nowMs));
        job.nextIndex += 1;
      }
      if (job.nextIndex < job.broadcasts.length) break;
      effects.push(...this.finish(job, nowMs));
      finishedJobs += 1;
    }

    this.queues.delete(name);
    if (finishedJobs < jobs.length) this.queues.set(name, jobs.slice(finishedJobs));
    return effects;
  }

  private processNext(job: Job, nowMs: Millis): readonly OverlayEffect[] {
    const broadcast = job.broadcasts[job.nextIndex];
    if (broadcast === undefined) return [];

    const { replica, clock, self } = this.parts;
    const { entry } = broadcast;
    const { origin } = entry;
    if (replica.isKnown(entry)) {
      this.costLeft -= SKIPPED_ENTRY_COST;
      return this.onDuplicate(job, nowMs);
    }

    const status = replica.state(origin) === undefined ? "unknown" : "known";
    if (origin !== self && !this.budgets.admits(entry, status, nowMs)) {
      this.costLeft -= SKIPPED_ENTRY_COST;
      job.isIncomplete = true;
      this.budgets.defer(origin, status, nowMs);
      return [{ type: "deferred", origin }];
    }

    this.costLeft -= SIGNATURE_CHECK_COST;
    const outcome = replica.join(entry, nowMs, clock.wallMs());
    // Only charge the origin for entries that it provably wrote. Otherwise, a peer could use up
    // another node's budget with forgeries.
    const isAuthentic = outcome.refusal !== "forged" && outcome.refusal !== "unadmitted";
    if (isAuthentic && origin !== self) {
      this.budgets.charge(entry, outcome.refusal === "full" ? "surplus" : "stored", nowMs);
    }

    if (this.shouldDeliver(entry, outcome)) this.changed.push(entry);
    return this.reportOutcome(job, broadcast, outcome, nowMs);
  }

  /**
   * Forwards a new entry, records the outcome in its job, and reports any fault of the peer. An
   * entry is `fresh` if we hadn't seen it before, and `changed` if it is now the current entry for
   * its key.
   */
  private reportOutcome(
    job: Job,
    { entry, round }: BroadcastEntry,
    { fresh, changed, refusal, equivocation }: JoinOutcome,
    nowMs: Millis,
  ): readonly OverlayEffect[] {
    const { tree, antiEntropy } = this.parts;
    const { from, delta } = job;
    const isGossip = delta === undefined;

    if (fresh) {
      if (isGossip && job.frame.found !== "new") tree.onNews(from);
      job.frame.found = "new";
      tree.broadcast(entry, round, from, nowMs);
    }
    if (changed) job.hasChanges = true;
    if (refusal !== undefined) job.isIncomplete = true;

    // An equivocation means that an origin has signed two entries with the same sequence number.
    const fault = refusal ?? (equivocation && isGossip ? "equivocation" : undefined);
    // An "unadmitted" entry isn't the peer's fault. We are only missing the first entry of its
    // incarnation, which introduces the origin, so we ask the peer for it.
    if (fault === "unadmitted" && isGossip) return antiEntropy.requestMissing(from, nowMs);
    if (fault === undefined) return fresh ? [] : this.onDuplicate(job, nowMs);
    return [{ type: "misbehaved", peer: from, fault }];
  }

  private onDuplicate(job: Job, nowMs: Millis): readonly OverlayEffect[] {
    const { from } = job;
    job.frame.found ??= "known";
    if (this.parts.scores.countDuplicate(from, nowMs) === "ok") return [];
    return [{ type: "misbehaved", peer: from, fault: "excess" }];
  }

  /**
   * Ends a job. If a whole GOSSIP message had only duplicates, the broadcast tree is told, so that
   * it can drop the redundant path through the sender.
   */
  private finish(job: Job, nowMs: Millis): readonly OverlayEffect[] {
    const { from, delta, frame } = job;
    if (delta !== undefined) return this.finishDelta(job, delta, nowMs);
    frame.jobsLeft -= 1;
    return frame.jobsLeft === 0 && frame.found === "known"
      ? this.parts.tree.onDuplicate(from, nowMs)
      : [];
  }

  /** Marks the range of a DELTA as complete, if none of its entries was deferred or refused. */
  private finishDelta(job: Job, delta: Delta, nowMs: Millis): readonly OverlayEffect[] {
    const { replica, antiEntropy, isNeighbour } = this.parts;
    const { from } = job;
    if (!job.isIncomplete) replica.cover(delta.origin, delta.from, delta.to);
    if (job.isIncomplete || !job.hasChanges) {
      return antiEntropy.onDeltaMerged(from, delta, "no-progress", nowMs);
    }

    // After the last DELTA of a sync that changed something, compare with the peer once more, but
    // only if it is a neighbour. If other peers kept a node up to date this way, it would never be
    // considered silent, and no one would probe it.
    if (delta.rest === "none" && isNeighbour(from)) antiEntropy.recheck(from, nowMs);
    return antiEntropy.onDeltaMerged(from, delta, "progress", nowMs);
  }

  /**
   * Decides whether to report an entry to the listeners. Entries with this node's own origin are
   * reported even if they are outdated, because they reveal a former incarnation or a clone.
   */
  private shouldDeliver(entry: Entry, outcome: JoinOutcome): boolean {
    return outcome.changed || (outcome.fresh && entry.origin === this.parts.self);
  }
}

/**
 * The rate limits for one origin, in entries and bytes per second. The rate allows for 40 sensors
 * with five values per second each. For comparison, a Pi Zero checks about 1,500 signatures per
 * second. The burst equals an origin's whole storage limit, because a new node or a new incarnation
 * sends all of its entries in one go.
 */
export const ORIGIN_ENTRIES_PER_SECOND = 200;
const ORIGIN_ENTRIES_BURST = ENTRIES_PER_ORIGIN_MAX;
const ORIGIN_BYTES_PER_SECOND = 64 * 1024;
const ORIGIN_BYTES_BURST = ORIGIN_BYTES_MAX;
/** The rate limit for admitting unknown origins. A new node can admit 1,000 Pis in one go. */
const UNKNOWN_ORIGINS_PER_SECOND = 50;
const UNKNOWN_ORIGINS_BURST = 1_024;
/**
 * An entry that exceeds its origin's storage limits costs as much as this many normal entries. The
 * factor was measured.
 */
const SURPLUS_COST = 10;
/** After deferring an entry, we don't request that origin's announced entries for this long. */
const THROTTLED_MS = 2 * SECOND_MS;
/** For this long after a deferred entry, the origin is reported as flooding. */
const FLOODING_MS = MINUTE_MS;
const CLEANUP_MS = MINUTE_MS;

interface Budget {
  readonly entries: TokenBucket;
  readonly bytes: TokenBucket;
  deferredMs: Millis;
}

/**
 * Rate-limits each origin with token buckets, so that a node that floods the mesh can't exhaust our
 * memory or CPU. Anti-entropy fetches the deferred entries later.
 */
class OriginBudgets {
  private readonly budgets = new Map<NodeId, Budget>();
  private readonly unknownOrigins = new TokenBucket(
    UNKNOWN_ORIGINS_PER_SECOND,
    UNKNOWN_ORIGINS_BURST,
  );
  private cleanedMs: Millis = 0;

  /**
   * Whether an entry is within budget. `status` says whether the replica knows its origin. An entry
   * that introduces an unknown origin also uses up one token of `unknownOrigins`.
   */
  admits({ origin, key }: Entry, status: "known" | "unknown", nowMs: Millis): boolean {
    if (status === "unknown") {
      // Only the start of an incarnation can admit an origin. Other entries are free, because the
      // replica refuses them without checking their signatures.
      if (key === INCARNATION_KEY) return this.unknownOrigins.take(1, nowMs);
      return this.unknownOrigins.has(1, nowMs);
    }

    const { entries, bytes } = this.budgetOf(origin);
    return entries.has(1, nowMs) && bytes.has(1, nowMs);
  }

  /** Records that an entry was not processed. */
  defer(origin: NodeId, status: "known" | "unknown", nowMs: Millis): void {
    if (status === "known") this.budgetOf(origin).deferredMs = nowMs;
  }

  /** Charges for a validly signed entry. A "surplus" entry exceeded the origin's storage limits. */
  charge(entry: Entry, outcome: "stored" | "surplus", nowMs: Millis): void {
    const { entries, bytes } = this.budgetOf(entry.origin);
    entries.spend(outcome === "surplus" ? SURPLUS_COST : 1, nowMs);
    bytes.spend(bytesOf(entry), nowMs);
    this.deleteIdle(nowMs);
  }

  /** Whether an entry of the origin was deferred recently. */
  isThrottled(origin: NodeId, nowMs: Millis): boolean {
    return (
      nowMs - (this.budgets.get(origin)?.deferredMs ?? Number.NEGATIVE_INFINITY) < THROTTLED_MS
    );
  }

  /** Returns the origins that exceeded their budget within the last minute. */
  flooding(nowMs: Millis): readonly NodeId[] {
    return [...this.budgets]
      .filter(([, { deferredMs }]) => nowMs - deferredMs < FLOODING_MS)
      .map(([origin]) => origin);
  }

  private budgetOf(origin: NodeId): Budget {
    return this.budgets.getOrInsertComputed(origin, () => ({
      entries: new TokenBucket(ORIGIN_ENTRIES_PER_SECOND, ORIGIN_ENTRIES_BURST),
      bytes: new TokenBucket(ORIGIN_BYTES_PER_SECOND, ORIGIN_BYTES_BURST),
      deferredMs: Number.NEGATIVE_INFINITY,
    }));
  }

  /** Frees memory by deleting budgets that have refilled, because they are the same as new ones. */
  private deleteIdle(nowMs: Millis): void {
    if (nowMs - this.cleanedMs < CLEANUP_MS) return;
    this.cleanedMs = nowMs;
    for (const [origin, { entries, bytes, deferredMs }] of this.budgets) {
      const isIdle = entries.isFull(nowMs) && bytes.isFull(nowMs);
      if (isIdle && nowMs - deferredMs >= FLOODING_MS) this.budgets.delete(origin);
    }
  }
}
