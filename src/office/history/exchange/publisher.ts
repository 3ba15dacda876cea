// Publishes which parts of its history this node has completed, and reads what other nodes have
// published. `catch-up.ts` uses these signed hashes to find missing history, and to verify what
// peers send.
//
// The history has three resolutions ("tiers"), each divided into fixed periods ("spans"). A span is
// "closed" once the node that recorded it (its "origin") has completed it. Its "manifest" lists the
// hashes of all its data, so the manifest's own hash identifies the whole span.

import { fromHex, toHex } from "#base/bytes/bytes";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { WriteContext } from "#mesh/tables/table";
import { PLANS, TIERS, type Tier } from "../storage/tiers.ts";
import { historyTable, lastHistoryTable, removedHistoryTable } from "../tables.ts";
import type { SegmentServer } from "./segment-server.ts";

/**
 * How many spans an origin publishes in each tier: as many as the default retention keeps. Each
 * tier has its own entry, so only 2 kB of the 4 kB are sent every hour.
 */
export const PUBLISHED_MAX: Readonly<Record<Tier, number>> = { raw: 48, minute: 32, hour: 75 };

/** The most spans per tier in one call of `publish`, because hashing a span reads all series. */
const SPANS_AT_ONCE = 8;

/** A span that its origin has closed, with the hash of its manifest. */
export interface ClosedSpan {
  readonly startMs: Millis;
  readonly hash: Uint8Array;
}

type Published = Parameters<typeof historyTable.encode>[0];

/** Returns the node whose history hashes an entry contains, or undefined for other entries. */
export function publishedAbout({ key, origin }: Entry): NodeId | undefined {
  if (historyTable.has(key)) return origin;
  return removedHistoryTable.keyOf(key)?.node ?? lastHistoryTable.keyOf(key);
}

/**
 * Returns the change that freezes a Pi's history as it is published now, when the Pi is removed.
 */
export function lastHistoryChange(replica: Replica, node: NodeId): Change {
  const hashes = TIERS.flatMap((tier) => {
    const published = historyTable.get(replica, node, tier);
    return published === undefined ? [] : hashOf(replica, tier, published);
  });
  return lastHistoryTable.change(node, hashes);
}

function hashOf({ ports }: Replica, tier: Tier, value: Published): string {
  return `${tier} ${toHex(ports.hash(historyTable.encode(value)))}`;
}

/**
 * Returns the hashes of a node's closed spans.
 *
 * For a removed node, other Pis hold copies of that list in `removedHistoryTable`. We only accept a
 * copy whose hash the removing Pi has recorded in `lastHistoryTable`, so that the node can't change
 * its history after its removal.
 */
function publishedValue(replica: Replica, node: NodeId, tier: Tier) {
  if (!replica.isRetired(node)) return historyTable.get(replica, node, tier);

  const last = lastHistoryTable.get(replica, node) ?? [];
  return [...replica.origins()]
    .flatMap((state) => removedHistoryTable.valueIn(state, { tier, node }) ?? [])
    .find((copy) => last.includes(hashOf(replica, tier, copy)));
}

/** Converts spans into the value to publish. It keeps the newest spans, sorted by time. */
export function toPublished(tier: Tier, closed: Iterable<ClosedSpan>): Published {
  const { spanMs } = PLANS[tier];
  const sorted = [...closed].sort((left, right) => left.startMs - right.startMs);
  const newest = sorted.slice(-PUBLISHED_MAX[tier]);
  const listed = newest.map(({ startMs, hash }) => ({ index: startMs / spanMs, hash }));
  return { closed: listed };
}

export function fromPublished(
  tier: Tier,
  { closed }: Published = { closed: [] },
): readonly ClosedSpan[] {
  return closed.map(({ index, hash }) => ({ startMs: index * PLANS[tier].spanMs, hash }));
}

/** Publishes the hashes of this node's own closed spans, in one entry for each tier. */
export class Publisher {
  private readonly unpublished = new Map<Tier, Set<Millis>>();

  constructor(
    private readonly context: WriteContext,
    private readonly segmentServer: SegmentServer,
  ) {}

  /** Adds a span to the next `publish`. */
  add(tier: Tier, startMs: Millis): void {
    const starts = this.unpublished.get(tier) ?? new Set();
    this.unpublished.set(tier, starts.add(startMs));
  }

  /** Returns the closed spans that an origin has published in a tier, oldest first. */
  publishedBy(origin: NodeId, tier: Tier): readonly ClosedSpan[] {
    return fromPublished(tier, publishedValue(this.context.replica, origin, tier));
  }

  /** Returns the published spans that overlap a range of time. */
  publishedIn(origin: NodeId, tier: Tier, fromMs: Millis, toMs: Millis): readonly ClosedSpan[] {
    const overlaps = ({ startMs }: ClosedSpan) =>
      startMs < toMs && startMs + PLANS[tier].spanMs > fromMs;
    return this.publishedBy(origin, tier).filter(overlaps);
  }

  /** Hashes and publishes the added spans. Any beyond `SPANS_AT_ONCE` wait for the next call. */
  publish(): void {
    const { self } = this.context;
    for (const [tier, starts] of this.unpublished) {
      const closed = new Map(this.publishedBy(self, tier).map((span) => [span.startMs, span]));
      for (const startMs of [...starts].slice(0, SPANS_AT_ONCE)) {
        starts.delete(startMs);
        const hash = fromHex(this.segmentServer.manifestHash({ origin: self, tier, startMs }));
        if (hash !== undefined) closed.set(startMs, { startMs, hash });
      }

      historyTable.set(this.context, tier, toPublished(tier, closed.values()));
      if (starts.size === 0) this.unpublished.delete(tier);
    }
  }
}
