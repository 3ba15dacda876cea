// Nodes: which Pis are in the office, what they are called, and whether they work.
//
// Each Pi writes about itself: its name and addresses, its links, a hash of its settings, a sign
// of life, and its faults. People can rename a Pi, which that Pi stores.
//
// When a Pi dies, its entries stay. Its neighbours drop their links to it, and two seconds later
// all Pis list it as lost (`contact.ts`).

import type { Feature, FeatureContext } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { settingsHashOf } from "./agreement.ts";
import { arrivalsOf } from "./arrivals.ts";
import { cutOff } from "./contact.ts";
import { FaultPublisher } from "./fault-publisher.ts";
import { MeshStatus } from "./mesh-status.ts";
import { Naming } from "./naming.ts";
import type { Arrivals, NodeView } from "./nodes.ts";
import { nodeViews } from "./nodes.ts";
import { OfficeTime } from "./office-clock.ts";
import { nodeOperations } from "./operations.ts";
import { piProblems } from "./problems.ts";
import { isRestarting, restartTable, updaterTable } from "./restarts.ts";
import * as schemas from "./schemas.ts";
import { SelfPublisher } from "./self-publisher.ts";
import { NODE_TABLES, piTable } from "./tables.ts";

export const nodesFeature: Feature<Nodes> = {
  tag: "Pis",
  tables: [...NODE_TABLES, restartTable, updaterTable],
  schemas,
  operations: nodeOperations,
  live: [
    liveList({
      name: "nodes",
      schema: schemas.nodeSchema,
      read: (nodes: Nodes) => nodes.list().map(schemas.nodeDocument),
      keyOf: ({ id }) => id,
      restless: ["age_s"],
      ageS: ({ state, age_s }) => (state === "alive" ? undefined : age_s),
    }),
    liveList({
      name: "mesh",
      schema: schemas.meshSchema,
      read: (nodes: Nodes) => [nodes.status.view()],
      restless: ["rtt_ms", "bytes_in", "bytes_out"],
      isCostly: true,
    }),
  ],
  checkChanges: (changes, { naming }) => naming.checkChanges(changes),
  problems: (nodes, context) => piProblems(context, nodes.list(), nodes.publisher.faultsFound),
  create: (context) => new Nodes(context),
};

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
    this.status = run(new MeshStatus(context, () => this.arrivals(), settings));
    const { node: configured, roomSource } = context.config;
    this.naming = run(
      new Naming(context, { configured, roomSource, arrivals: () => this.arrivals() }),
    );
    run(new SelfPublisher(context, this.naming, settings));
    this.publisher = run(new FaultPublisher(context));
  }

  list(): readonly NodeView[] {
    const { replica, self, clock } = this.context;
    return nodeViews(replica, self, clock.monotonicMs(), this.arrivals()).map((pi) =>
      pi.state === "stopped" && isRestarting(replica, pi.id, pi.ageMs)
        ? { ...pi, isRestarting: true }
        : pi,
    );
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
