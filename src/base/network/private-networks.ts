// Distinguishes the addresses and host names of a local network from those of the Internet.

import { addressRange, isInSubnet } from "../ip.ts";

/**
 * Loopback, link-local and private networks (RFC 1918, RFC 3927, RFC 4193, RFC 4291), and the
 * shared addresses of RFC 6598, which Tailscale and other VPNs use.
 */
const PRIVATE_RANGES = ["loopback", "linkLocal", "private", "uniqueLocal", "carrierGradeNat"];

const TAILNET_SUBNETS = ["100.64.0.0/10", "fd7a:115c:a1e0::/48"];
/** A Tailscale MagicDNS name, which has the form `MACHINE.TAILNET.ts.net`. */
const TAILNET_NAME = /^([a-z0-9-]+)\.[a-z0-9-]+\.ts\.net\.?$/;

/**
 * The domains that no website can have: those of RFC 6762 (appendix G) and RFC 8375, and
 * `internal`, `localdomain` and AVM's `fritz.box`.
 */
export const PRIVATE_DOMAIN =
  /(?:^|\.)(?:local|localdomain|lan|home|internal|intranet|private|corp|home\.arpa|fritz\.box)$/;

/** No other machine connects from these: unspecified, loopback, IPv4-mapped and multicast. */
const WITHOUT_HOSTS = ["0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/3", "::/8", "ff00::/8"];
/** Ranges that can belong entirely to one office. Some VPNs use 100.64.0.0/10 (RFC 6598). */
const LARGE_PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "100.64.0.0/10", "fe80::/10", "fc00::/7"];
/**
 * The shortest prefixes that we accept for a public subnet, which make it as large as a
 * university's network. Anything larger would include strangers.
 */
const PUBLIC_PREFIX_MIN = { ipv4: 16, ipv6: 32 };

/** Whether an address is unreachable from the Internet. Returns false if it is invalid. */
export function isPrivateAddress(ip: string): boolean {
  return PRIVATE_RANGES.includes(addressRange(ip) ?? "");
}

/** Whether an IP address (without brackets) or a host name looks like one assigned by Tailscale. */
export function isTailnetHost(host: string): boolean {
  const isAddress = TAILNET_SUBNETS.some((subnet) => isInSubnet(host, subnet));
  return isAddress || tailnetMachine(host) !== undefined;
}

/**
 * Returns `lab-pi` for the MagicDNS name `lab-pi.tail1234.ts.net`, or undefined for other names.
 */
export function tailnetMachine(name: string): string | undefined {
  return TAILNET_NAME.exec(name.toLowerCase())?.[1];
}

/** Whether a text is an address with a prefix, such as `10.0.8.0/22` or `fd00:8::/64`. */
export function isSubnet(text: string): boolean {
  return /^[0-9a-f:.]+\/\d+$/i.test(text) && isInSubnet(text.replace(/\/.*/, ""), text);
}

/** Whether a subnet can belong to one office: it has hosts, and is private or small. */
export function canBeOfficeNetwork(subnet: string): boolean {
  if (WITHOUT_HOSTS.some((outer) => isPartOf(subnet, outer))) return false;
  if (LARGE_PRIVATE.some((outer) => isPartOf(subnet, outer))) return true;
  return prefixOf(subnet) >= PUBLIC_PREFIX_MIN[subnet.includes(":") ? "ipv6" : "ipv4"];
}

/** Whether all addresses of a subnet are in another one. */
export function isPartOf(subnet: string, outer: string): boolean {
  return prefixOf(subnet) >= prefixOf(outer) && isInSubnet(subnet.replace(/\/.*/, ""), outer);
}

function prefixOf(subnet: string): number {
  return Number(subnet.split("/")[1]);
}
