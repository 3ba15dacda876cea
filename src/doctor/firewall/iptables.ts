// Parses the output of `iptables-save -t filter` into the rules that rules.ts evaluates. That
// output includes the rules of ufw.
//
// In this example, the first line gives the default action of the INPUT chain. The second line adds
// a rule to that chain, with its conditions and, after `-j` (jump) or `-g` (goto), its target:
//
//   :INPUT DROP [0:0]
//   -A INPUT ! -i lo -p tcp -m multiport --dports 80,8000:8080 -j ACCEPT

import {
  allOf,
  type FirewallRule,
  isDropped,
  type Match,
  matchDestination,
  matchDevice,
  matchIf,
  matchSender,
  not,
  type Packet,
} from "./rules.ts";

const VERDICTS = new Map<string, FirewallRule["action"]>([
  ["ACCEPT", "accept"],
  // Another program decides about these packets, so they may be accepted.
  ["NFQUEUE", "accept"],
  ["DROP", "drop"],
  ["REJECT", "drop"],
  ["RETURN", "return"],
]);

/** Loading one of these modules with `-m` adds no condition. Only the module's options do. */
const PLAIN_MODULES = ["tcp", "udp", "multiport", "conntrack", "state", "comment"];

/**
 * Whether these rules certainly drop or reject the packet, which is the first of a new connection.
 * Conditions that we can't evaluate count as "maybe".
 */
export function iptablesDrops(saved: string, packet: Packet): boolean {
  const chains = new Map<string, FirewallRule[]>();
  for (const [, chain = "", text = ""] of saved.matchAll(/^-A (\S+)(.*)$/gm)) {
    const rules = chains.get(chain) ?? [];
    rules.push(parseRule(text, packet));
    chains.set(chain, rules);
  }

  return isDropped(chains, "INPUT", /^:INPUT DROP /m.test(saved) ? "drop" : "accept");
}

function parseRule(text: string, packet: Packet): FirewallRule {
  // Replace quoted text, such as a comment, so that its words aren't mistaken for options.
  const withoutQuoted = text.replace(/"(?:[^"\\]|\\.)*"/g, "text");
  const [conditions = "", option, target = ""] = withoutQuoted.split(/ (-[jg]) (\S+)/);

  // Each condition has an optional "!", a name and any values, as in "! -i lo".
  const options = conditions.matchAll(/(! )?(--?[\w-]+)((?: [^-! ]\S*)*)/g);
  const matches = [...options].map(([, negation, name = "", value = ""]) => {
    const match = matchOption(name, value.trim(), packet);
    return negation === undefined ? match : not(match);
  });

  // A target such as LOG acts like an empty chain.
  const kind = option === "-g" ? "goto" : "jump";
  return { match: allOf(matches), action: VERDICTS.get(target) ?? { kind, chain: target } };
}

function matchOption(name: string, value: string, packet: Packet): Match {
  switch (name) {
    case "-p":
      return matchIf(value === packet.protocol);
    case "-i":
      return matchDevice(packet, value);
    case "-s":
      return matchSender(packet, value);
    case "-d":
      return matchDestination(packet, value);
    case "--dport":
    case "--dports":
      return matchIf(value.split(",").some((range) => isInRange(packet.port, range)));
    case "--ctstate":
    case "--state":
      return matchIf(value.split(",").includes("NEW"));
    case "--tcp-flags":
      return matchFlags(value);
    case "--comment":
      return "yes";
    case "-m":
      return PLAIN_MODULES.includes(value) ? "yes" : "maybe";
    default:
      return "maybe";
  }
}

/**
 * Matches `--tcp-flags`, whose value lists the flags to examine and then those that must be set.
 * The first packet of a connection only has SYN set.
 */
function matchFlags(value: string): Match {
  const [examined = "", set] = value.split(" ");
  return matchIf(set === (/SYN|ALL/.test(examined) ? "SYN" : "NONE"));
}

function isInRange(port: number, range: string): boolean {
  const [first, last = first] = range.split(":");
  return port >= Number(first) && port <= Number(last);
}
