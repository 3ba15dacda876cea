// Sends the probes of one subnet, and limits the broadcasts that they cause.
//
// A probe makes the kernel resolve an IP address. The answer isn't returned to us, but appears in
// the kernel's neighbour table (the ARP cache). A confirmed entry in that table is called a proof.
// Each probe is charged for the worst case, and unused broadcasts are refunded if a host answers.

import { type Millis, SECOND_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import { AGE_SLACK_MS, type Neighbour } from "#firmware-bridge/network/arp-table";

/** The kernel sends up to this many requests, a second apart (`mcast_solicit` in arp(7)). */
const BROADCASTS_MAX = 3;
/**
 * All Pis together may send 3 broadcasts per second in a subnet. The Pi that scans the subnet
 * leaves a little of that to the other Pis, which send probes to check that it is still there.
 */
const BROADCASTS_PER_SECOND = 2.8;
/**
 * A guess is a probe of an address where a host may have appeared. Guesses get a third of the rate,
 * so that they can't stall the sweep, which probes all addresses in turn.
 */
const GUESSES_PER_SECOND = 0.9;
/** A full budget pays for three probes at once. */
const BURST = 3 * BROADCASTS_MAX;

/** After this time, the kernel has either received an answer to its broadcasts or given up. */
const BROADCAST_MS = 3.5 * SECOND_MS;
/**
 * The timeout for a host that is already in the table. The kernel waits for 5 s
 * (`delay_first_probe_time` in arp(7)), and then probes it by unicast.
 */
const DIRECT_MS = 5 * SECOND_MS + BROADCAST_MS;

/**
 * The budget that a probe is charged to.
 * - `main` can use the whole rate.
 * - `guess` can use a third of it.
 * - `spare` shares that third, but always leaves enough for two guesses.
 * - `free` isn't charged. Only `ArpPace` limits these probes, such as those of the first sweep.
 */
export type ProbeBudget = "free" | "main" | "guess" | "spare";

/** Evidence that a host had an IP address at `provedMs`, which is a monotonic time. */
export interface Proof {
  readonly mac: string;
  readonly ip: string;
  readonly provedMs: Millis;
}

interface PendingProbe {
  readonly askedMs: Millis;
  readonly budget: ProbeBudget;
  /** The address was in the table, so the kernel asks only the host that had it. */
  readonly isDirect: boolean;
}

export class Probes {
  /** Addresses whose previous host didn't answer. A broadcast must check for a new host there. */
  readonly unsettled = new Map<string, ProbeBudget>();
  private readonly main = new TokenBucket(BROADCASTS_PER_SECOND, BURST);
  private readonly guesses = new TokenBucket(GUESSES_PER_SECOND, BURST);
  private readonly pending = new Map<string, PendingProbe>();
  private table: ReadonlyMap<string, Proof> = new Map();
  private readonly send: (ip: string) => void;

  constructor(send: (ip: string) => void) {
    this.send = send;
  }

  isPending(ip: string): boolean {
    return this.pending.has(ip);
  }

  /** Whether a probe from one of these budgets is still waiting for its answer. */
  awaits(...budgets: readonly ProbeBudget[]): boolean {
    return [...this.pending.values()].some(({ budget }) => budgets.includes(budget));
  }

  /** Returns the time of an address's last proof, or -Infinity if it isn't in the table. */
  provedMs(ip: string): Millis {
    return this.table.get(ip)?.provedMs ?? -Infinity;
  }

  /** Whether a budget has enough left for another probe. */
  allows(budget: ProbeBudget, nowMs: Millis): boolean {
    if (budget === "free") return true;
    if (budget === "spare" && !this.guesses.isFull(nowMs)) return false;
    return this.bucketsOf(budget).every((bucket) => bucket.has(BROADCASTS_MAX, nowMs));
  }

  /** Sends a probe, and charges for all broadcasts. Check `allows` first. */
  ask(ip: string, budget: ProbeBudget, nowMs: Millis): void {
    for (const bucket of this.bucketsOf(budget)) bucket.spend(BROADCASTS_MAX, nowMs);
    this.pending.set(ip, { askedMs: nowMs, budget, isDirect: this.table.has(ip) });
    this.unsettled.delete(ip);
    this.send(ip);
  }

  /**
   * Processes the neighbour table as it was at `readMs`. Returns the new proofs, oldest first, and
   * the addresses whose probes weren't answered.
   */
  read(neighbours: readonly Neighbour[], readMs: Millis) {
    const table = new Map<string, Proof>();
    for (const { mac, ip, confirmedMs } of neighbours) {
      // `confirmedMs` is the time since the kernel last confirmed the entry.
      const provedMs = readMs - confirmedMs;
      if (provedMs > (table.get(ip)?.provedMs ?? -Infinity)) table.set(ip, { mac, ip, provedMs });
    }

    const proofs: Proof[] = [];
    for (const [ip, proof] of table) {
      const before = this.table.get(ip);
      // The kernel reports ages in whole seconds, so a slightly later time is still the same proof.
      const isKnown = before?.mac === proof.mac && proof.provedMs - before.provedMs <= AGE_SLACK_MS;
      if (isKnown) table.set(ip, before);
      else proofs.push(proof);
    }
    this.table = table;

    proofs.sort((left, right) => left.provedMs - right.provedMs);
    return { proofs, missed: this.settle(readMs) };
  }

  /** Ends the probes that were answered or have timed out. Returns the unanswered addresses. */
  private settle(readMs: Millis): readonly string[] {
    const missed: string[] = [];
    for (const [ip, { askedMs, budget, isDirect }] of this.pending) {
      const tookMs = this.provedMs(ip) - askedMs;
      const hasTimedOut = readMs - askedMs >= (isDirect ? DIRECT_MS : BROADCAST_MS);
      // The ages in the table are imprecise, so an answer can seem slightly older than its probe.
      const hasNewProof = tookMs >= -AGE_SLACK_MS;
      if (!hasNewProof && !hasTimedOut) continue;
      this.pending.delete(ip);

      // An address that is still in the table counts as answered, even without a new proof. The
      // kernel doesn't probe a host that it has confirmed in the last half minute.
      if (this.table.has(ip)) this.refund(budget, tookMs, readMs);
      else if (isDirect) this.unsettled.set(ip, budget);
      else missed.push(ip);
    }
    return missed;
  }

  /** Returns the unsent broadcasts to the budget, judging by how long the answer took. */
  private refund(budget: ProbeBudget, tookMs: Millis, nowMs: Millis): void {
    // The kernel sent one broadcast, and repeated it each second. An answer that came later than
    // any broadcast was to a unicast probe, so it needed no repeats.
    const repeats = tookMs > BROADCAST_MS ? 0 : Math.floor(Math.max(0, tookMs) / SECOND_MS);
    const unused = Math.max(0, BROADCASTS_MAX - 1 - repeats);
    for (const bucket of this.bucketsOf(budget)) bucket.spend(-unused, nowMs);
  }

  private bucketsOf(budget: ProbeBudget): readonly TokenBucket[] {
    if (budget === "free") return [];
    return budget === "main" ? [this.main] : [this.main, this.guesses];
  }
}
