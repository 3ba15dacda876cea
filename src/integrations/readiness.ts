// Decides whether this node knows enough about the mesh to act on behalf of the office. A node that
// has just started would otherwise repeat work that other nodes have already done.

import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import type { OfficeNetworks } from "#office/network/office-networks";
import type { MeshStatus } from "#office/nodes/mesh-status";

/**
 * The time that a new process gets to receive the other nodes' records. In a measurement, 8 nodes
 * connected within 3.5 s.
 */
const START_MS = 5 * SECOND_MS;
const CONNECTED_MS = 3 * SECOND_MS;
/** After this time, a node acts even without a neighbour. The others count as offline by then. */
const ALONE_MS = 30 * SECOND_MS;

export interface ReadinessContext {
  readonly clock: Clock;
  readonly records: { readonly isClone: boolean; readonly known: number };
  readonly services: {
    readonly status: Pick<MeshStatus, "view">;
    readonly networks: Pick<OfficeNetworks, "isAway">;
  };
}

/** One instance lasts for the whole process, so restarting the integrations causes no new wait. */
export class Readiness {
  private readonly startedMs: Millis;
  private connectedMs: Millis | undefined;

  constructor(private readonly context: ReadinessContext) {
    this.startedMs = context.clock.monotonicMs();
  }

  /** Whether the node may act. Call this often, because it also detects the first connection. */
  isReady(): boolean {
    const { records, services, clock } = this.context;
    const nowMs = clock.monotonicMs();
    // Skip the view once a neighbour has connected, because its digest of all entries is expensive.
    if (this.connectedMs === undefined && services.status.view().active.length > 0) {
      this.connectedMs = nowMs;
    }

    if (records.isClone || nowMs - this.startedMs < START_MS) return false;

    // A node that is away from the office, such as a laptop in a café, can still reach Slack. It
    // must not report that all Pis are offline.
    if (records.known > 1 && services.networks.isAway()) {
      return services.status.view().active.length > 0;
    }

    if (records.known < 2 || nowMs - this.startedMs >= ALONE_MS) return true;
    return this.connectedMs !== undefined && nowMs - this.connectedMs >= CONNECTED_MS;
  }
}
