import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import type { OverlayEvent } from "#mesh/protocol/overlay/overlay";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";

/** The neighbours and the reserve of a node at one moment. */
export interface ViewsNow {
  readonly active: ReadonlySet<NodeId>;
  readonly passive: ReadonlySet<NodeId>;
  readonly eager: ReadonlySet<NodeId>;
  readonly lazy: ReadonlySet<NodeId>;
}

/** One event that a node received, and all that the node did about it. */
export interface NodeStep {
  readonly self: NodeId;
  /** "flush" is the end of a turn, "stop" a clean stop. */
  readonly event: OverlayEvent | { readonly type: "flush" | "stop" };
  readonly effects: readonly OverlayEffect[];
  readonly nowMs: Millis;
  readonly before: ViewsNow;
  readonly after: ViewsNow;
  readonly parameters: OverlayParameters;
}
