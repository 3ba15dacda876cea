import { toHex } from "../../base/bytes/bytes.ts";
import type { NodeId } from "../../base/id.ts";
import type { Check, Metric, Service } from "../../base/service.ts";
import { counter, gauge, healthCheck, samplesBy } from "../../base/service.ts";
import type { Millis } from "../../base/time/time.ts";
import type { FeatureContext } from "../../feature/feature.ts";
import { REMOVED } from "../../mesh/tables/table.ts";
import { contactCheck } from "./contact.ts";
import type { Arrivals } from "./nodes.ts";
import { nodeName, nodeViews } from "./nodes.ts";
import { clockCheck } from "./office-clock.ts";
import type { MeshDocument } from "./schemas.ts";

const COUNTERS: readonly (readonly [name: string, label: string, help: string])[] = [
  ["watercooler_frames_received_total", "type", "Frames received, by message type."],
  ["watercooler_frames_sent_total", "type", "Frames sent, by message type."],
  ["watercooler_frames_rejected_total", "reason", "Frames that could not be decoded."],
  ["watercooler_entries_rejected_total", "reason", "Entries that were refused."],
  ["watercooler_connections_refused_total", "reason", "Connections that never became a link."],
  ["watercooler_links_lost_total", "reason", "Links that ended."],
  ["watercooler_dials_failed_total", "reason", "Failed attempts to open a link."],
];

/** Reports on the mesh as this node sees it: its view, health checks and metrics. */
export class MeshStatus implements Service {
  constructor(
    private readonly context: FeatureContext,
    private readonly arrivals: () => Arrivals,
  ) {}

  /** This node's place in the overlay. */
  view(): MeshDocument {
    const { self, mesh, replica, meshId, overlay, transport } = this.context;
    const { views, keepAlives } = overlay.membership;
    const names = new Map(this.nodes().map(({ id, name }) => [id, name]));
    return {
      mesh: meshId,
      self,
      active: [...views.active.keys()],
      passive: [...views.passive.keys()],
      nodes: names.size,
      digest: toHex(replica.digest()),
      entries: replica.size(),
      broadcast: { eager: [...overlay.tree.eager], lazy: [...overlay.tree.lazy] },
      links: transport.stats().map(({ peer, remote, bytesIn, bytesOut }) => {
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

  checks(): readonly Check[] {
    return [
      contactCheck(this.context.replica, this.context.self, this.nowMs()),
      this.storeCheck(),
      this.entriesCheck(),
      this.discoveryCheck(),
      this.identityCheck(),
      this.conductCheck(),
      clockCheck(this.context),
    ];
  }

  metrics(): readonly Metric[] {
    const { counters, replica, overlay, store, transport } = this.context;
    const { active, passive } = overlay.membership.views;
    const { bytes, commits, syncs } = store.state();
    const peers = Object.entries({ active: active.size, passive: passive.size });
    const nodes = { alive: 0, lost: 0, stopped: 0 };
    for (const { state } of this.nodes()) nodes[state] += 1;
    const links = transport.stats();
    const sum = (of: "bytesIn" | "bytesOut") => links.reduce((all, link) => all + link[of], 0);
    const traffic = Object.entries({ in: sum("bytesIn"), out: sum("bytesOut") });
    return [
      ...COUNTERS.map(([name, label, help]) => counters.metric(name, label, help)),
      gauge("watercooler_peers", "Peers in a view.", samplesBy("view", peers)),
      gauge("watercooler_nodes", "Known Pis, by state.", samplesBy("state", Object.entries(nodes))),
      gauge("watercooler_entries", "Entries of the replicated state.", replica.size()),
      gauge("watercooler_store_bytes", "Size of the store's files.", bytes),
      counter("watercooler_store_commits_total", "Commits of the store.", commits),
      counter("watercooler_store_syncs_total", "Commits that waited for the disk.", syncs),
      gauge(
        "watercooler_link_bytes",
        "Bytes over the open links.",
        samplesBy("direction", traffic),
      ),
    ];
  }

  private storeCheck(): Check {
    const failure = this.context.mesh.storeFailure;
    const { movedAside } = this.context.store.state();
    const problem = failure && `can't write (${failure}): check the disk`;
    const fine = movedAside ? `works; a damaged file was moved to ${movedAside}` : "works";
    return healthCheck("store", problem, fine);
  }

  private entriesCheck(): Check {
    const { mesh, replica, self } = this.context;
    const count = replica.state(self)?.held.size ?? 0;
    const problem =
      `this Pi has ${count} entries, the most allowed, so it stores no new devices or readings. ` +
      "Clear old targets, or set them through another Pi";
    return healthCheck("entries", mesh.isFull ? problem : undefined, `${count} of this Pi`);
  }

  private discoveryCheck(): Check {
    const onLan = this.context.discovery.state();
    // One working source is enough.
    const works = onLan.length === 0 || onLan.some(({ state }) => state === "working");
    const problem = works ? undefined : onLan.map(({ detail }) => detail).join("; ");
    return healthCheck("discovery", problem, onLan.length === 0 ? "mDNS is off" : "works");
  }

  private identityCheck(): Check {
    const { mesh } = this.context;
    const clones = mesh.clones.found().map((id) => this.named(id));
    let problem: string | undefined;
    if (mesh.isForgotten) problem = REMOVED;
    else if (mesh.isClone) {
      problem = "another Pi has a copy of this card: run sudo watercooler join CODE --leave there";
    } else if (clones.length > 0) {
      problem =
        `two Pis use the identity of ${clones.join(", ")}: ` +
        "stop the one with the copied card, then restart the other";
    }
    return healthCheck("identity", problem, "not used by another Pi");
  }

  /** A node that floods or forges entries may have been taken over. */
  private conductCheck(): Check {
    const { overlay } = this.context;
    const floods = overlay.intake.budgets.flooding(this.nowMs()).map((id) => this.named(id));
    const forges = overlay.scores.banned(this.nowMs()).map((id) => this.named(id));
    const problems = [
      ...floods.map((node) => `${node} writes more than one Pi may`),
      ...forges.map((node) => `${node} sent invalid messages and is blocked for a while`),
    ];
    const problem = problems.length === 0 ? undefined : `${problems.join("; ")}: check that Pi`;
    return healthCheck("conduct", problem, "all Pis behave normally");
  }

  private nodes() {
    const { replica, self } = this.context;
    return nodeViews(replica, self, this.nowMs(), this.arrivals());
  }

  private named(id: NodeId): string {
    return `${nodeName(this.context.replica, id)} (${id})`;
  }

  private nowMs(): Millis {
    return this.context.clock.monotonicMs();
  }
}
