// The entry point of discovery. It starts all sources of hints, and presents them to the mesh
// driver as a single `Discovery`. A hint lists addresses at which another node might be reachable.

import { ConfiguredPeers, type ConfiguredPeersOptions } from "./configured.ts";
import type {
  AnnouncedServer,
  Discovery,
  DiscoveryState,
  Hint,
  NameConflict,
  OfficeHost,
  ServerQuery,
} from "./discovery-port.ts";
import { DnsSd, type DnsSdOptions } from "./dns-sd.ts";
import { Libp2pMdns } from "./libp2p-mdns.ts";

export interface DiscoveryOptions extends DnsSdOptions, ConfiguredPeersOptions {
  /** The `mesh.discovery` setting. With "off", the node only uses its configured peers. */
  readonly mdns: "auto" | "off";
}

/**
 * Combines the configured peers with two mDNS sources, which run side by side. Both libp2p's mDNS
 * and DNS-SD find nodes. DNS-SD also answers to the office's host name and finds devices.
 */
export class DiscoverySources implements Discovery {
  private readonly dnsSd: DnsSd | undefined;
  private readonly sources: Discovery[];
  private stopped = false;
  private readonly options: DiscoveryOptions;

  constructor(options: DiscoveryOptions) {
    this.options = options;
    this.sources = [new ConfiguredPeers(options)];
    if (options.mdns === "off") return;

    this.dnsSd = new DnsSd(options);
    this.sources.push(this.dnsSd, new Libp2pMdns(options));
  }

  /** Never rejects. If a source fails to start, the error is logged and the others carry on. */
  async start(listener: (hint: Hint) => void): Promise<void> {
    const emit = (hint: Hint) => {
      if (!this.stopped) listener(hint);
    };
    const logFailure = ({ message }: Error) =>
      this.options.log.write("error", `a discovery source failed to start: ${message}`);

    await Promise.all(this.sources.map((source) => source.start(emit).catch(logFailure)));
  }

  refresh(): void {
    for (const source of this.sources) source.refresh();
  }

  /**
   * Returns the state of DNS-SD, or undefined if mDNS is off. The state of libp2p's mDNS doesn't
   * matter, because DNS-SD works on every network on which libp2p's mDNS does.
   */
  state(): DiscoveryState | undefined {
    return this.dnsSd?.state();
  }

  /** Makes the node answer to the office's host names too. Call this before `start`. */
  answerFor(office: OfficeHost): void {
    if (this.dnsSd !== undefined) this.dnsSd.office = office;
  }

  nameConflicts(): readonly NameConflict[] {
    return this.dnsSd?.nameConflicts() ?? [];
  }

  /** Returns the host names that resolve to a node of this mesh, with the short name first. */
  officeHosts(): readonly string[] {
    return this.dnsSd?.officeHosts() ?? [];
  }

  /**
   * Queries the LAN once, and resolves after 2 s with up to 1,024 servers. If mDNS is off, resolves
   * with an empty list immediately. Never rejects.
   */
  async findServers(query: ServerQuery): Promise<readonly AnnouncedServer[]> {
    return this.dnsSd?.findServers(query) ?? [];
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all(this.sources.map((source) => source.stop()));
  }
}
