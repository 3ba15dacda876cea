import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { Replica, ReplicaPorts } from "./protocol/replica/replica.ts";
import type { TableSet } from "./tables/table-set.ts";

/**
 * The mesh stores and forwards keys and values without knowing their meaning. These rules are the
 * exception. `src/daemon/features.ts` implements them.
 */
export interface KeyRules {
  readonly tables: TableSet;
  /** Nodes other than `self` that have been silent for too long. The overlay dials them. */
  silentNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[];
}

export function portsWith(trust: ReplicaPorts, tables: TableSet): ReplicaPorts {
  return {
    ...trust,
    redaction: tables.redaction,
    survives: (key) => tables.survives(key),
  };
}
