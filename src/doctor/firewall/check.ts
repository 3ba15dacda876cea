// Checks whether this machine's firewall blocks the ports of Watercooler.

import { networkInterfaces } from "node:os";
import { splitListen } from "#base/id";
import { isLinkLocal } from "#base/ip";
import { isContainerInterface, lanMac } from "#base/network/interface-kinds";
import { textOrEmpty } from "#base/optional-file";
import type { Config } from "#config/config";
import { type Finding, fine, warning } from "../finding.ts";
import type { RunProgram } from "../run-program.ts";
import { iptablesDrops } from "./iptables.ts";
import { droppingChain, type NftChain } from "./nftables.ts";
import type { Packet } from "./rules.ts";

const HTTP_PORT = 80;
const MDNS = { protocol: "udp", port: 5353, destination: "224.0.0.251" } as const;

export type FirewallConfig = Pick<Config, "mesh" | "api" | "isInstalled">;

/** A network of this machine, such as `192.168.1.11/24` on `eth0`. */
export type LocalNetwork = Pick<Packet, "device" | "subnet">;

/**
 * Reports the ports that the firewall blocks for other hosts on the local network, with the command
 * that opens them. Only root can read the rules. Returns no finding if there is no firewall.
 */
export async function checkFirewall(
  config: FirewallConfig,
  run: RunProgram,
  networks: readonly LocalNetwork[] = localNetworks(),
): Promise<readonly Finding[]> {
  if (process.getuid?.() !== 0) return checkWithoutRoot();

  const iptablesRules = await run("iptables-save", "-t", "filter");
  const nftRules = await run("nft", "--json", "list", "ruleset");

  for (const network of networks) {
    const findings = findingsFor(packetsTo(config, network), iptablesRules, nftRules);
    if (findings.length > 0) return findings;
  }

  // There is a firewall if anything filters incoming packets, such as a line "-A INPUT ...".
  const hasRules =
    /^(?::INPUT DROP|-A INPUT) /m.test(iptablesRules) || /"hook": "input"/.test(nftRules);
  return hasRules ? [fine("firewall", "The firewall allows Watercooler's ports.")] : [];
}

/** Returns a warning if any packet is dropped. */
function findingsFor(
  packets: readonly Packet[],
  iptablesRules: string,
  nftRules: string,
): Finding[] {
  const byIptables = packets.filter((packet) => iptablesDrops(iptablesRules, packet));
  if (byIptables.length > 0) {
    // The names of the chains show which program manages the rules.
    if (iptablesRules.includes(":ufw-user-input "))
      return [warnOfBlockedPorts("ufw", byIptables, ufwCommand)];
    if (iptablesRules.includes(":INPUT_ZONES "))
      return [warnOfBlockedPorts("firewalld", byIptables, firewalldCommand)];
    return [warnOfBlockedPorts("iptables", byIptables, iptablesCommand)];
  }

  const chains = packets.map((packet) => droppingChain(nftRules, packet));
  const chain = chains.find((candidate) => candidate !== undefined);
  if (chain === undefined) return [];

  const byChain = packets.filter((_, index) => chains[index]?.table === chain.table);
  if (chain.table === "firewalld")
    return [warnOfBlockedPorts("firewalld", byChain, firewalldCommand)];
  return [warnOfBlockedPorts("nftables", byChain, (ports) => nftCommand(chain, ports))];
}

/** The blocked ports of one protocol. */
interface Ports {
  readonly protocol: Packet["protocol"];
  readonly numbers: readonly number[];
}

/** The text that follows the suggested commands, to apply the new rules or make them permanent. */
const AFTERWARDS = {
  ufw: "",
  firewalld: "; sudo firewall-cmd --reload",
  iptables: " (to keep this rule after a restart, use netfilter-persistent)",
  nftables: " (to keep this rule after a restart, add it to /etc/nftables.conf)",
};

function warnOfBlockedPorts(
  firewall: keyof typeof AFTERWARDS,
  packets: readonly Packet[],
  commandFor: (ports: Ports) => string,
): Finding {
  const groups = (["tcp", "udp"] as const)
    .map((protocol) => ({
      protocol,
      numbers: packets.filter((packet) => packet.protocol === protocol).map(({ port }) => port),
    }))
    .filter(({ numbers }) => numbers.length > 0);

  const names = groups.map(({ protocol, numbers }) => {
    const noun = numbers.length === 1 ? "port" : "ports";
    return `${protocol.toUpperCase()} ${noun} ${numbers.join(", ")}`;
  });
  const message =
    `The firewall (${firewall}) is blocking ${names.join(" and ")} on ${packets[0]?.device}, ` +
    "so browsers or other Pis can't reach this Pi. To allow this traffic, run:";
  return warning("firewall", message, groups.map(commandFor).join("; ") + AFTERWARDS[firewall]);
}

function ufwCommand({ protocol, numbers }: Ports): string {
  return `sudo ufw allow ${numbers.join()}/${protocol}`;
}

function firewalldCommand({ protocol, numbers }: Ports): string {
  const options = numbers.map((port) => `--add-port=${port}/${protocol}`);
  return `sudo firewall-cmd --permanent ${options.join(" ")}`;
}

function iptablesCommand({ protocol, numbers }: Ports): string {
  return `sudo iptables -I INPUT -p ${protocol} -m multiport --dports ${numbers.join()} -j ACCEPT`;
}

function nftCommand({ family, table, name }: NftChain, { protocol, numbers }: Ports): string {
  const rule = `${protocol} dport '{${numbers.join()}}' accept`;
  return `sudo nft insert rule ${family} ${table} ${name} ${rule}`;
}

/** Without root, we can only see whether ufw is on. That's no warning, as the ports may be open. */
function checkWithoutRoot(): readonly Finding[] {
  if (!/^ENABLED=yes$/m.test(textOrEmpty("/etc/ufw/ufw.conf"))) return [];

  const message =
    'The ufw firewall is on. To check its rules, run "sudo watercooler doctor" on the Pi.';
  return [fine("firewall", message)];
}

/** Returns a sample packet for each port on which this node must be reachable from a network. */
function packetsTo({ mesh, api, isInstalled }: FirewallConfig, network: LocalNetwork): Packet[] {
  const [destination = ""] = network.subnet.split("/");
  // Returns the port of a listening address, or an empty list if it isn't served on this network.
  const exposedPorts = (listen = "") => {
    const { host, port } = splitListen(listen);
    return port !== 0 && ["0.0.0.0", "::", destination].includes(host) ? [port] : [];
  };

  const apiPorts = exposedPorts(api.listen);
  // The installed service also listens on port 80, for the office's shared host name.
  const defaultHttpPorts =
    isInstalled && api.officeName !== "" && apiPorts.length > 0 ? [HTTP_PORT] : [];
  const ports = new Set([
    ...defaultHttpPorts,
    ...exposedPorts(mesh.listen),
    ...apiPorts,
    ...exposedPorts(api.https?.listen),
  ]);
  const tcp = [...ports].map(
    (port): Packet => ({ ...network, protocol: "tcp", port, destination }),
  );

  const usesMdns = mesh.discovery !== "off" && tcp.length > 0;
  return usesMdns ? [...tcp, { ...network, ...MDNS }] : tcp;
}

/** Returns this machine's IPv4 networks, except those of containers and VPNs. */
export function localNetworks(): readonly LocalNetwork[] {
  return Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ family, mac, address, cidr }) => {
      const isLocal =
        lanMac(device, mac) !== undefined && !isContainerInterface(device) && !isLinkLocal(address);
      return family === "IPv4" && isLocal && cidr !== null ? { device, subnet: cidr } : [];
    }),
  );
}
