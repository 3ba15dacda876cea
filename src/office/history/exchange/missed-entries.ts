import type { NodeId } from "#base/id";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import type { Dot, Entry } from "#mesh/protocol/replica/entry";

/** A missing entry may still arrive within this time. Anti-entropy takes as long. */
const LATE_MS_MAX = 8 * SECOND_MS;

interface Received {
  dot: Dot;
  /** Entries before the newest one that have not arrived. */
  missing: number;
  /** Since when entries are missing. Infinite if none are. */
  sinceMs: Millis;
}

/**
 * Notices when this node missed entries of an origin. The replica only gets the latest value of a
 * key, so readings in between are lost. The first entry of an origin also counts, because this node
 * may have been off before.
 */
export class MissedEntries {
  private readonly received = new Map<NodeId, Received>();

  constructor(private readonly clock: Clock) {}

  noteEntries(entries: readonly Entry[]): void {
    for (const { origin, dot } of entries) {
      const known = this.received.get(origin);
      const nowMs = this.clock.monotonicMs();
      if (known === undefined || dot.incarnation > known.dot.incarnation) {
        this.received.set(origin, { dot, missing: 1, sinceMs: nowMs - LATE_MS_MAX / 2 });
      } else if (dot.incarnation === known.dot.incarnation) this.update(known, dot, nowMs);
    }
  }

  /** Returns each origin with missing entries once. */
  take(): readonly NodeId[] {
    const nowMs = this.clock.monotonicMs();
    const origins: NodeId[] = [];
    for (const [origin, received] of this.received) {
      if (nowMs - received.sinceMs < LATE_MS_MAX) continue;
      origins.push(origin);
      received.missing = 0;
      received.sinceMs = Number.POSITIVE_INFINITY;
    }
    return origins;
  }

  private update(known: Received, dot: Dot, nowMs: Millis): void {
    const ahead = dot.seq - known.dot.seq;
    if (ahead <= 0) known.missing = Math.max(0, known.missing - 1);
    else {
      known.dot = dot;
      if (ahead > 1 && known.missing === 0) known.sinceMs = nowMs;
      known.missing += ahead - 1;
    }
    if (known.missing === 0) known.sinceMs = Number.POSITIVE_INFINITY;
  }
}
