// Groups this Pi's own IP addresses into subnets, and finds the address to send a probe from.

import { addressRange, isInSubnet, isIpv4, isLinkLocal } from "#base/ip";
import type { Neighbour } from "#firmware-bridge/network/arp-table";
import type { OwnAddress } from "#firmware-bridge/network/port";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { isHostAddress } from "./arp-sweep.ts";

/** RFC 1918, and the unique local addresses of RFC 4193. */
const PRIVATE_RANGES = ["private", "uniqueLocal"];

/**
 * A network in which this Pi has an address. An IPv6 address is grouped with the IPv4 subnet of the
 * same interface, if there is one.
 */
export interface OwnSubnet {
  readonly subnet: string;
  /** The address that this Pi sends probes from. A wired interface is preferred. */
  readonly main: OwnAddress;
  readonly addresses: readonly OwnAddress[];
}

/**
 * Groups addresses by subnet. Interfaces without a MAC address, such as VPNs, are left out, because
 * their hosts are behind a router.
 */
export function ownSubnets(ownAddresses: readonly OwnAddress[]): readonly OwnSubnet[] {
  // Sort the preferred addresses first: IPv4, then private, then wired.
  const addresses = ownAddresses
    .filter(({ mac }) => mac !== undefined)
    .sort(
      (left, right) =>
        Number(isIpv4(right.ip)) - Number(isIpv4(left.ip)) ||
        Number(isPrivate(right.ip)) - Number(isPrivate(left.ip)) ||
        Number(isWired(right)) - Number(isWired(left)) ||
        compareTexts(left.subnet, right.subnet),
    );
  const subnetOf = (address: OwnAddress) => {
    const preferred = addresses.find((other) => other.interface === address.interface) ?? address;
    return isIpv4(address.ip) ? address.subnet : preferred.subnet;
  };

  return [...Map.groupBy(addresses, subnetOf)].flatMap(([subnet, members]) => {
    const [main] = members;
    return main === undefined ? [] : { subnet, main, addresses: members };
  });
}

/** Linux begins the names of Wi-Fi interfaces with "wl" (systemd.net-naming-scheme(7)). */
export function isWired(address: OwnAddress): boolean {
  return !address.interface.startsWith("wl");
}

export function isPrivate(ip: string): boolean {
  return PRIVATE_RANGES.includes(addressRange(ip) ?? "");
}

/**
 * Finds the subnet of a host from the kernel's neighbour table by its interface. If that interface
 * has several subnets, the host's IP address decides.
 */
export function subnetOfNeighbour(
  { ip, interface: name }: Neighbour,
  subnets: readonly OwnSubnet[],
): OwnSubnet | undefined {
  const linked = subnets.filter(({ addresses }) =>
    addresses.some((address) => address.interface === name),
  );
  if (linked.length <= 1) return linked[0];
  return linked.find(({ subnet }) => isInSubnet(ip, subnet)) ?? linked[0];
}

/**
 * Returns this Pi's address from which `ip` can be reached without a router. Returns undefined if
 * there is none, or if `ip` belongs to this Pi.
 */
export function sourceFor(ip: string, { main, addresses }: OwnSubnet): OwnAddress | undefined {
  if (addresses.some((address) => address.ip === ip)) return undefined;
  if (isLinkLocal(ip)) return isIpv4(ip) ? undefined : main;
  return addresses.find(({ subnet }) => isHostAddress(ip, subnet));
}
