// Decides how much of each series (one kind of reading from one sensor) this node stores.
//
// The history has three "tiers": the raw readings, and "roll-ups" that summarise them by the minute
// and by the hour. Each tier is stored in "segments", which cover a fixed span of time.
//
// Every node stores the recent readings of the whole office. The older roll-ups of a series are
// only kept by its "holders". By default, these are the node that reported the readings (the
// "origin"), the nodes in the same room, and a few others that are chosen by hash.

import type { NodeId } from "#base/id";
import { type Hash, rendezvous } from "#base/rendezvous";
import type { Millis } from "#base/time/time";
import type { NodeNaming } from "../../nodes/naming.ts";
import type { SeriesName } from "./segment.ts";
import { PLANS, type Tier } from "./tiers.ts";

/**
 * Selects the roll-ups that this node keeps in the long term. `own` means its own and those of its
 * room, and `auto` adds its share of the others.
 */
type Keep = "auto" | "own" | "all";

/** How many segments of a series to keep in each tier, and whether this node is a holder. */
export interface RetentionLimits {
  readonly keepMax: Readonly<Record<Tier, number>>;
  readonly role: "holder" | "other";
}

export interface RetentionParts {
  readonly self: NodeId;
  readonly hash: Hash;
  /** This node's room, which can change. */
  readonly naming: NodeNaming;
  readonly settings: {
    readonly keep: Keep;
    readonly rawMs: Millis;
    readonly minutesMs: Millis;
    readonly hoursMs: Millis;
  };
  /** All nodes that store history. */
  readonly nodes: () => readonly NodeId[];
}

export class Retention {
  /** Caches each origin's holders until the nodes change. Finding them hashes every node. */
  private readonly holders = new Map<NodeId, readonly NodeId[]>();
  private nodes: readonly NodeId[] = [];

  constructor(private readonly parts: RetentionParts) {}

  /** Whether this node keeps the roll-ups of an origin that has sensors in these `rooms`. */
  isHolder(origin: NodeId, rooms: readonly string[]): boolean {
    const { self, naming } = this.parts;
    const { keep } = this.parts.settings;
    if (keep === "all" || origin === self || rooms.includes(naming.room)) return true;
    return keep === "auto" && this.holdersOf(origin).includes(self);
  }

  /** Returns the other nodes that are chosen to store an origin's roll-ups. */
  holdersOf(origin: NodeId): readonly NodeId[] {
    const nodes = this.parts.nodes();
    if (
      nodes.length !== this.nodes.length ||
      nodes.some((node, index) => node !== this.nodes[index])
    ) {
      this.nodes = nodes;
      this.holders.clear();
    }

    const holders = this.holders.get(origin) ?? holdersOf(origin, nodes, this.parts.hash);
    this.holders.set(origin, holders);
    return holders;
  }

  limitsOf({ origin, room }: SeriesName): RetentionLimits {
    const { rawMs, minutesMs, hoursMs } = this.parts.settings;
    const raw = countSpans("raw", rawMs);
    if (this.isHolder(origin, [room])) {
      const keepMax = {
        raw,
        minute: countSpans("minute", minutesMs),
        hour: countSpans("hour", hoursMs),
      };
      return { keepMax, role: "holder" };
    }

    // Keep the minute tier for as long as the raw readings, because the chart of a day uses it.
    return { keepMax: { raw, minute: countSpans("minute", rawMs) + 1, hour: 0 }, role: "other" };
  }
}

/**
 * Converts a retention time to a number of segments. Counting stored segments, instead of checking
 * their age, means that a wrong clock can't make readings look too old.
 */
function countSpans(tier: Tier, keepMs: Millis): number {
  return Math.max(1, Math.ceil(keepMs / PLANS[tier].spanMs));
}

/** How many nodes, besides the origin itself, store its roll-ups. */
export const COPIES = 3;

/**
 * Chooses the nodes that store an origin's roll-ups by rendezvous hashing (Thaler and Ravishankar
 * 1998), which picks those with the highest hashes. All nodes with the same list make the same
 * choice, and if a node leaves, only the data that it stored has to move.
 */
export function holdersOf(origin: NodeId, nodes: readonly NodeId[], hash: Hash): readonly NodeId[] {
  const others = nodes.filter((node) => node !== origin);
  return rendezvous(origin, others, hash).slice(0, COPIES);
}
