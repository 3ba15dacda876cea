import { Resolver } from "node:dns/promises";

/** A server in the office answers at once, or not at all. */
const ANSWER_MS_MAX = 1_000;

/** The machine's DNS servers. A new resolver reads them again, because DHCP can change them. */
export function nameServers(): readonly string[] {
  return new Resolver().getServers();
}

/** Asks one server, `IP` or `IP:PORT`, for the name of an IPv4 address. Never rejects. */
export async function reverseName(ip: string, server: string): Promise<string | undefined> {
  try {
    const resolver = new Resolver({ timeout: ANSWER_MS_MAX, tries: 1 });
    resolver.setServers([server]);

    // `resolver.reverse` would also read /etc/hosts.
    const names = await resolver.resolvePtr(`${ip.split(".").reverse().join(".")}.in-addr.arpa`);
    // Servers rotate the order of several names.
    return names.sort()[0];
  } catch {
    // Most hosts have no name, and don't answer.
    return undefined;
  }
}
