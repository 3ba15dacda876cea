// Finds the names of hosts with reverse DNS lookups.

import { Resolver } from "node:dns/promises";

/** The timeout is short, because a local DNS server responds either immediately or not at all. */
const TIMEOUT_MS = 1_000;

/** Returns the machine's DNS servers. We use a new resolver, because DHCP can change them. */
export function nameServers(): readonly string[] {
  return new Resolver().getServers();
}

/** Asks one server, `IP` or `IP:PORT`, for the name of an IPv4 address. Never rejects. */
export async function reverseName(ip: string, server: string): Promise<string | undefined> {
  try {
    const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });
    resolver.setServers([server]);

    // `resolver.reverse` would also read /etc/hosts.
    const names = await resolver.resolvePtr(`${ip.split(".").reverse().join(".")}.in-addr.arpa`);
    // Sort the names to get a stable result, because servers rotate their order.
    return names.sort()[0];
  } catch {
    // Failures are normal, because most hosts have no name or don't respond.
    return undefined;
  }
}
