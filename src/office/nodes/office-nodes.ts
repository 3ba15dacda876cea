import type { FeatureContext } from "#feature/feature";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { Agreement, settingsHashOf } from "./agreement.ts";
import { arrivalsOf } from "./arrivals.ts";
import { cutOff } from "./contact.ts";
import { FaultPublisher } from "./fault-publisher.ts";
import { MeshStatus } from "./mesh-status.ts";
import { Naming } from "./naming.ts";
import type { Arrivals, NodeView } from "./nodes.ts";
import { nodeViews } from "./nodes.ts";
import { OfficeTime } from "./office-clock.ts";
import { isRestarting } from "./restarts.ts";
import { SelfPublisher } from "./self-publisher.ts";
import { piTable } from "./tables.ts";

/** The running feature `nodes`: the Pis of the office, as this Pi knows them. */
export class Nodes {
  readonly time: OfficeTime;
  readonly status: MeshStatus;
  readonly naming: Naming;
  readonly publisher: FaultPublisher;
  /** Cached until an entry changes it. */
  private order: Arrivals | undefined;

  constructor(private readonly context: FeatureContext) {
    const { replica, run } = context;
    const starts = { isChangedBy: (key: string) => key === INCARNATION_KEY };
    replica.onKeyChange([starts, piTable], () => {
      this.order = undefined;
    });
    this.time = new OfficeTime(context);
    const settings = settingsHashOf(context);
    const agreement = run(new Agreement(context, settings));
    this.status = run(new MeshStatus(context, () => this.arrivals(), agreement));
    const { node: configured, roomSource, isAdHoc } = context.config;
    this.naming = run(
      new Naming(context, { configured, roomSource, isAdHoc, arrivals: () => this.arrivals() }),
    );
    run(new SelfPublisher(context, this.naming, settings));
    this.publisher = run(new FaultPublisher(context));
  }

  list(): readonly NodeView[] {
    const { replica, self, clock } = this.context;
    return nodeViews(replica, self, clock.monotonicMs(), this.arrivals())
      .map((pi) =>
        pi.state === "stopped" && isRestarting(replica, pi.id, pi.ageMs)
          ? { ...pi, isRestarting: true as const }
          : pi,
      )
      .map((pi) => this.withPending(pi));
  }

  private withPending(pi: NodeView): NodeView {
    const { name = pi.name, room = pi.room } = piTable.get(this.context.replica, pi.id) ?? {};
    return name === pi.name && room === pi.room ? pi : { ...pi, pending: { name, room } };
  }

  /** True if this Pi reaches at most half of the office. The rest may be dead, or cut off. */
  isInSmallerPart(): boolean {
    const { replica, self, clock } = this.context;
    return cutOff(replica, self, clock.monotonicMs()) !== undefined;
  }

  /** The order in which Pis came into each room. The same object until it may have changed. */
  arrivals(): Arrivals {
    this.order ??= arrivalsOf(this.context);
    return this.order;
  }
}
