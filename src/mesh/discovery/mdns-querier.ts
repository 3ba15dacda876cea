// The asking side of mDNS. It regularly asks one network segment which nodes are there. Multicast
// is slow on Wi-Fi, so most of this file is about sending as few packets as possible.
//
// A query lists its "known answers", which are the nodes that the sender already knows, and those
// nodes don't reply. A long list continues in follow-up packets, which have no question. Our query
// is "suppressed" (skipped) if another node has just asked the same.

import type { Answer } from "dns-packet";
import { jittered, sample } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { CachedInstance } from "./discovery-cache.ts";
import type { SegmentParts } from "./mdns-responder.ts";
import type { IncomingPacket } from "./mdns-socket.ts";
import { knownAnswer, lower, SERVICE_TYPE } from "./records.ts";

/**
 * The range of the random delay before the first query, because many nodes may start at the same
 * time (RFC 6762, section 5.2).
 */
const FIRST_DELAY_MS = [20, 120] as const;
/**
 * The delay before the second query. It then doubles, up to QUERY_MS_LAST (RFC 6762, section 5.2).
 */
const QUERY_MS_FIRST = 1 * SECOND_MS;
/**
 * The longest delay between queries. Including jitter, it is at most half of a record's TTL, so
 * records are refreshed before they expire.
 */
const QUERY_MS_LAST = 46 * SECOND_MS;
const JITTER = 0.3;
/**
 * The number of known answers per packet. Each takes 77 bytes, because the library doesn't compress
 * names. The question and 15 answers stay below 1,232 bytes, which every IPv6 network carries
 * without fragmentation.
 */
export const KNOWN_PER_PACKET = 15;
/** The maximum number of packets per query. Nodes that don't fit in simply answer again. */
const PACKETS_MAX = 4;
/**
 * The remaining known answers of a truncated query arrive within this time (RFC 6762, section 7.2).
 */
const MORE_ANSWERS_MS = 500;
/** A query that arrives this soon after our own may just be its echo. */
const ECHO_MS = 500;
/**
 * How long other nodes' queries can suppress ours. The limit keeps a faulty or hostile node from
 * silencing us forever. The range is wide so that the nodes don't all query at the same time.
 */
const SUPPRESSED_MS_MAX = [8 * QUERY_MS_LAST, 16 * QUERY_MS_LAST] as const;
/**
 * With more nodes than this, that limit grows in proportion to their number. The forced queries of
 * a large office are then no more frequent, in total, than those of a small one.
 */
const SMALL_OFFICE_NODES = 10;
/** The TC (truncated) bit of the DNS header (RFC 1035, section 4.1.1). */
const FLAG_TRUNCATED = 1 << 9;

/**
 * Another node's query that has suppressed ours. We undo the suppression if its follow-up packets
 * list a node that we don't know.
 */
interface SuppressingQuery {
  readonly source: string;
  readonly receivedMs: Millis;
  /** When our query was due. */
  readonly dueMs: Millis;
  readonly pauseMs: Millis;
}

/**
 * Queries one segment for nodes, with exponential backoff. Responses are multicast, so one node's
 * query also serves all the other nodes.
 */
export class Querier {
  private cancel: () => void = () => {};
  private pauseMs: Millis = QUERY_MS_FIRST;
  private dueMs: Millis = 0;
  private suppressor: SuppressingQuery | undefined;
  /**
   * When this node last sent a query itself (or started), and how long others may suppress it from
   * then on. `mustQuery` extends that limit in a large office.
   */
  private suppression: { readonly sinceMs: Millis; readonly limitMs: Millis } | undefined;
  private queriedMs: Millis = Number.NEGATIVE_INFINITY;
  private readonly parts: SegmentParts;
  private readonly ownInstance: string;
  private readonly known: () => readonly CachedInstance[];

  /** `ownInstance` is this node's instance name, which is always treated as known. */
  constructor(parts: SegmentParts, ownInstance: string, known: () => readonly CachedInstance[]) {
    this.parts = parts;
    this.ownInstance = ownInstance;
    this.known = known;
  }

  /** Schedules a query soon, and resets the backoff. */
  start(): void {
    const [soonMs, lateMs] = FIRST_DELAY_MS;
    this.pauseMs = QUERY_MS_FIRST;
    if (this.suppression === undefined) this.resetSuppression();
    this.queryAfter(soonMs + this.parts.random.next() * (lateMs - soonMs));
  }

  /**
   * Implements duplicate question suppression (RFC 6762, section 7.3). We skip our own query when
   * another node asks the same question, unless its known answers would silence a node that we
   * don't know yet. Without this, traffic would grow with the square of the number of nodes.
   */
  onQuery({ questions = [], answers = [] }: IncomingPacket, source: string): void {
    const nowMs = this.parts.clock.monotonicMs();
    if (nowMs - this.queriedMs < ECHO_MS) return;

    if (questions.some(({ name, type }) => type === "PTR" && lower(name) === SERVICE_TYPE)) {
      if (this.mustQuery(nowMs) || !this.knowsAll(answers)) return;
      // Skip our query by scheduling the one after it. Remember the old schedule, in case we have
      // to undo this.
      this.suppressor = { source, receivedMs: nowMs, dueMs: this.dueMs, pauseMs: this.pauseMs };
      this.scheduleNext();
      return;
    }

    // Undo the suppression if a follow-up packet of that query lists a node that we don't know.
    const { suppressor } = this;
    const isFollowUp =
      suppressor?.source === source && nowMs - suppressor.receivedMs < MORE_ANSWERS_MS;
    if (!isFollowUp || questions.length > 0 || this.knowsAll(answers)) return;
    this.suppressor = undefined;
    this.pauseMs = suppressor.pauseMs;
    this.queryAfter(Math.max(0, suppressor.dueMs - nowMs));
  }

  /** Sends a single query for the servers of another service type. */
  askFor(serviceType: string): void {
    const { clock, budget, sender } = this.parts;
    if (budget.acquire(clock.monotonicMs()) === 0) return;
    sender.send({ type: "query", questions: [{ name: serviceType, type: "PTR" }] });
  }

  close(): void {
    this.cancel();
  }

  private resetSuppression(): void {
    const [soonMs, lateMs] = SUPPRESSED_MS_MAX;
    const { clock, random } = this.parts;
    const limitMs = soonMs + random.next() * (lateMs - soonMs);
    this.suppression = { sinceMs: clock.monotonicMs(), limitMs };
  }

  /** Whether this node has to send its own query, even though other nodes are querying. */
  private mustQuery(nowMs: Millis): boolean {
    if (this.suppression === undefined) return true;

    const { sinceMs, limitMs } = this.suppression;
    const scale = Math.max(1, this.known().length / SMALL_OFFICE_NODES);
    return nowMs - sinceMs >= limitMs * scale;
  }

  private knowsAll(answers: readonly Answer[]): boolean {
    const known = new Set([this.ownInstance, ...this.known().map(({ instance }) => instance)]);
    return answers.every((answer) => answer.type !== "PTR" || known.has(lower(answer.data)));
  }

  private queryAfter(afterMs: Millis): void {
    const { clock, timers } = this.parts;
    this.cancel();
    this.dueMs = clock.monotonicMs() + afterMs;
    this.cancel = timers.set(afterMs, () => this.query());
  }

  private scheduleNext(): void {
    this.queryAfter(jittered(this.parts.random, this.pauseMs, JITTER));
    this.pauseMs = Math.min(QUERY_MS_LAST, this.pauseMs * 2);
  }

  private query(): void {
    const { clock, random, budget } = this.parts;
    const known = sample(random, this.known(), PACKETS_MAX * KNOWN_PER_PACKET);
    const packets = Math.max(1, Math.ceil(known.length / KNOWN_PER_PACKET));
    // The rate limit may grant fewer packets than we ask for, or none.
    const grantedPackets = budget.acquire(clock.monotonicMs(), packets);
    this.suppressor = undefined;
    this.queriedMs = clock.monotonicMs();
    this.resetSuppression();
    this.scheduleNext();
    this.sendQuery(known.slice(0, grantedPackets * KNOWN_PER_PACKET), grantedPackets);
  }

  private sendQuery(known: readonly CachedInstance[], packets: number): void {
    const { sender } = this.parts;
    for (let index = 0; index < packets; index++) {
      const from = index * KNOWN_PER_PACKET;
      const part = known.slice(from, from + KNOWN_PER_PACKET);
      const answers = part.map(({ instance, ttlS }) => knownAnswer(instance, ttlS));
      const flags = index < packets - 1 ? FLAG_TRUNCATED : 0;
      const questions = index === 0 ? [{ name: SERVICE_TYPE, type: "PTR" as const }] : [];
      sender.send({ type: "query", flags, questions, answers });
    }
  }
}
