// Notices a Pi whose firewall blocks the dashboard.
//
// The installed service is not root, so it can't read its own firewall. A Pi behind one still
// connects to the others, and still answers to the office's name, where browsers then get no page.
// So each Pi tries to open a TCP connection to the dashboards of its neighbours in the same subnet.

import { once } from "node:events";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import type { NodeId } from "#base/id";
import { isInSubnet, isLinkLocal } from "#base/ip";
import { isContainerInterface, lanMac } from "#base/network/interface-kinds";
import { type Fault, fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { ONLY } from "#mesh/tables/keys";
import { networkFeature } from "#office/network/feature";
import { subnetTable } from "#office/network/tables";
import { nodeName } from "#office/nodes/node-views";
import { nodeTable } from "#office/nodes/tables";

const FIRST_CHECK_MS = 20 * SECOND_MS;
const CHECK_INTERVAL_MS = 10 * MINUTE_MS;
/** A failure is checked again soon: first to confirm it, and then to notice its repair. */
const RECHECK_MS = 20 * SECOND_MS;
/** The kernel accepts a connection at once, even on a busy Pi. This allows for two lost packets. */
const CONNECT_MS_MAX = 5 * SECOND_MS;
/** Older versions of Docker derive a MAC address from the IP address, so it isn't unique. */
const DOCKER_MAC_PREFIX = "02:42:";

export class NeighbourCheck implements Service {
  /** The Pis that failed the last check. A Pi is only reported after it fails twice in a row. */
  private suspects = new Set<NodeId>();
  private found: readonly Fault[] = [];
  /** Cancels the next check. Undefined while the service is stopped. */
  private cancel: (() => void) | undefined;
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
  }

  start(): void {
    this.cancel = this.context.timers.set(FIRST_CHECK_MS, () => void this.run());
  }

  stop(): void {
    this.cancel?.();
    this.cancel = undefined;
  }

  faults(): readonly Fault[] {
    return this.found;
  }

  private async run(): Promise<void> {
    const { mesh, replica, timers } = this.context;
    const results = await Promise.all(
      mesh.peers.map(async (id) => ({ id, ports: await this.findClosedPorts(id) })),
    );
    if (this.cancel === undefined) return;

    const failing = results.filter(({ id, ports }) => ports.length > 0 && mesh.peers.includes(id));
    this.found = failing
      .filter(({ id }) => this.suspects.has(id))
      .map(({ id, ports }) =>
        fault("dashboard-blocked", { node_name: nodeName(replica, id), ports: ports.join(", ") }),
      );
    this.suspects = new Set(failing.map(({ id }) => id));
    this.cancel = timers.set(
      failing.length > 0 ? RECHECK_MS : CHECK_INTERVAL_MS,
      () => void this.run(),
    );
  }

  /**
   * Returns the dashboard ports of a Pi that aren't open at any of its addresses in our subnets.
   */
  private async findClosedPorts(id: NodeId): Promise<readonly number[]> {
    const subnets = listLocalSubnets();
    // `subnet` begins with this Pi's own address, as in 192.168.1.11/24. That address is excluded.
    const isNeighbour = (ip: string) =>
      subnets.some((subnet) => isInSubnet(ip, subnet) && !subnet.startsWith(`${ip}/`));

    const urls = nodeTable.get(this.context.replica, id, ONLY)?.api ?? [];
    const results = await Promise.all(
      urls.flatMap((url) => {
        // Only URLs with an IPv4 address are tried, such as http://192.168.1.12:8080.
        const [, ip = "", port] = /^https?:\/\/([\d.]+):(\d+)$/.exec(url) ?? [];
        return isNeighbour(ip) ? tryPort(ip, Number(port)) : [];
      }),
    );

    const isClosed = (port: number) =>
      !results.some((result) => result.port === port && result.isOpen);
    const closed = new Set<number>();
    for (const { host, port } of results) {
      if (isClosed(port) && (await this.leadsTo(host, id))) closed.add(port);
    }
    return [...closed];
  }

  /**
   * Whether an IP address certainly leads from here to that Pi. Separate networks can use the same
   * addresses, as Docker does on every machine. A Pi behind a firewall still replies to ARP.
   */
  private async leadsTo(ip: string, id: NodeId): Promise<boolean> {
    const mac = await this.context.use(networkFeature).scan.macAt(ip);
    if (mac === undefined || mac.startsWith(DOCKER_MAC_PREFIX)) return false;

    // Each Pi publishes its own MAC addresses in this table.
    const subnets = subnetTable.rows(this.context.replica);
    return subnets.some(({ origin, value }) => origin === id && value.macs.includes(mac));
  }
}

async function tryPort(host: string, port: number) {
  try {
    const socket = connect({ host, port, signal: AbortSignal.timeout(CONNECT_MS_MAX) }).unref();
    await once(socket, "connect");
    socket.destroy();
    return { host, port, isOpen: true };
  } catch {
    return { host, port, isOpen: false };
  }
}

/** Returns this machine's IPv4 subnets, except those of containers and VPNs. */
function listLocalSubnets(): readonly string[] {
  return Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ family, mac, address, cidr }) => {
      const isLocal =
        lanMac(device, mac) !== undefined && !isContainerInterface(device) && !isLinkLocal(address);
      return family === "IPv4" && isLocal && cidr !== null ? cidr : [];
    }),
  );
}
