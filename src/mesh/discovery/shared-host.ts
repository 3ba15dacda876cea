// Makes a single host name, such as `watercooler.local`, resolve to any Pi that is online. Every Pi
// serves the same dashboard, so this gives users one address with automatic failover. A "segment"
// is the local network on one of this Pi's interfaces.

import { networkInterfaces } from "node:os";
import type { Answer, Question } from "dns-packet";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { NameConflict, OfficeHost } from "./discovery-port.ts";
import { type InterfaceAddress, isLinkLocalAddress, listensAt } from "./interfaces.ts";
import { matches, type SegmentParts } from "./mdns-responder.ts";
import type { IncomingPacket, OneShotSource } from "./mdns-socket.ts";
import { lower, ttlOf } from "./records.ts";

/** The TTL in seconds. It is short so that clients quickly forget a Pi that has gone offline. */
export const SHARED_TTL_S = 4;
/** The nodes spread their answers over this period. Only the first answer is needed. */
const SPREAD_MS = 100;
/**
 * The extra delay for a node that is a poor choice, for example because it doesn't serve the
 * dashboard on the default HTTP port. The delay lets better nodes answer first.
 */
const SECOND_CHOICE_MS = 200;
/** A client that receives no answer repeats its query within this range (RFC 6762, section 5.2). */
const REPEATED_MS = [500, 3_000] as const;
/** How long we remember another machine's answer. This is the usual TTL of its record. */
const FOREIGN_MS = 120 * SECOND_MS;
/**
 * How long we wait before correcting a wrong answer. A new answer only replaces records that were
 * cached more than a second ago (RFC 6762, section 10.2).
 */
const REPLACE_AFTER_MS = 1_500;
/** How long we give a Pi to tell the others about its new address, before we report a conflict. */
const NEW_ADDRESS_MS = 10 * SECOND_MS;
const CONFLICTS_MAX = 4;
/** The maximum number of questions that can be waiting for our answer. */
const PENDING_MAX = 64;

/** An address of this machine, in the form of a DNS record's type and data. */
export interface HostAddress {
  readonly type: "A" | "AAAA";
  readonly data: string;
}

export interface SharedHostParts extends SegmentParts {
  /** The names to answer to, in lower case. */
  names(): readonly string[];
  addresses(): readonly HostAddress[];
  /** This node's position in the order in which the nodes answer, from 0 to 1. */
  readonly turn: number;
  readonly office: OfficeHost;
}

/**
 * Returns the addresses of a segment's interface at which a server that listens on `listen` can be
 * reached.
 *
 * Browsers prefer IPv6, so we leave out two kinds of IPv6 address that would cause trouble.
 * Browsers can't open link-local addresses. And on an address without a subnet (/128), the Pi would
 * mistake clients on its own network for outsiders.
 */
export function hostAddresses(
  { name }: Pick<InterfaceAddress, "name">,
  listen: string,
  interfaces = networkInterfaces(),
): readonly HostAddress[] {
  return (interfaces[name] ?? [])
    .filter(({ address }) => listensAt(listen, address))
    .filter(({ address, cidr }) => !isLinkLocalAddress(address) && !cidr?.endsWith("/128"))
    .map(({ family, address }) => ({ type: family === "IPv4" ? "A" : "AAAA", data: address }));
}

interface PendingQuestion {
  readonly name: string;
  readonly type: string;
  /** Set if the question came from a simple resolver, which needs its own unicast answer. */
  readonly oneShot: { readonly id: number; readonly source: OneShotSource } | undefined;
}

/**
 * Answers mDNS queries for the office's shared host names on one segment.
 *
 * There is no leader election. Each node waits for a delay that depends on its ID, and stays silent
 * if another node answers first. As a result, the same node answers for as long as it is online,
 * and then the next node takes over. During a network partition, each side has a node that answers.
 * The records expire after a few seconds.
 *
 * If this office and another machine both want a name, whichever had it first keeps it.
 */
export class SharedHost {
  private pending: PendingQuestion[] = [];
  private cancel: (() => void) | undefined;
  /** The names that another machine owns, each with the time at which that claim expires. */
  private readonly foreignNames = new Map<string, Millis>();
  /** The names that a node of this office has already answered to. */
  private readonly answeredNames = new Set<string>();
  /** Unknown addresses that appeared in answers, and when we first and last saw each of them. */
  private suspectedConflicts: (NameConflict & { readonly firstMs: Millis; lastMs: Millis })[] = [];
  /** The time of the last unanswered query for each name. */
  private readonly askedMs = new Map<string, Millis>();
  private readonly parts: SharedHostParts;

  constructor(parts: SharedHostParts) {
    this.parts = parts;
  }

  /** The names that another machine currently owns. */
  get taken(): readonly string[] {
    const nowMs = this.parts.clock.monotonicMs();
    return [...this.foreignNames].flatMap(([name, untilMs]) => (untilMs > nowMs ? [name] : []));
  }

  /** The machines outside the office that have recently answered to one of our names. */
  get conflicts(): readonly NameConflict[] {
    const nowMs = this.parts.clock.monotonicMs();
    this.forgetConflicts(nowMs);
    return this.suspectedConflicts
      .filter(({ firstMs }) => nowMs - firstMs >= NEW_ADDRESS_MS)
      .map(({ name, address }) => ({ name, address }));
  }

  onQuery(packet: IncomingPacket, source?: OneShotSource): void {
    const { questions = [], authorities = [], id = 0 } = packet;
    const { turn, office } = this.parts;
    // A machine that wants a name first probes for it, with its own records attached (RFC 6762,
    // section 8.1). If we answer, it has to choose another name. We only give way to a Pi of this
    // office, which is allowed to use the name as its own host name.
    for (const { name, address } of this.addressesIn(authorities)) {
      if (office.hasAddress(address)) this.giveUpName(name);
    }

    const names = this.parts.names().filter((name) => !this.taken.includes(name));
    const oneShot = source === undefined ? undefined : { id, source };
    for (const { name, type } of questions as readonly Question[]) {
      const asked = lower(name);
      if (!["A", "AAAA", "ANY"].includes(type as string) || !names.includes(asked)) continue;
      // A node that is cut off from at least half of the office ("in the smaller part") leaves the
      // first query to the others, and only answers if the client has to ask again.
      if (office.isInSmallerPart() && !this.recordAndCheckRepeat(asked, type)) continue;

      // `hasShortPort` means that the dashboard is on port 80, so its URL needs no port.
      const isFirstChoice = office.hasShortPort() && !office.isInSmallerPart();
      const afterMs = turn * SPREAD_MS + (isFirstChoice ? 0 : SECOND_CHOICE_MS);
      this.answerAfter(afterMs, { name: asked, type, oneShot });
    }
  }

  /** Drops the questions that another node has answered, and detects conflicting answers. */
  onResponse({ answers = [], additionals = [] }: IncomingPacket): void {
    const { turn, office } = this.parts;
    for (const { name, address, ttlS } of this.addressesIn([...answers, ...additionals])) {
      const isOurs = office.hasAddress(address);
      if (!isOurs) this.noteConflict({ name, address });

      // A short TTL marks an answer for a shared name. A longer one means that a machine uses the
      // name as its own. We give way if that is one of our Pis, or if it had the name before us.
      if (ttlS <= SHARED_TTL_S) {
        if (isOurs) this.markAnswered(name);
      } else if (isOurs || !this.answeredNames.has(name)) this.giveUpName(name);
      else {
        // Correct the answer, or clients would cache the wrong address for minutes.
        const afterMs = REPLACE_AFTER_MS + turn * SPREAD_MS;
        this.answerAfter(afterMs, { name, type: "ANY", oneShot: undefined });
      }
    }
  }

  close(): void {
    this.pending = [];
    this.cancel?.();
    this.cancel = undefined;
  }

  /**
   * Extracts the addresses that these records assign to our names. Link-local addresses are
   * ignored, because browsers can't open them.
   */
  private addressesIn(records: readonly Answer[]) {
    const names = this.parts.names();
    return records.flatMap((record) => {
      if (record.type !== "A" && record.type !== "AAAA") return [];
      const name = lower(record.name);
      const address = record.data;
      const ttlS = ttlOf(record);
      const isRelevant = names.includes(name) && ttlS > 0 && !isLinkLocalAddress(address);
      return isRelevant ? [{ name, address, ttlS }] : [];
    });
  }

  /**
   * Records a query, and returns whether it repeats a recent one that we could answer. A
   * partitioned node may not hear the other nodes' answers, so a repeat is its only evidence that
   * no one has answered.
   */
  private recordAndCheckRepeat(name: string, type: string): boolean {
    if (!this.parts.addresses().some((own) => type === "ANY" || own.type === type)) return false;
    const nowMs = this.parts.clock.monotonicMs();
    const sinceMs = nowMs - (this.askedMs.get(name) ?? Number.NEGATIVE_INFINITY);
    const [soonMs, lateMs] = REPEATED_MS;
    if (sinceMs > lateMs) this.askedMs.set(name, nowMs);
    return sinceMs >= soonMs && sinceMs <= lateMs;
  }

  /**
   * Forgets expired conflicts, and addresses that turned out to belong to one of our Pis. We delete
   * those rather than hide them, because the Pi may give up the address later.
   */
  private forgetConflicts(nowMs: Millis): void {
    const { office } = this.parts;
    this.suspectedConflicts = this.suspectedConflicts.filter(
      (conflict) => nowMs - conflict.lastMs < FOREIGN_MS && !office.hasAddress(conflict.address),
    );
  }

  private noteConflict({ name, address }: NameConflict): void {
    const nowMs = this.parts.clock.monotonicMs();
    this.forgetConflicts(nowMs);
    const known = this.suspectedConflicts.find(
      (conflict) => conflict.name === name && conflict.address === address,
    );
    if (known !== undefined) known.lastMs = nowMs;
    else if (this.suspectedConflicts.length < CONFLICTS_MAX) {
      this.suspectedConflicts.push({ name, address, firstMs: nowMs, lastMs: nowMs });
    }
  }

  private answerAfter(afterMs: Millis, question: PendingQuestion): void {
    if (this.pending.length < PENDING_MAX) this.pending.push(question);
    this.cancel ??= this.parts.timers.set(afterMs, () => this.answer());
  }

  private markAnswered(name: string): void {
    this.answeredNames.add(name);
    this.askedMs.delete(name);
    this.dropPendingQuestions(name);
  }

  private giveUpName(name: string): void {
    this.foreignNames.set(name, this.parts.clock.monotonicMs() + FOREIGN_MS);
    this.dropPendingQuestions(name);
  }

  private dropPendingQuestions(name: string): void {
    this.pending = this.pending.filter((question) => question.name !== name);
    if (this.pending.length === 0) this.close();
  }

  private answer(): void {
    const { sender, budget, clock } = this.parts;
    const questions = this.pending;
    this.close();
    const addresses = this.parts.addresses();
    if (questions.length === 0 || addresses.length === 0) return;

    for (const { name, type, oneShot } of questions) {
      if (oneShot === undefined) continue;
      const asked = { name, type } as Question;
      const answers = recordsOf(name, addresses).filter((record) => matches(asked, record));
      // Android sends this kind of query, and its resolver ignores multicast answers (RFC 6762,
      // section 6.7).
      sender.reply(
        { type: "response", id: oneShot.id, questions: [asked], answers },
        oneShot.source,
      );
    }

    // Multicast one response for all questions, unless the rate limit allows no packet right now.
    if (budget.acquire(clock.monotonicMs()) === 0) return;
    const names = [...new Set(questions.map(({ name }) => name))];
    const answers = names.flatMap((name) =>
      recordsOf(name, addresses).map((record) => ({ ...record, flush: true }) as Answer),
    );
    // Without an NSEC record, Apple devices wait 5 s for an address of the other IP family.
    const additionals = names.map((name) => nsecRecord(name, addresses));
    sender.send({ type: "response", answers, additionals });
  }
}

function recordsOf(name: string, addresses: readonly HostAddress[]): readonly Answer[] {
  return addresses.map(({ type, data }) => ({ type, name, ttl: SHARED_TTL_S, data }));
}

/**
 * Builds an NSEC record, which says that the name has no records of other types (RFC 6762,
 * section 6.1).
 */
function nsecRecord(name: string, addresses: readonly HostAddress[]): Answer {
  const rrtypes = [...new Set(addresses.map(({ type }) => type))];
  const data = { nextDomain: name, rrtypes };
  return { type: "NSEC", name, ttl: SHARED_TTL_S, flush: true, data } as Answer;
}
