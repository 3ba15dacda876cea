import { toHex } from "../../../base/bytes/bytes.ts";
import type { NodeId } from "../../../base/id.ts";
import { pause } from "../../../base/time/deadline.ts";
import { MINUTE_MS, type Millis, SECOND_MS } from "../../../base/time/time.ts";
import type { FeatureContext } from "../../../feature/feature.ts";
import type { Peer } from "../../../mesh/protocol/overlay/messages.ts";
import type { Entry } from "../../../mesh/protocol/replica/entry.ts";
import { nodeViews } from "../../nodes/nodes.ts";
import type { Recorder } from "../recorder.ts";
import type { Retention } from "../storage/retention.ts";
import { decodeSegment, type Segment } from "../storage/segment.ts";
import { PLANS, TIERS, type Tier } from "../storage/tiers.ts";
import { decodeManifest, type SpanId } from "./manifest.ts";
import { HASHES_MAX } from "./messages.ts";
import { MissedEntries } from "./missed-entries.ts";
import { type ClosedSpan, type Publisher, publishedAbout } from "./publisher.ts";
import { HistoryRequests } from "./requests.ts";
import type { SegmentServer } from "./segment-server.ts";

/** How many peers to ask for a span before waiting. */
const PEERS_TRIED_MAX = 4;
/** A span that no peer has is requested again after 4 s, then 8 s, up to an hour. Guesses. */
const RETRY_MS_MIN = 4 * SECOND_MS;
const RETRY_MS_MAX = 60 * MINUTE_MS;
/** After this delay, roll-ups no longer wait for the span: maybe no peer has it. */
const GIVEN_UP_MS = 8 * MINUTE_MS;
/** Replies to read from one peer for unsealed hours, 60 kB each. A guess. */
const PAGES_MAX = 32;
/** How many peers to ask for unsealed hours, because one may have missed the same readings. */
const UNSEALED_PEERS = 2;
/** How many neighbours to ask before peers that need a new connection. */
const NEIGHBOURS_FIRST = 2;

interface MissingSpan extends SpanId {
  /** SHA-256 of the manifest that the origin published, in hexadecimal. */
  readonly hash: string;
}

interface Retry {
  readonly untilMs: Millis;
  /** Doubles with each failure. */
  readonly waitMs: Millis;
}

/**
 * Fetches readings that this node missed. The origin signs the hash of each closed span, so any
 * peer can send it. Readings of spans that are still open are accepted from neighbours unchecked,
 * until the span is closed.
 */
export class CatchUp {
  /** Complete spans, with the hash of their manifest. */
  private readonly complete = new Map<string, string>();
  private readonly retries = new Map<string, Retry>();
  private readonly outdated = new Set<NodeId>();
  private isWorking = false;
  private isStopped = false;
  readonly missed: MissedEntries;
  private readonly requests: HistoryRequests;

  constructor(
    private readonly context: FeatureContext,
    private readonly recorder: Recorder,
    private readonly retention: Retention,
    private readonly segmentServer: SegmentServer,
    private readonly publisher: Publisher,
  ) {
    this.missed = new MissedEntries(context.clock);
    this.requests = new HistoryRequests(context, segmentServer);
  }

  /** Checks all origins again in the next run. */
  start(): void {
    const { replica } = this.context;
    for (const { origin } of replica.origins()) this.notePublished(origin);
    for (const origin of replica.retiredNodes()) this.notePublished(origin);
  }

  stop(): void {
    this.isStopped = true;
  }

  noteEntries(entries: readonly Entry[]): void {
    this.missed.noteEntries(entries);
    for (const entry of entries) {
      const origin = publishedAbout(entry);
      if (origin !== undefined) this.notePublished(origin);
    }
  }

  private notePublished(origin: NodeId): void {
    this.outdated.add(origin);
    const newest = this.publisher.publishedBy(origin, "raw").at(-1);
    if (newest === undefined) return;
    this.recorder.noteClosed(origin, newest.startMs + PLANS.raw.spanMs);
  }

  /** Fetches what is missing. Does nothing if the last run has not ended. */
  async run(): Promise<void> {
    if (this.isWorking || this.isStopped) return;
    this.isWorking = true;
    try {
      for (const origin of this.missed.take()) await this.fetchUnsealed(origin);
      for (const origin of [...this.outdated]) await this.fetchClosed(origin);
    } finally {
      this.isWorking = false;
    }
  }

  /**
   * Fetches closed spans at once, also those that this node does not store for a long time. Returns
   * whether it now has all that the origin published.
   */
  async fetchRange(origin: NodeId, tier: Tier, fromMs: Millis, toMs: Millis): Promise<boolean> {
    let hasAll = true;
    for (const { startMs, hash } of this.publisher.publishedIn(origin, tier, fromMs, toMs)) {
      const span = { origin, tier, startMs, hash: toHex(hash) };
      if (this.isGivenUp(span)) {
        hasAll = false;
        continue;
      }
      if (this.isStopped) return false;
      // Only holders keep what they have fetched for an earlier chart.
      if (tier !== "raw" && !this.retention.isHolder(origin, [])) this.complete.delete(keyOf(span));
      if (this.isComplete(span, span.hash)) continue;
      if (!this.canFetch(span) || !(await this.fetchSpan(span))) hasAll = false;
    }
    return hasAll;
  }

  /** The day that each of some peers has summed up for reports. Empty if it has none. */
  async fetchSavedDays(startMs: Millis): Promise<readonly Uint8Array[]> {
    const origin = this.context.self;
    const request = { origin, tier: "minute", startMs, wanted: "day", hashes: [] } as const;
    const fetchDay = async (peer: Peer) => {
      const parts: Uint8Array[] = [];
      for (let skip = 0; skip < PAGES_MAX && !this.isStopped; skip++) {
        const reply = await this.requests.send(peer, { ...request, skip });
        parts.push(...(reply?.bodies ?? []));
        if (reply?.rest !== "more") break;
      }
      return Buffer.concat(parts);
    };
    return Promise.all(this.peersFor(origin, PEERS_TRIED_MAX).map(fetchDay));
  }

  /** Whether peers may still send the span, or one that it is rolled up from. */
  isAwaited({ origin, tier, startMs }: SpanId): boolean {
    const { spanMs, from } = PLANS[tier];
    const isMissing = (part: Tier) => (closed: ClosedSpan) => {
      const span = { origin, tier: part, startMs: closed.startMs };
      if (span.startMs < startMs || span.startMs >= startMs + spanMs) return false;
      if (this.isComplete(span, toHex(closed.hash))) return false;
      return (this.retries.get(keyOf(span))?.waitMs ?? 0) < GIVEN_UP_MS;
    };
    const parts = from === undefined ? [tier] : [tier, from];
    return parts.some((part) => this.repairable(origin, part).some(isMissing(part)));
  }

  /** The published spans, without those that this node deleted for lack of space. */
  private repairable(origin: NodeId, tier: Tier): readonly ClosedSpan[] {
    const published = this.publisher.publishedBy(origin, tier);
    return published.filter(({ startMs }) => !this.recorder.space.isDeleted({ tier, startMs }));
  }

  /** A chart fetches a deleted span only if this node keeps no coarser tier of it. */
  private isGivenUp(span: SpanId): boolean {
    if (!this.recorder.space.isDeleted(span)) return false;
    // A node keeps its own segments longest.
    if (span.origin === this.context.self) return this.segmentServer.heads(span).length === 0;
    return span.tier === "raw" || this.retention.isHolder(span.origin, []);
  }

  private async fetchClosed(origin: NodeId): Promise<void> {
    let left = 0;
    const rooms = this.recorder.index.ofOrigin(origin).map(({ name }) => name.room);
    for (const tier of TIERS) {
      if (tier !== "raw" && !this.retention.isHolder(origin, rooms)) continue;
      for (const { startMs, hash } of this.repairable(origin, tier)) {
        const span = { origin, tier, startMs, hash: toHex(hash) };
        if (this.complete.get(keyOf(span)) === span.hash) continue;
        await pause(this.context.timers, 0);
        if (this.isStopped) return;
        if (this.isComplete(span, span.hash)) continue;
        if (this.canFetch(span) && (await this.fetchSpan(span))) continue;
        left += 1;
      }
    }
    if (left === 0) this.outdated.delete(origin);
  }

  /** Whether this node has all of a span. If so, also seals its segments. */
  private isComplete(span: SpanId, hash: string): boolean {
    const key = keyOf(span);
    if (this.complete.get(key) === hash) return true;
    const heads = this.segmentServer.heads(span);
    // Its own segments may be newer than the published hash. Only lost ones are fetched.
    const isOwn = span.origin === this.context.self && heads.length > 0;
    if (!isOwn && this.segmentServer.manifestHash(span) !== hash) return false;
    const open = heads.filter(({ seal }) => seal === "open");
    if (open.length > 0 && !this.segmentServer.file.commit({ seal: open }).ok) return false;
    this.complete.set(key, hash);
    return true;
  }

  private canFetch(span: MissingSpan): boolean {
    const series = this.recorder.index.ofOrigin(span.origin);
    // The hour will be closed soon, and may then be complete.
    if (span.tier === "raw" && series.some(({ open }) => open.has(span.startMs))) return false;
    return (this.retries.get(keyOf(span))?.untilMs ?? 0) <= this.context.clock.monotonicMs();
  }

  private async fetchSpan(span: MissingSpan): Promise<boolean> {
    const peers = this.peersFor(span.origin, PEERS_TRIED_MAX);
    for (const peer of peers) {
      if (!(await this.fetchFrom(peer, span))) continue;
      this.complete.set(keyOf(span), span.hash);
      this.retries.delete(keyOf(span));
      this.recorder.checkRollUps(span.origin);
      return true;
    }
    const last = this.retries.get(keyOf(span))?.waitMs ?? RETRY_MS_MIN / 2;
    const waitMs = peers.length === 0 ? SECOND_MS : Math.min(RETRY_MS_MAX, last * 2);
    this.retries.set(keyOf(span), { untilMs: this.context.clock.monotonicMs() + waitMs, waitMs });
    return false;
  }

  private async fetchFrom(peer: Peer, span: MissingSpan): Promise<boolean> {
    const { origin, tier, startMs } = span;
    const request = { origin, tier, startMs, hashes: [], skip: 0 };
    const [body] =
      (await this.requests.send(peer, { ...request, wanted: "manifest" }))?.bodies ?? [];
    if (body === undefined || toHex(this.context.hash(body)) !== span.hash) return false;
    const manifest = decodeManifest(body);
    if (!manifest.ok || keyOf(manifest.value) !== keyOf(span)) return false;
    const known = new Set(this.segmentServer.heads(span).map(({ hash }) => toHex(hash)));
    let missing = manifest.value.parts.filter((part) => !known.has(toHex(part)));
    while (missing.length > 0) {
      const hashes = missing.slice(0, HASHES_MAX);
      const reply = await this.requests.send(peer, { ...request, wanted: "segments", hashes });
      const stored = new Set((reply?.bodies ?? []).map((one) => this.store(one, span, hashes)));
      const left = missing.filter((part) => !stored.has(toHex(part)));
      if (left.length === missing.length) return false;
      missing = left;
    }
    return true;
  }

  /** Stores a requested segment. Returns its hash, or undefined if it is invalid. */
  private store(
    body: Uint8Array,
    span: MissingSpan,
    hashes: readonly Uint8Array[],
  ): string | undefined {
    const hash = this.context.hash(body);
    const decoded = decodeSegment(body);
    if (!hashes.some((one) => toHex(one) === toHex(hash)) || !decoded.ok) return undefined;
    const { series, tier, startMs } = decoded.value;
    // The span may have been deleted while the request was under way.
    if (this.isGivenUp(span)) return undefined;
    if (keyOf({ origin: series.origin, tier, startMs }) !== keyOf(span)) return undefined;
    const state = this.recorder.index.find(series);
    if (state === undefined) return undefined;
    const id = { series: state.number, tier, startMs };
    const put = [{ ...id, seal: "sealed" as const, hash, body }];
    if (!this.segmentServer.file.commit({ series: this.recorder.index.unsaved(), put }).ok)
      return undefined;
    this.recorder.index.saved();
    this.recorder.segmentChanged(id);
    return toHex(hash);
  }

  private async fetchUnsealed(origin: NodeId): Promise<void> {
    const closed = this.publisher.publishedBy(origin, "raw").at(-1);
    const startMs = closed === undefined ? 0 : closed.startMs + PLANS.raw.spanMs;
    const request = { origin, tier: "raw", startMs, wanted: "unsealed", hashes: [] } as const;
    // An hour in the future would stay in memory until then.
    const nowMs = Math.max(this.recorder.latestMs(origin) ?? 0, this.context.clock.wallMs());
    let isAnswered = false;
    for (const peer of this.peersFor(origin, UNSEALED_PEERS)) {
      let skip = 0;
      for (let page = 0; page < PAGES_MAX && !this.isStopped; page++) {
        const reply = await this.requests.send(peer, { ...request, skip });
        if (reply !== undefined) isAnswered = true;
        for (const body of reply?.bodies ?? []) {
          const decoded = decodeSegment(body);
          if (!decoded.ok || decoded.value.startMs > nowMs + PLANS.raw.spanMs) continue;
          if (isPartOf(decoded.value, origin, startMs)) this.recorder.addFromPeer(decoded.value);
        }
        skip += reply?.bodies.length ?? 0;
        if (reply?.rest !== "more" || reply.bodies.length === 0) break;
      }
    }
    if (!isAnswered) this.missed.suspect(origin);
  }

  /**
   * Peers that may have an origin's readings: neighbours, the origin itself, and nodes that store
   * its history.
   */
  private peersFor(origin: NodeId, count: number): readonly Peer[] {
    const { self, replica, clock, random, overlay } = this.context;
    const neighbours = overlay.membership.views.activePeers();
    const offset = Math.floor(random.next() * Math.max(1, neighbours.length));
    const rotated = [...neighbours.slice(offset), ...neighbours.slice(0, offset)];
    const first = rotated.slice(0, NEIGHBOURS_FIRST);
    // After a start this runs for every origin, and listing all nodes each time is slow.
    if (first.length >= count) return first.slice(0, count);
    const nodes = nodeViews(replica, self, clock.monotonicMs());
    const known = new Map<NodeId, Peer>(nodes.map((node) => [node.id, node]));
    const alive = nodes.filter(({ state }) => state === "alive").map(({ id }) => id);
    const holders = this.retention.holdersOf(origin).filter((id) => alive.includes(id));
    const far = [origin, ...holders].map((id) => known.get(id)).filter((one) => one !== undefined);
    const all = [...first, ...far, ...rotated.slice(NEIGHBOURS_FIRST)];
    const byId = new Map(all.map((peer) => [peer.id, { id: peer.id, addresses: peer.addresses }]));
    byId.delete(self);
    return [...byId.values()].slice(0, count);
  }
}

function isPartOf({ series, tier, startMs }: Segment, origin: NodeId, fromMs: Millis): boolean {
  return series.origin === origin && tier === "raw" && startMs >= fromMs;
}

function keyOf({ origin, tier, startMs }: SpanId): string {
  return `${origin} ${tier} ${startMs}`;
}
