// Follows the first packet of a new connection through the rules of a firewall.
//
// The parsers for iptables and nftables only understand common conditions. Any other condition is a
// "maybe", and we follow both the case in which it matches and the case in which it doesn't. A port
// is therefore only reported as blocked if that is certain.
//
// A chain is a list of rules. A rule can accept or drop the packet, return from its chain, or pass
// the packet to another chain. When that chain returns after a "jump", the packet continues with
// the next rule. After a "goto", it doesn't come back.

import { isInSubnet } from "#base/ip";

/** The first packet of an IPv4 connection from a neighbour to this machine. */
export interface Packet {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
  /** The name of the interface on which it arrives. */
  readonly device: string;
  /** The sender is somewhere in this subnet, such as `192.168.1.11/24`. */
  readonly subnet: string;
  readonly destination: string;
}

export type Match = "yes" | "no" | "maybe";
type Outcome = "accept" | "drop" | "return";

/** A rule, as it applies to one packet. Rules that only count or log have no action. */
export interface FirewallRule {
  readonly match: Match;
  readonly action: Outcome | { readonly kind: "jump" | "goto"; readonly chain: string } | undefined;
}

/** The rules of each chain of one table. */
export type Chains = ReadonlyMap<string, readonly FirewallRule[]>;

/** The kernel allows no deeper nesting of chains. */
const DEPTH_MAX = 16;

/** Whether the packet can't get through the chain `entry`, whose default action is `policy`. */
export function isDropped(chains: Chains, entry: string, policy: "accept" | "drop"): boolean {
  const outcomes = findOutcomes(chains, entry, 0);
  return !outcomes.has("accept") && (policy === "drop" || !outcomes.has("return"));
}

/**
 * Returns every outcome that the packet could have in a chain, including the chains it jumps to.
 */
function findOutcomes(chains: Chains, name: string, depth: number): Set<Outcome> {
  const outcomes = new Set<Outcome>();
  if (depth > DEPTH_MAX) return outcomes.add("accept");

  for (const { match, action } of chains.get(name) ?? []) {
    if (match === "no" || action === undefined) continue;

    const isVerdict = typeof action === "string";
    const results = isVerdict ? new Set([action]) : findOutcomes(chains, action.chain, depth + 1);
    const comesBack = !isVerdict && action.kind === "jump" && results.has("return");
    // Returning from a jump isn't an outcome of this chain, which continues with its next rule.
    if (comesBack) results.delete("return");

    for (const result of results) outcomes.add(result);
    if (match === "yes" && !comesBack) return outcomes;
  }

  return outcomes.add("return");
}

export function matchIf(condition: unknown): Match {
  return condition ? "yes" : "no";
}

export function allOf(matches: readonly Match[]): Match {
  if (matches.includes("no")) return "no";
  return matches.includes("maybe") ? "maybe" : "yes";
}

export function anyOf(matches: readonly Match[]): Match {
  if (matches.includes("yes")) return "yes";
  return matches.includes("maybe") ? "maybe" : "no";
}

export function not(match: Match): Match {
  return match === "maybe" ? match : matchIf(match === "no");
}

/** Whether the sender is in `wanted`. It's "maybe" if that covers only part of the local subnet. */
export function matchSender({ subnet }: Packet, wanted: string): Match {
  const [ownIp = "", ownPrefix] = subnet.split("/");
  const [ip = "", prefix = "32"] = wanted.split("/");
  // A subnet that is at least as large as ours contains either all of ours or none of it.
  if (Number(prefix) <= Number(ownPrefix)) return matchIf(isInSubnet(ownIp, wanted));
  return isInSubnet(ip, subnet) ? "maybe" : "no";
}

export function matchDestination({ destination }: Packet, wanted: string): Match {
  return matchIf(destination === wanted || isInSubnet(destination, wanted));
}

/** Matches the interface's name, which can end in a wildcard (`+` in iptables, `*` in nftables). */
export function matchDevice({ device }: Packet, wanted: string): Match {
  return matchIf(/[+*]$/.test(wanted) ? device.startsWith(wanted.slice(0, -1)) : device === wanted);
}
