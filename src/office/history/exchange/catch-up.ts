// Fetches the history that this node has missed, for example while it was offline.
// - The node that recorded a reading is its origin.
// - The history has three tiers: "raw", "minute" and "hour". A roll-up summarises a finer tier in a
//   coarser one, and a holder is a node that keeps an origin's roll-ups for a long time.
// - Each tier is divided into spans, of an hour, a day and ten days respectively (`PLANS`).
// - A segment holds the data of one series in one span. Its head is its metadata.
// - A manifest lists the hashes of an origin's segments in a span.
//
// When a span is over, the origin closes it, and publishes the signed hash of its manifest. If our
// own segments produce a different hash, we fetch the manifest, and then the segments that we lack.
// Any peer can send them, because the hashes prove that they are genuine.
//
// `run` does this in the background, and `fetchRange` on demand, for example for a chart.
// `open-hours.ts` handles the spans that aren't closed yet.

import { equalBytes, toHex } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { atMost, pause } from "#base/time/deadline";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Peer } from "#mesh/protocol/overlay/messages";
import type { Entry } from "#mesh/protocol/replica/entry";
import { nodeViews } from "../../nodes/node-views.ts";
import type { Recorder } from "../recorder.ts";
import type { SegmentRow } from "../storage/file-port.ts";
import type { Retention } from "../storage/retention.ts";
import { decodeSegment } from "../storage/segment.ts";
import { PLANS, TIERS, type Tier } from "../storage/tiers.ts";
import { decodeManifest, type SpanId } from "./manifest.ts";
import { HASHES_MAX } from "./messages.ts";
import { OpenHours } from "./open-hours.ts";
import { type ClosedSpan, type Publisher, publishedAbout } from "./publisher.ts";
import { HistoryRequests, PAGES_MAX } from "./requests.ts";
import type { SegmentServer } from "./segment-server.ts";

/** How many peers to ask for a span before waiting. */
const PEERS_TRIED_MAX = 4;
/** A span that no peer has is requested again after 4 s, then 8 s, up to an hour. */
const RETRY_MS_MIN = 4 * SECOND_MS;
const RETRY_MS_MAX = 60 * MINUTE_MS;
/** Once the retry delay is this long, roll-ups stop waiting for the span, as it may be lost. */
const PRESUMED_LOST_MS = 8 * MINUTE_MS;
/** How long one origin's repair, which may never finish, can delay the repairs of the others. */
const TURN_MS_MAX = MINUTE_MS;
/** How many neighbours to ask before peers that need a new connection. */
const NEIGHBOURS_FIRST = 2;

interface PublishedSpan extends SpanId {
  /** SHA-256 of the manifest that the origin published, in hexadecimal. */
  readonly hash: string;
}

/** A span that was examined and is not complete. */
interface Retry {
  readonly hash: string;
  /** The monotonic time before which the span isn't requested again. */
  readonly untilMs: Millis;
  /** Doubles with each failure. */
  readonly waitMs: Millis;
}

export class CatchUp {
  /** Complete spans, with the hash of their manifest. */
  private readonly complete = new Map<string, string>();
  private readonly retries = new Map<string, Retry>();
  /** The origins whose published spans have to be compared with ours. */
  private readonly outdated = new Set<NodeId>();
  private readonly repairing = new Set<NodeId>();
  private isWorking = false;
  private isStopped = false;
  readonly openHours: OpenHours;
  readonly requests: HistoryRequests;

  constructor(
    private readonly context: FeatureContext,
    private readonly recorder: Recorder,
    private readonly retention: Retention,
    private readonly segmentServer: SegmentServer,
    private readonly publisher: Publisher,
  ) {
    this.requests = new HistoryRequests(context, segmentServer);
    const firstGapMs = (origin: NodeId) => this.firstGapMs(origin);
    this.openHours = new OpenHours(context, recorder, this.requests, firstGapMs);
  }

  /** Checks all origins again in the next run. */
  start(): void {
    const { replica } = this.context;
    for (const { origin } of replica.origins()) this.notePublished(origin);
    for (const origin of replica.retiredNodes()) this.notePublished(origin);
  }

  stop(): void {
    this.isStopped = true;
    this.requests.stop();
  }

  /** Looks at newly received entries, to notice missed readings and newly published spans. */
  noteEntries(entries: readonly Entry[]): void {
    this.openHours.noteEntries(entries);
    for (const entry of entries) {
      const origin = publishedAbout(entry);
      if (origin !== undefined) this.notePublished(origin);
    }
  }

  /**
   * Stops looking for the published version of a roll-up that this node is about to replace.
   * Otherwise it would count as lost, and the new roll-up would wait for a copy from a peer.
   */
  noteReopened(tier: Tier, startMs: Millis): void {
    const origin = this.context.self;
    for (const { hash } of this.publisher.publishedIn(origin, tier, startMs, startMs + 1)) {
      this.noteComplete({ origin, tier, startMs, hash: toHex(hash) });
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
      await this.openHours.fillUrgent();
      const waiting = [...this.outdated].filter((origin) => !this.repairing.has(origin));
      for (const origin of waiting) {
        await atMost(this.context.timers, TURN_MS_MAX, this.repair(origin));
      }
    } finally {
      this.isWorking = false;
    }
  }

  /**
   * Fetches the closed spans in a range immediately, even those that this node doesn't normally
   * keep. Returns whether it now has everything that the origin has published for the range.
   */
  async fetchRange(origin: NodeId, tier: Tier, fromMs: Millis, toMs: Millis): Promise<boolean> {
    let hasAll = true;
    for (const { startMs, hash } of this.publisher.publishedIn(origin, tier, fromMs, toMs)) {
      const span = { origin, tier, startMs, hash: toHex(hash) };
      if (this.isDeletedForSpace(span)) {
        hasAll = false;
        continue;
      }
      if (this.isStopped) return false;

      // Unless this node is a holder, it may have deleted the roll-ups that it fetched for an
      // earlier chart. So forget that the span was complete, and check it again.
      if (tier !== "raw" && !this.retention.isHolder(origin, [])) this.complete.delete(keyOf(span));
      if (this.isKnownComplete(span)) continue;
      if (!this.isDue(span) || !(await this.completeSpan(span))) hasAll = false;
    }
    return hasAll;
  }

  /** Fills the gaps in an origin's open hours, if those begin before this time on its clock. */
  async fetchOpen(origin: NodeId, toMs: Millis): Promise<void> {
    if (toMs > this.closedUntilMs(origin)) await this.openHours.fill(origin);
  }

  /** Fetches a day's report summary from a few peers. A peer without one yields no bytes. */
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

    return Promise.all(this.peersFor(origin).map(fetchDay));
  }

  /** Whether peers may still send the span, or one that it is rolled up from. */
  isAwaited({ origin, tier, startMs }: SpanId): boolean {
    const { spanMs, from } = PLANS[tier];
    const isMissing = (spanTier: Tier, closed: ClosedSpan) => {
      if (closed.startMs < startMs || closed.startMs >= startMs + spanMs) return false;
      const span = { origin, tier: spanTier, startMs: closed.startMs, hash: toHex(closed.hash) };
      if (this.isKnownComplete(span)) return false;

      // Reuse the last result, because this is called for each series and `examine` reads them all.
      const retry = this.retryOf(span);
      if (retry !== undefined) return retry.waitMs < PRESUMED_LOST_MS;
      return this.isOpen(span) || !this.examine(span);
    };

    const tiers = from === undefined ? [tier] : [tier, from];
    return tiers.some((spanTier) =>
      this.listRepairable(origin, spanTier).some((closed) => isMissing(spanTier, closed)),
    );
  }

  /** Returns the published spans, except those that this node deleted for lack of space. */
  private listRepairable(origin: NodeId, tier: Tier): readonly ClosedSpan[] {
    const published = this.publisher.publishedBy(origin, tier);
    return published.filter(({ startMs }) => !this.recorder.space.isDeleted({ tier, startMs }));
  }

  /**
   * Whether a span was deleted for lack of space, and shouldn't be fetched again. The exception is
   * a roll-up of an origin for which this node isn't a holder. We keep no coarser tier of it that a
   * chart could use instead.
   */
  private isDeletedForSpace(span: SpanId): boolean {
    if (!this.recorder.space.isDeleted(span)) return false;
    // A node deletes its own segments last, so they may still exist.
    if (span.origin === this.context.self) return this.segmentServer.heads(span).length === 0;
    return span.tier === "raw" || this.retention.isHolder(span.origin, []);
  }

  private async repair(origin: NodeId): Promise<void> {
    // Clear the mark first, so that it is set again if the origin publishes more during the repair.
    this.outdated.delete(origin);
    this.repairing.add(origin);
    let hasAll = false;
    try {
      hasAll = await this.fetchClosed(origin);
    } finally {
      this.repairing.delete(origin);
      if (!hasAll) this.outdated.add(origin);
    }
  }

  /**
   * Fetches an origin's closed spans. Returns whether this node now has all that it should keep.
   */
  private async fetchClosed(origin: NodeId): Promise<boolean> {
    let incomplete = 0;
    const rooms = this.recorder.index.ofOrigin(origin).map(({ name }) => name.room);
    for (const tier of TIERS) {
      if (tier !== "raw" && !this.retention.isHolder(origin, rooms)) continue;
      for (const { startMs, hash } of this.listRepairable(origin, tier)) {
        const span = { origin, tier, startMs, hash: toHex(hash) };
        if (this.isKnownComplete(span)) continue;
        if (!this.isDue(span) || !(await this.completeSpan(span))) incomplete += 1;
      }
    }
    return incomplete === 0;
  }

  private isKnownComplete(span: PublishedSpan): boolean {
    return this.complete.get(keyOf(span)) === span.hash;
  }

  /**
   * Whether this node is still collecting an hour that its origin has already closed. There is no
   * need to fetch it yet, because it may turn out to be complete once we close it too.
   */
  private isOpen({ origin, tier, startMs }: SpanId): boolean {
    const series = this.recorder.index.ofOrigin(origin);
    return tier === "raw" && series.some(({ open }) => open.has(startMs));
  }

  private retryOf(span: PublishedSpan): Retry | undefined {
    const retry = this.retries.get(keyOf(span));
    return retry?.hash === span.hash ? retry : undefined;
  }

  /** Whether it is time to examine and fetch a span. This reads nothing from the file. */
  private isDue(span: PublishedSpan): boolean {
    const untilMs = this.retryOf(span)?.untilMs ?? 0;
    return untilMs <= this.context.clock.monotonicMs() && !this.isOpen(span);
  }

  /**
   * Checks whether the file contains the whole span. If so, it marks the segments as complete
   * ("sealed"), and otherwise it registers a retry. This costs one query for each series.
   */
  private examine(span: PublishedSpan): boolean {
    const heads = this.segmentServer.heads(span);
    // Our own segments may be newer than the published hash, so we only fetch them if all are lost.
    const isOwn = span.origin === this.context.self && heads.length > 0;
    if (!isOwn && this.segmentServer.manifestHash(span, heads) !== span.hash) {
      // The delay is doubled before it is first used, so it starts at half of the minimum.
      const first = { hash: span.hash, untilMs: 0, waitMs: RETRY_MS_MIN / 2 };
      this.retries.set(keyOf(span), this.retryOf(span) ?? first);
      return false;
    }

    // A stored segment is "open" until it has been verified against the published hash.
    const open = heads.filter(({ seal }) => seal === "open");
    if (open.length > 0 && !this.segmentServer.file.commit({ seal: open }).ok) return false;
    this.noteComplete(span);
    return true;
  }

  private noteComplete(span: PublishedSpan): void {
    this.complete.set(keyOf(span), span.hash);
    // Roll-ups may have been waiting for this span.
    if (this.retries.delete(keyOf(span))) this.recorder.checkRollUps(span.origin);
  }

  /** Examines a span, and fetches what is missing. Returns whether it is complete now. */
  private async completeSpan(span: PublishedSpan): Promise<boolean> {
    // Let other work run between two spans.
    await pause(this.context.timers, 0);
    if (this.isStopped || !this.recorder.isReady()) return false;
    if (this.examine(span)) return true;

    const peers = this.peersFor(span.origin);
    for (const peer of peers) {
      if (!(await this.fetchFrom(peer, span))) continue;
      // Examine the span again, to also seal the segments that we already had. Even if that fails,
      // we now have everything in the manifest, so there is nothing more to fetch.
      if (!this.examine(span)) this.noteComplete(span);
      return true;
    }

    const last = this.retryOf(span)?.waitMs ?? RETRY_MS_MIN / 2;
    const waitMs = peers.length === 0 ? SECOND_MS : Math.min(RETRY_MS_MAX, last * 2);
    const untilMs = this.context.clock.monotonicMs() + waitMs;
    this.retries.set(keyOf(span), { hash: span.hash, untilMs, waitMs });
    return false;
  }

  /** Fetches a span's manifest and missing segments from one peer. Returns whether that worked. */
  private async fetchFrom(peer: Peer, span: PublishedSpan): Promise<boolean> {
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
      const rows = (reply?.bodies ?? []).flatMap(
        (segment) => this.verifySegment(segment, span, hashes) ?? [],
      );
      if (!this.store(rows)) return false;

      const stored = new Set(rows.map(({ hash }) => toHex(hash)));
      missing = missing.filter((part) => !stored.has(toHex(part)));
    }
    return true;
  }

  /** Converts a received segment into a row. Returns undefined if it is invalid or not wanted. */
  private verifySegment(
    body: Uint8Array,
    span: PublishedSpan,
    hashes: readonly Uint8Array[],
  ): SegmentRow | undefined {
    const hash = this.context.hash(body);
    const decoded = decodeSegment(body);
    if (!hashes.some((requested) => equalBytes(requested, hash)) || !decoded.ok) return undefined;

    const { series, tier, startMs } = decoded.value;
    // The span may have been deleted while the request was under way.
    if (this.isDeletedForSpace(span)) return undefined;
    if (keyOf({ origin: series.origin, tier, startMs }) !== keyOf(span)) return undefined;

    const storedSeries = this.recorder.index.find(series);
    return (
      storedSeries && { series: storedSeries.number, tier, startMs, seal: "sealed", hash, body }
    );
  }

  /** Stores the segments of one reply together. Returns whether any were stored. */
  private store(put: readonly SegmentRow[]): boolean {
    const { index } = this.recorder;
    if (put.length === 0) return false;
    if (!this.segmentServer.file.commit({ series: index.unsaved(), put }).ok) return false;

    index.markSaved();
    for (const row of put) this.recorder.segmentChanged(row);
    return true;
  }

  private closedUntilMs(origin: NodeId): Millis {
    const newest = this.publisher.publishedBy(origin, "raw").at(-1);
    return newest === undefined ? 0 : newest.startMs + PLANS.raw.spanMs;
  }

  /**
   * Returns the start of an origin's first hour that may have gaps. That is the last closed hour if
   * it is incomplete, because an origin can fail before any peer has all of it. The peers then
   * merge their parts.
   */
  private firstGapMs(origin: NodeId): Millis {
    const newest = this.publisher.publishedBy(origin, "raw").at(-1);
    if (newest === undefined || origin === this.context.self) return this.closedUntilMs(origin);

    const span = {
      origin,
      tier: "raw",
      startMs: newest.startMs,
      hash: toHex(newest.hash),
    } as const;
    return this.isKnownComplete(span) ? this.closedUntilMs(origin) : span.startMs;
  }

  /**
   * Returns the peers to ask for an origin's history, in order: a few random neighbours, the origin
   * itself, its holders, and the remaining neighbours.
   */
  private peersFor(origin: NodeId): readonly Peer[] {
    const { self, replica, clock, random, overlay } = this.context;
    const neighbours = overlay.membership.views.activePeers();
    const offset = Math.floor(random.next() * Math.max(1, neighbours.length));
    const rotated = [...neighbours.slice(offset), ...neighbours.slice(0, offset)];
    const first = rotated.slice(0, NEIGHBOURS_FIRST);

    const nodes = nodeViews(replica, self, clock.monotonicMs());
    const known = new Map<NodeId, Peer>(nodes.map((node) => [node.id, node]));
    const alive = nodes.filter(({ state }) => state === "online").map(({ id }) => id);
    const holders = this.retention.holdersOf(origin).filter((id) => alive.includes(id));
    const originAndHolders = [origin, ...holders]
      .map((id) => known.get(id))
      .filter((peer) => peer !== undefined);

    const candidates = [...first, ...originAndHolders, ...rotated.slice(NEIGHBOURS_FIRST)];
    const byId = new Map(
      candidates.map((peer) => [peer.id, { id: peer.id, addresses: peer.addresses }]),
    );
    byId.delete(self);
    return [...byId.values()].slice(0, PEERS_TRIED_MAX);
  }
}

function keyOf({ origin, tier, startMs }: SpanId): string {
  return `${origin} ${tier} ${startMs}`;
}
