// The answering side of mDNS. It tells the hosts on one network segment that this node exists,
// using the records from `records.ts`.
//
// A query can list "known answers", which are records that its sender already has. We leave those
// out. A "truncated" query (`flag_tc`) continues that list in further packets.

import type { Answer, Question } from "dns-packet";
import { jittered } from "#base/random";
import type { Runtime } from "#base/runtime";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { IncomingPacket, PacketBudget, SegmentSender } from "./mdns-socket.ts";
import { isSameRecord, lower, SERVICE_TYPE, TTL_S, ttlOf } from "./records.ts";

/** The number of unsolicited announcements, sent one second apart (RFC 6762, section 8.3). */
const ANNOUNCEMENTS = 2;
const ANNOUNCE_MS = 1 * SECOND_MS;
/** After an error, the delay between announcements doubles, up to this limit. */
const ANNOUNCE_MS_LAST = 64 * SECOND_MS;
/**
 * The range of the random delay before an answer, which keeps all nodes from answering at the same
 * moment (RFC 6762, section 6).
 */
const ANSWER_DELAY_MS = [20, 120] as const;
/** The longer delay that applies when more known answers will follow (RFC 6762, section 7.2). */
const ANSWER_DELAY_MS_TRUNCATED = [400, 500] as const;
/** The minimum time between two multicasts of the same record (RFC 6762, section 6). */
const REPEAT_MS = 1 * SECOND_MS;
/** The maximum number of pending queries. A single response answers all of them. */
const PENDING_MAX = 64;

export interface SegmentParts extends Omit<Runtime, "log"> {
  readonly sender: SegmentSender;
  readonly budget: PacketBudget;
}

interface PendingQuery {
  readonly wanted: Set<Answer>;
  /** True if more known answers will follow in another packet. */
  readonly isTruncated: boolean;
}

/** Announces this node's records on one segment, answers queries, and withdraws the records. */
export class Responder {
  /** The queries that are waiting for an answer, by the address of their sender. */
  private readonly pending = new Map<string, PendingQuery>();
  private cancelAnnounce: () => void = () => {};
  private cancelAnswer: (() => void) | undefined;
  private announceMs: Millis = ANNOUNCE_MS;
  private announcementsLeft = ANNOUNCEMENTS;
  private sentMs: Millis = Number.NEGATIVE_INFINITY;
  private readonly records: readonly Answer[];
  private readonly parts: SegmentParts;

  constructor(records: readonly Answer[], parts: SegmentParts) {
    this.records = records;
    this.parts = parts;
  }

  /** Announces the records, and repeats this until they have been sent twice without an error. */
  announce(): void {
    this.cancelAnnounce();
    if (this.records.length === 0) return;
    this.send(this.records, (outcome) => {
      if (outcome === "sent") this.announcementsLeft -= 1;
      else this.announceMs = Math.min(ANNOUNCE_MS_LAST, this.announceMs * 2);
      if (this.announcementsLeft <= 0) return;
      const afterMs = jittered(this.parts.random, this.announceMs, 0.1);
      this.cancelAnnounce = this.parts.timers.set(afterMs, () => this.announce());
    });
  }

  /** Schedules an answer to a query. `source` is the address of the sender. */
  onQuery({ questions = [], answers = [], flag_tc = false }: IncomingPacket, source: string): void {
    // A known answer only counts while it has at least half of its time to live (TTL) left.
    const isKnown = (record: Answer) =>
      answers.some((known) => ttlOf(known) >= TTL_S / 2 && isSameRecord(known, record));
    const matching = this.records.filter((record) =>
      questions.some((question) => matches(question, record)),
    );
    const wanted = matching.filter((record) => !isKnown(record));

    // If this packet continues a truncated query, its known answers apply to that query too.
    const earlierQuery = this.pending.get(source);
    if (earlierQuery?.isTruncated) {
      for (const record of earlierQuery.wanted)
        if (isKnown(record)) earlierQuery.wanted.delete(record);
    }

    if (wanted.length > 0) {
      if (earlierQuery === undefined && this.pending.size >= PENDING_MAX) return;
      const all = new Set([...(earlierQuery?.wanted ?? []), ...wanted]);
      this.pending.set(source, { wanted: all, isTruncated: flag_tc });
      const [soonMs, lateMs] = flag_tc ? ANSWER_DELAY_MS_TRUNCATED : ANSWER_DELAY_MS;
      this.answerAfter(soonMs, lateMs);
    } else if (earlierQuery?.wanted.size === 0) this.pending.delete(source);
    if (this.pending.size === 0) this.cancelPendingAnswer();
  }

  /**
   * Removes records from the pending answer if they have just been multicast, even if another
   * socket of this node sent them.
   */
  onResponse({ answers = [] }: IncomingPacket): void {
    if (this.pending.size === 0) return;
    for (const [source, { wanted }] of this.pending) {
      for (const record of wanted) {
        const isSame = (sent: Answer) => ttlOf(sent) >= TTL_S && isSameRecord(sent, record);
        if (answers.some(isSame)) wanted.delete(record);
      }
      if (wanted.size === 0) this.pending.delete(source);
    }
    if (this.pending.size === 0) this.cancelPendingAnswer();
  }

  /**
   * Withdraws the records with a goodbye packet (RFC 6762, section 10.1). Calls `done` exactly
   * once, even after an error.
   */
  goodbye(done: () => void): void {
    this.close();
    if (this.records.length === 0) return done();
    const answers = this.records
      // Two kinds of names start with "_". We withdraw our entry under our own service type, but
      // not `_services._dns-sd._udp.local`, because the other nodes still announce that same
      // record.
      .filter(({ name }) => name === SERVICE_TYPE || !lower(name).startsWith("_"))
      .map((record) => ({ ...record, ttl: 0 }) as Answer);
    // The goodbye bypasses the rate limit, because it is our last packet and saves other nodes from
    // dialling us in vain.
    this.parts.sender.send({ type: "response", answers }, done);
  }

  /** Cancels pending announcements and answers. */
  close(): void {
    this.cancelAnnounce();
    this.pending.clear();
    this.cancelPendingAnswer();
  }

  private answerAfter(soonMs: Millis, lateMs: Millis): void {
    if (this.cancelAnswer !== undefined) return;
    const { random, timers, clock } = this.parts;
    const pauseMs = Math.max(0, this.sentMs + REPEAT_MS - clock.monotonicMs());
    const afterMs = pauseMs + soonMs + random.next() * (lateMs - soonMs);
    this.cancelAnswer = timers.set(afterMs, () => {
      this.cancelAnswer = undefined;
      this.answer();
    });
  }

  private answer(): void {
    const wanted = new Set([...this.pending.values()].flatMap((query) => [...query.wanted]));
    const answers = this.records.filter((record) => wanted.has(record));
    this.send(answers, (outcome) => {
      if (outcome === "delayed") this.answerAfter(SECOND_MS, 2 * SECOND_MS);
      else this.pending.clear();
    });
  }

  private cancelPendingAnswer(): void {
    this.cancelAnswer?.();
    this.cancelAnswer = undefined;
  }

  /**
   * Multicasts records. The outcome is "delayed" at the rate limit, and "unsent" after an error.
   */
  private send(answers: readonly Answer[], done: (outcome: "sent" | "unsent" | "delayed") => void) {
    const { budget, clock, sender } = this.parts;
    const nowMs = clock.monotonicMs();
    if (budget.acquire(nowMs) === 0) return done("delayed");
    this.sentMs = nowMs;

    // A client that lists instances will need their hosts and ports next, so we include them
    // (RFC 6763, section 12.1).
    const isList = answers.some(({ type, name }) => type === "PTR" && name === SERVICE_TYPE);
    const additionals = isList
      ? this.records.filter((record) => record.type !== "PTR" && !answers.includes(record))
      : [];
    sender.send({ type: "response", answers: [...answers], additionals }, (error) => {
      done(error === undefined ? "sent" : "unsent");
    });
  }
}

export function matches({ name, type }: Question, record: Answer): boolean {
  if (lower(name) !== lower(record.name)) return false;
  return type === record.type || (type as string) === "ANY";
}
