// The handle through which services use the node that they run on.

import type { Counters } from "#base/counters";
import type { NodeId } from "#base/id";
import type { Runtime } from "#base/runtime";
import type { MeshDriver } from "./driver.ts";
import type { Replica } from "./protocol/replica/replica.ts";

/**
 * The parts of a node that every service can use. A service that depends on other services receives
 * those separately.
 */
export interface NodeContext extends Runtime {
  readonly self: NodeId;
  readonly mesh: MeshDriver;
  /** This node's copy of the office's replicated data. */
  readonly replica: Replica;
  readonly counters: Counters;
}
