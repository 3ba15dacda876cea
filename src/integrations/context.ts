import type { Service } from "#base/service";
import type { OfficeSettings } from "#config/office-schema";
import type { FeatureContext } from "#feature/feature";
import type { NodeContext } from "#mesh/node-context";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Alerts } from "#office/alerts/office-alerts";
import type { AskServices } from "#office/ask/view";
import type { Actuators } from "#office/control/actuators";
import type { OfficeNetworks } from "#office/network/office-networks";
import type { MeshStatus } from "#office/nodes/mesh-status";
import type { Nodes } from "#office/nodes/office-nodes";
import type { Targets } from "#office/rooms/targets/targets";
import type { KnownRoom, ReadingView } from "#office/rooms/views";
import type { NodeInfo } from "#office/status/feature";
import type { Thermostats } from "#office/thermostats/thermostats";
import type { Readiness } from "./readiness.ts";
import type { IntegrationRecords } from "./records.ts";
import type { IntegrationDocument } from "./schemas.ts";

/** The parts of the office that integrations read, besides those that questions need. */
interface OfficeSource {
  /** The rooms without their values, which is much cheaper. */
  knownRooms(): readonly KnownRoom[];
  /** The readings of every kind, of all sensors or only of those in these rooms. */
  readings(rooms?: ReadonlySet<string>): readonly ReadingView[];
  /** See `urgentlyChangedRooms`. */
  changedRooms(entries: readonly Entry[]): ReadonlySet<string> | "unknown";
  readonly subscribe: FeatureContext["subscribe"];
}

/** The services of a node that integrations use. */
export interface NodeServices extends AskServices {
  readonly office: AskServices["office"] & OfficeSource;
  readonly targets: Pick<Targets, "get" | "set">;
  readonly thermostats: Pick<Thermostats, "all" | "of" | "set">;
  readonly actuators: Pick<Actuators, "all" | "switch">;
  readonly node: Pick<NodeInfo, "view">;
  readonly nodes: Pick<Nodes, "isInSmallerPart" | "time">;
  readonly networks: Pick<OfficeNetworks, "isAway">;
  readonly alerts: Alerts;
  readonly report: { summary(): Promise<string> };
  readonly status: Pick<MeshStatus, "view">;
}

/** The parts of the node that an integration can use. */
export interface IntegrationContext extends NodeContext {
  readonly config: OfficeSettings;
  readonly records: IntegrationRecords;
  readonly readiness: Readiness;
  readonly services: NodeServices;
}

/** A connection to a system outside the mesh. */
export interface Integration extends Service {
  /** The same on all nodes that have the system configured. Undefined until it is known. */
  id(): string | undefined;
  /** Whether this node can't reach the system now, so that another node should. */
  isFailing(): boolean;
  /** Whether this node is connected to the system, or its last request succeeded. */
  isConnected(): boolean;
  state(): IntegrationDocument;
}
