// Types and helpers for the kernel's neighbour table (the ARP table), which maps the IP addresses
// of hosts on the local network to their MAC addresses. `ip-neigh.ts` reads that table.

import { isIPv4, isIPv6 } from "node:net";
import { canonicalAddress } from "#base/ip";
import { type Millis, SECOND_MS } from "#base/time/time";

/** The kernel reports ages in whole seconds, so a smaller difference isn't a new confirmation. */
export const AGE_SLACK_MS = 1.5 * SECOND_MS;

/** A host in the kernel's neighbour table. */
export interface Neighbour {
  /** In lower case, with colons. */
  readonly mac: string;
  /** IPv4, or IPv6 in the form of RFC 5952 without a zone. */
  readonly ip: string;
  readonly interface: string;
  /** The time since the kernel last confirmed that the host was reachable. */
  readonly confirmedMs: Millis;
}

/** Reads the neighbour table. Rejects with a one-line message. */
export type ReadNeighbours = () => Promise<readonly Neighbour[]>;

/**
 * Normalises a host's IP address. IPv6 addresses get the form of RFC 5952 without a zone, and an
 * IPv4-mapped address becomes IPv4. Returns undefined for multicast, broadcast, loopback,
 * unspecified and invalid addresses.
 */
export function parseHostIp(text: string): string | undefined {
  const ip = canonicalAddress(text);

  // `::` is unspecified, `::1` is loopback, and addresses that start with `ff` are multicast.
  if (isIPv6(ip)) return /^(?:::1?$|ff)/.test(ip) ? undefined : ip;

  const firstByte = Number.parseInt(ip, 10);
  // 0/8 is "this network", 127/8 loopback, 224/4 multicast, 240/4 reserved and broadcast.
  return !isIPv4(ip) || firstByte === 0 || firstByte === 127 || firstByte >= 224 ? undefined : ip;
}
