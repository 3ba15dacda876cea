// Fills gaps in the most recent history. When an hour ends, its origin (the node that recorded the
// readings) "closes" or "seals" it by signing its hash. Hours that are still open have no such
// hash, so peers send them unverified.
//
// Most gaps are left until the end of the hour, when `catch-up.ts` repairs them anyway. A Pi misses
// entries when it is overloaded, so fetching them immediately would add to its load, and to that of
// its peers.

import type { NodeId } from "#base/id";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Peer } from "#mesh/protocol/overlay/messages";
import type { Entry } from "#mesh/protocol/replica/entry";
import { unreachedMs } from "../../nodes/contact.ts";
import { nodeViews } from "../../nodes/node-views.ts";
import type { Recorder } from "../recorder.ts";
import { decodeSegment } from "../storage/segment.ts";
import { PLANS } from "../storage/tiers.ts";
import { MissedEntries } from "./missed-entries.ts";
import { type HistoryRequests, PAGES_MAX } from "./requests.ts";

/** A Pi that is away for this long is not just restarting, and may never close its hour. */
const GONE_MS = MINUTE_MS;
/** The pause between two fetches for one origin. An overloaded Pi has new gaps all the time. */
const PAUSE_MS = 30 * SECOND_MS;

export class OpenHours {
  private readonly missed: MissedEntries;
  private readonly withGaps = new Set<NodeId>();
  private readonly fetchesInProgress = new Map<NodeId, Promise<void>>();
  /** The earliest time for each origin's next fetch, on the monotonic clock. */
  private readonly pausedUntilMs = new Map<NodeId, Millis>();
  private startedMs: Millis = 0;

  /** `firstGapMs` gives the start of an origin's first hour that may have gaps. */
  constructor(
    private readonly context: FeatureContext,
    private readonly recorder: Recorder,
    private readonly requests: HistoryRequests,
    private readonly firstGapMs: (origin: NodeId) => Millis,
  ) {
    this.missed = new MissedEntries(context.clock);
  }

  /** Assumes that every other origin has gaps, because we don't remember them across a restart. */
  start(): void {
    const { self, replica, clock } = this.context;
    this.startedMs = clock.monotonicMs();
    for (const { origin } of replica.origins()) if (origin !== self) this.suspect(origin);
  }

  /** Looks at the replicated entries that have arrived, to notice whether any were skipped. */
  noteEntries(entries: readonly Entry[]): void {
    this.missed.noteEntries(entries);
  }

  /** Marks an origin as having gaps, although no entry has shown one. */
  suspect(origin: NodeId): void {
    this.withGaps.add(origin);
  }

  /** Returns the origins from which this node may have missed readings. */
  origins(): ReadonlySet<NodeId> {
    for (const origin of this.missed.take()) this.withGaps.add(origin);
    return this.withGaps;
  }

  /**
   * Fills the gaps that can't wait for another node to close the hour: those in this node's own
   * readings, and in the readings of nodes that are gone.
   */
  async fillUrgent(): Promise<void> {
    const { self } = this.context;
    await this.fill(self);
    for (const origin of [...this.origins()]) if (this.isGone(origin)) await this.fill(origin);
  }

  /** Fills an origin's gaps, if it has any. Concurrent callers share one fetch. */
  async fill(origin: NodeId): Promise<void> {
    const { clock, overlay } = this.context;
    if (this.fetchesInProgress.has(origin)) return this.fetchesInProgress.get(origin);
    // The active view holds the connected neighbours. Without any, there is no one to ask.
    if (!this.origins().has(origin) || overlay.membership.views.active.size === 0) return;
    if (clock.monotonicMs() < (this.pausedUntilMs.get(origin) ?? 0)) return;

    this.withGaps.delete(origin);
    const fetching = this.askPeers(origin).finally(() => {
      this.fetchesInProgress.delete(origin);
      this.pausedUntilMs.set(origin, clock.monotonicMs() + PAUSE_MS);
    });
    this.fetchesInProgress.set(origin, fetching);
    return fetching;
  }

  /** Whether an origin was removed, or has been unreachable for `GONE_MS` while this node ran. */
  private isGone(origin: NodeId): boolean {
    const { self, replica, clock } = this.context;
    const nowMs = clock.monotonicMs();
    if (replica.isRetired(origin)) return true;
    return Math.min(nowMs - this.startedMs, unreachedMs(replica, self, nowMs, origin)) > GONE_MS;
  }

  /**
   * Asks the origin, which has all of its readings. If that fails, asks every neighbour, because
   * each of them may have different gaps.
   */
  private async askPeers(origin: NodeId): Promise<void> {
    const { self, replica, clock, overlay } = this.context;
    const startMs = this.firstGapMs(origin);
    const node = nodeViews(replica, self, clock.monotonicMs()).find(({ id }) => id === origin);
    if (origin !== self && node?.state === "online") {
      if (await this.ask({ id: origin, addresses: node.addresses }, origin, startMs)) return;
    }

    let isAnswered = false;
    for (const peer of overlay.membership.views.activePeers()) {
      if (peer.id !== origin && (await this.ask(peer, origin, startMs))) isAnswered = true;
    }
    if (!isAnswered) this.suspect(origin);
  }

  /**
   * Fetches and records an origin's readings from one peer. Returns false if a page got no reply.
   */
  private async ask(peer: Peer, origin: NodeId, startMs: Millis): Promise<boolean> {
    const request = { origin, tier: "raw", startMs, wanted: "unsealed", hashes: [] } as const;
    let skip = 0;
    for (let page = 0; page < PAGES_MAX; page++) {
      const reply = await this.requests.send(peer, { ...request, skip });
      if (reply === undefined) return false;

      for (const body of reply.bodies) this.addSegment(body, origin, startMs);
      skip += reply.bodies.length;
      if (reply.rest !== "more" || reply.bodies.length === 0) break;
    }
    return true;
  }

  /** Records a segment (an hour of one series) from a peer, if it matches what we asked for. */
  private addSegment(body: Uint8Array, origin: NodeId, fromMs: Millis): void {
    const decoded = decodeSegment(body);
    if (!decoded.ok) return;

    const { series, tier, startMs } = decoded.value;
    if (series.origin !== origin || tier !== "raw" || startMs < fromMs) return;

    // Reject hours far in the future, because they would stay in memory until that time.
    const nowMs = Math.max(this.recorder.latestMs(origin) ?? 0, this.context.clock.wallMs());
    if (startMs <= nowMs + PLANS.raw.spanMs) this.recorder.addFromPeer(decoded.value);
  }
}
