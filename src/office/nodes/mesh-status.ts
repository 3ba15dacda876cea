// Reports the health of the mesh as this node sees it, as an API document, as faults and as
// Prometheus metrics.

import { type NodeId, shortId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import type { Metric, Service } from "#base/service";
import { counter, gauge, samplesBy } from "#base/service";
import type { FeatureContext } from "#feature/feature";
import type { Agreement } from "./agreement.ts";
import type { NodeView } from "./node-views.ts";
import { nodeName } from "./node-views.ts";
import { clockFaults } from "./office-clock.ts";
import type { MeshDocument } from "./schemas.ts";

const COUNTERS: readonly (readonly [name: string, label: string, help: string])[] = [
  ["watercooler_frames_received_total", "type", "Number of frames received, by message type."],
  ["watercooler_frames_sent_total", "type", "Number of frames sent, by message type."],
  ["watercooler_frames_rejected_total", "reason", "Number of frames that could not be decoded."],
  [
    "watercooler_entries_rejected_total",
    "reason",
    "Number of replicated entries that were rejected.",
  ],
  [
    "watercooler_connections_refused_total",
    "reason",
    "Number of connections that failed before they were established.",
  ],
  ["watercooler_connections_lost_total", "reason", "Number of connections that have closed."],
  ["watercooler_dials_failed_total", "reason", "Number of failed attempts to open a connection."],
];

export class MeshStatus implements Service {
  private readonly context: FeatureContext;
  private readonly nodes: () => readonly NodeView[];
  private readonly agreement: Agreement;

  constructor(context: FeatureContext, nodes: () => readonly NodeView[], agreement: Agreement) {
    this.context = context;
    this.nodes = nodes;
    this.agreement = agreement;
  }

  /** Describes this node's peers and connections, and whether it is in sync with the others. */
  view(): MeshDocument {
    const { self, mesh, replica, meshId, overlay, transport } = this.context;
    const { views, keepAlives } = overlay.membership;
    const nodes = this.nodes();
    const names = new Map(nodes.map(({ id, name }) => [id, name]));

    return {
      mesh: meshId,
      self,
      // Active peers are connected, and passive peers are known replacements for them.
      active: [...views.active.keys()],
      passive: [...views.passive.keys()],
      nodes: names.size,
      digest: replica.digest().toHex(),
      agreement: this.agreement.summarise(nodes),
      entries: replica.size(),
      // Eager peers are sent each new entry, and lazy peers only an announcement of it.
      broadcast: { eager: [...overlay.tree.eager], lazy: [...overlay.tree.lazy] },
      connections: transport.stats().map(({ peer, remote, bytesIn, bytesOut }) => {
        const rttMs = keepAlives.rttMs(peer);
        return {
          id: peer,
          name: names.get(peer) ?? peer.slice(-8),
          address: remote,
          wire: mesh.wireVersionOf(peer) ?? null,
          rtt_ms: rttMs === undefined ? null : Math.round(rttMs * 10) / 10,
          bytes_in: bytesIn,
          bytes_out: bytesOut,
        };
      }),
    };
  }

  faults(): readonly Fault[] {
    return [
      ...this.storeFaults(),
      ...this.discoveryFaults(),
      ...this.identityFaults(),
      ...this.misbehaviourFaults(),
      ...clockFaults(this.context),
    ];
  }

  metrics(): readonly Metric[] {
    const { counters, replica, overlay, store, transport } = this.context;
    const { active, passive } = overlay.membership.views;
    const { bytes, commits, syncs } = store.state();
    const peers = Object.entries({ active: active.size, passive: passive.size });
    const nodes = { online: 0, offline: 0, stopped: 0 };
    for (const { state } of this.nodes()) nodes[state] += 1;

    const connections = transport.stats();
    const sum = (direction: "bytesIn" | "bytesOut") =>
      connections.reduce((total, connection) => total + connection[direction], 0);
    const traffic = Object.entries({ in: sum("bytesIn"), out: sum("bytesOut") });

    return [
      ...COUNTERS.map(([name, label, help]) => counters.metric(name, label, help)),
      gauge(
        "watercooler_peers",
        "Number of peers in each view of the overlay.",
        samplesBy("view", peers),
      ),
      gauge(
        "watercooler_nodes",
        "Number of known Pis, by state.",
        samplesBy("state", Object.entries(nodes)),
      ),
      gauge("watercooler_entries", "Number of entries in the replicated state.", replica.size()),
      gauge("watercooler_store_bytes", "Size of the store's files, in bytes.", bytes),
      counter("watercooler_store_commits_total", "Number of commits to the store.", commits),
      counter(
        "watercooler_store_syncs_total",
        "Number of commits that were synced to disk.",
        syncs,
      ),
      gauge(
        "watercooler_connection_bytes",
        "Number of bytes transferred over the connections that are currently open.",
        samplesBy("direction", traffic),
      ),
    ];
  }

  private storeFaults(): readonly Fault[] {
    const { mesh, store, replica, self } = this.context;
    const faults: Fault[] = [];
    if (mesh.storeFailure) faults.push(fault("store-failing", { reason: mesh.storeFailure }));

    const entries = replica.state(self)?.held.size ?? 0;
    if (mesh.quota.isFull) faults.push(fault("store-full", { entries }));

    const { movedAside } = store.state();
    if (movedAside) faults.push(fault("file-damaged", { file: movedAside }));
    return faults;
  }

  private discoveryFaults(): readonly Fault[] {
    const detail = this.context.discovery.state()?.problem;
    return detail === undefined ? [] : [fault("discovery-failing", { detail })];
  }

  /**
   * Reports Pis that run from copies of one SD card. The copy that has stopped writing (`isClone`)
   * reports itself, and all other Pis report the shared identity.
   */
  private identityFaults(): readonly Fault[] {
    const { mesh } = this.context;
    if (mesh.isClone) return [fault("sd-card-cloned")];
    return mesh.clones
      .found()
      .map((id) => fault("identity-shared", { node_name: this.describeNode(id) }));
  }

  /** Reports nodes that flood or send invalid messages, which suggests a bug or bad hardware. */
  private misbehaviourFaults(): readonly Fault[] {
    const { intake, scores } = this.context.overlay;
    const nowMs = this.context.clock.monotonicMs();
    const flooding = intake.budgets.flooding(nowMs);
    const blocked = scores.banned(nowMs);
    return [...new Set([...flooding, ...blocked])].map((id) =>
      fault("pi-blocked", { node_name: this.describeNode(id) }),
    );
  }

  /** Returns a Pi's name, followed by its short ID if another Pi has the same name. */
  private describeNode(id: NodeId): string {
    const { replica } = this.context;
    const name = nodeName(replica, id);
    const isShared = [...replica.origins()].some(
      ({ origin }) => origin !== id && nodeName(replica, origin) === name,
    );
    return isShared ? `${name} (${shortId(id)})` : name;
  }
}
