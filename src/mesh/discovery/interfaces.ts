// Inspects this machine's network interfaces for discovery. Multicast packets don't cross routers,
// so mDNS runs separately on each "segment", which is one address of one interface.

import { isIP, isIPv4 } from "node:net";
import { type NetworkInterfaceInfo, networkInterfaces, uptime } from "node:os";
import { isInSubnet, isLinkLocal } from "#base/ip";
import { isContainerInterface } from "#base/network/interface-kinds";
import { machineAddresses } from "#base/network/listen";
import { textOrEmpty } from "#base/optional-file";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** A segment, which is one address of a network interface on which we look for other nodes. */
export interface InterfaceAddress {
  /**
   * Identifies the segment. The key changes when the interface is recreated, even if its name and
   * address stay the same.
   */
  readonly key: string;
  readonly name: string;
  readonly family: "IPv4" | "IPv6";
  readonly address: string;
  /** The interface's IPv4 and IPv6 subnets, in CIDR notation. */
  readonly subnets: readonly string[];
}

/** The maximum number of segments. A Pi has two to four, but a container host has many more. */
const SEGMENTS_MAX = 8;

type Interfaces = ReturnType<typeof networkInterfaces>;

/**
 * Returns the segments on which to announce and listen. For every active interface, these are all
 * of its IPv4 addresses and one IPv6 link-local address. Loopback is only used if `wanted` names
 * it, or if there is no other interface.
 */
export function scanSegments(
  wanted: readonly string[],
  interfaces: Interfaces = networkInterfaces(),
): readonly InterfaceAddress[] {
  const found: InterfaceAddress[] = [];
  const loopback: InterfaceAddress[] = [];
  for (const [name, infos = []] of Object.entries(interfaces)) {
    if (wanted.length > 0 && !wanted.includes(name)) continue;
    const subnets = subnetsOf(infos);
    const index = textOrEmpty(`/sys/class/net/${name}/ifindex`).trim();
    const linkLocal = infos.find(({ address }) => isLinkLocalAddress(address));
    for (const info of infos) {
      const { family, address, internal } = info;
      if (family === "IPv6" && info !== linkLocal) continue;
      const segment = { key: `${name} ${index} ${address}`, name, family, address, subnets };
      if (internal && !wanted.includes(name)) loopback.push(segment);
      else found.push(segment);
    }
  }

  // Sort container interfaces last, so that they can't push the office network out of the list.
  const rank = ({ name }: InterfaceAddress) => (isContainerInterface(name) ? 1 : 0);
  const sorted = found.sort((left, right) => rank(left) - rank(right));
  return (sorted.length > 0 ? sorted : loopback).slice(0, SEGMENTS_MAX);
}

/** Returns the subnets of the given addresses, in CIDR notation. */
export function subnetsOf(infos: readonly NetworkInterfaceInfo[]): readonly string[] {
  return infos.flatMap(({ cidr }) => cidr ?? []);
}

export function isWithin(subnets: readonly string[], address: string): boolean {
  return subnets.some((subnet) => isInSubnet(address, subnet));
}

/** Whether an address without a zone is IPv6 link-local (RFC 4291, section 2.5.6). */
export function isLinkLocalAddress(address: string): boolean {
  return isInSubnet(address, "fe80::/10");
}

/**
 * Checks whether a packet came from this segment. Linux delivers a multicast packet to every socket
 * on its port, no matter which interface received it. RFC 6762, section 11 also requires this
 * check.
 */
export function isFromSegment(segment: InterfaceAddress, source: string): boolean {
  // An IPv6 source names its interface as a "zone", as in `fe80::1%eth0`.
  const [address = "", zone] = source.split("%");
  if (segment.family === "IPv4") return isIPv4(address) && isWithin(segment.subnets, address);
  return isLinkLocalAddress(address) && zone === segment.name;
}

/**
 * Checks whether a server that listens on `host` is reachable at `address`. If `host` is a name
 * rather than an IP address, we assume that it is.
 */
export function listensAt(host: string, address: string): boolean {
  if (host === "::" || isIP(host) === 0) return true;
  if (host === "0.0.0.0") return isIPv4(address);
  return host.split("%")[0] === address;
}

/** In the first minutes after a power cut, switches and access points may still be starting. */
const MACHINE_STARTED_MS = 3 * MINUTE_MS;

/**
 * Tracks how long this machine has had a usable network. A network that has just come up may not
 * carry traffic yet, because a switch that runs the Spanning Tree Protocol blocks a new port for
 * 30 s (IEEE 802.1D).
 */
export class NetworkWatch {
  private addresses: string;
  /** When the addresses last changed, or -Infinity if the network is "old" (see `state`). */
  private changedMs: Millis;
  private readonly clock: Clock;
  private readonly read: () => string;

  constructor(
    clock: Clock,
    read: () => string = usableAddresses,
    uptimeMs: Millis = uptime() * SECOND_MS,
  ) {
    this.clock = clock;
    this.read = read;
    this.addresses = read();
    const isOld = this.addresses !== "" && uptimeMs > MACHINE_STARTED_MS;
    this.changedMs = isOld ? Number.NEGATIVE_INFINITY : clock.monotonicMs();
  }

  /**
   * Returns the state of the network, and the time since it last changed. The network is "new" if
   * its addresses have changed since this node started, or if the machine had only just booted.
   */
  state(): { readonly network: "none" | "new" | "old"; readonly sinceMs: Millis } {
    const currentAddresses = this.read();
    if (currentAddresses !== this.addresses) {
      this.addresses = currentAddresses;
      this.changedMs = this.clock.monotonicMs();
    }
    const isOld = this.changedMs === Number.NEGATIVE_INFINITY;
    const sinceMs = this.clock.monotonicMs() - this.changedMs;
    if (currentAddresses === "") return { network: "none", sinceMs };
    return { network: isOld ? "old" : "new", sinceMs };
  }
}

/**
 * Lists the addresses that indicate a working network. Link-local addresses are left out, because a
 * machine has them even when DHCP has failed (RFC 3927, RFC 4862).
 */
function usableAddresses(): string {
  return machineAddresses()
    .filter(({ internal, address }) => !internal && !isLinkLocal(address))
    .map(({ address }) => address)
    .sort()
    .join();
}
