import type { NodeId } from "#base/id";
import { type Hash, rendezvous } from "#base/rendezvous";
import type { Millis } from "#base/time/time";
import type { NodeNaming } from "../../nodes/naming.ts";
import type { SeriesName } from "./segment.ts";
import { PLANS, type Tier } from "./tiers.ts";

/**
 * Which roll-ups this node keeps for a long time. `own`: those of its room. `auto`: also its share
 * of the others.
 */
type Keep = "auto" | "own" | "all";

/**
 * How many segments of a series to keep in each tier. A `holder` keeps its roll-ups for a long
 * time.
 */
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

/** Decides what this node stores, and for how long. */
export class Retention {
  /** Caches each origin's holders until the nodes change. Finding them hashes every node. */
  private readonly holders = new Map<NodeId, readonly NodeId[]>();
  private nodes: readonly NodeId[] = [];

  constructor(private readonly parts: RetentionParts) {}

  /** Whether this node keeps the roll-ups of an origin for long. `rooms`: where that measures. */
  isHolder(origin: NodeId, rooms: readonly string[]): boolean {
    const { self, naming } = this.parts;
    const { keep } = this.parts.settings;
    if (keep === "all" || origin === self || rooms.includes(naming.room)) return true;
    return keep === "auto" && this.holdersOf(origin).includes(self);
  }

  /** The other nodes that store an origin's roll-ups. */
  holdersOf(origin: NodeId): readonly NodeId[] {
    const nodes = this.parts.nodes();
    if (nodes.length !== this.nodes.length || nodes.some((node, at) => node !== this.nodes[at])) {
      this.nodes = nodes;
      this.holders.clear();
    }
    const holders = this.holders.get(origin) ?? holdersOf(origin, nodes, this.parts.hash);
    this.holders.set(origin, holders);
    return holders;
  }

  limitsOf({ origin, room }: SeriesName): RetentionLimits {
    const { rawMs, minutesMs, hoursMs } = this.parts.settings;
    const raw = spans("raw", rawMs);
    if (this.isHolder(origin, [room])) {
      const keepMax = { raw, minute: spans("minute", minutesMs), hour: spans("hour", hoursMs) };
      return { keepMax, role: "holder" };
    }
    // Keep minutes as long as readings, because charts of a day use them.
    return { keepMax: { raw, minute: spans("minute", rawMs) + 1, hour: 0 }, role: "other" };
  }
}

/** Only spans with readings count, so a wrong clock never makes readings too old. */
function spans(tier: Tier, keepMs: Millis): number {
  return Math.max(1, Math.ceil(keepMs / PLANS[tier].spanMs));
}

/** How many nodes, besides the origin itself, store its roll-ups. */
export const COPIES = 3;

/**
 * The nodes that store an origin's roll-ups: those with the highest hashes (rendezvous hashing,
 * Thaler and Ravishankar 1998). Nodes that know the same nodes choose the same ones. If one leaves,
 * only the data that it stored moves.
 */
export function holdersOf(origin: NodeId, nodes: readonly NodeId[], hash: Hash): readonly NodeId[] {
  const others = nodes.filter((node) => node !== origin);
  return rendezvous(origin, others, hash).slice(0, COPIES);
}
