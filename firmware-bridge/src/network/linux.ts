import { createSocket, type Socket } from "node:dgram";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { canonicalAddress, firstAddress, isLinkLocal } from "#base/ip";
import type { Log } from "#base/log";
import { lanMac } from "#base/network/interface-kinds";
import { createIpNeigh, type InterfaceList, isWatched } from "./ip-neigh.ts";
import { createMakers } from "./makers.ts";
import type { LocalNetworks, OwnAddress } from "./port.ts";
import { nameServers, reverseName } from "./reverse-names.ts";
import { readArpEntry, readGateways } from "./routers.ts";

/** The discard service (RFC 863). No answer is needed. */
const DISCARD_PORT = 9;
/** The port and groups of multicast DNS (RFC 6762, section 3). */
const MDNS_PORT = 5353;
const MDNS_IPV4 = "224.0.0.251";
const MDNS_IPV6 = "ff02::fb";
/** A router answers an ARP request within a few milliseconds, or a few dozen over Wi-Fi. */
const ARP_PAUSES_MS = [5, 50, 200];

/** The networks of a Linux machine. */
export function linuxNetworks(interfaces: InterfaceList, log: Log): LocalNetworks {
  const warn = (message: string) => (error: NodeJS.ErrnoException) =>
    log.write("warn", message, { code: `${error.code}` });

  return {
    addresses: () => ownAddresses(interfaces),
    neighbours: createIpNeigh({ interfaces }),
    routers: readGateways,
    routerMac: (ip, from) => resolveMac(ip, from, warn("can't look up the router")),
    ask: (ip, from) => sendEmpty(ip, from, warn("can't probe a host")),
    listen: (at, onSender) => listenToMdns(at, onSender, warn("can't listen for hosts with mDNS")),
    nameServers,
    reverseName,
    makerOf: createMakers(),
  };
}

/** Looks an IPv4 neighbour up in the kernel's table, and asks for it if it is not there. */
async function resolveMac(
  ip: string,
  from: OwnAddress,
  onError: (error: Error) => void,
): Promise<string | undefined> {
  const known = await readArpEntry(ip, from.interface);
  if (known !== undefined) return known;

  sendEmpty(ip, from, onError);
  for (const pauseMs of ARP_PAUSES_MS) {
    await delay(pauseMs);
    const answered = await readArpEntry(ip, from.interface);
    if (answered !== undefined) return answered;
  }
  return undefined;
}

/**
 * An empty datagram makes the kernel send an ARP request or a neighbour solicitation. Devices that
 * ignore pings answer these too. Unlike `ping` and `arping`, it needs no capabilities.
 */
function sendEmpty(ip: string, from: OwnAddress, onError: (error: Error) => void): void {
  const socket = createSocket(isIPv4(ip) ? "udp4" : "udp6").unref();
  const end = (error: Error | null) => {
    if (error !== null) onError(error);
    socket.close();
  };
  socket.once("error", end);

  // If the address is gone meanwhile, binding fails. Unbound, the datagram would go to a router.
  const isScoped = !isIPv4(ip) && isLinkLocal(ip);
  socket.bind(0, isScoped ? "::" : from.ip, () => {
    socket.setTTL(1);
    socket.send("", DISCARD_PORT, isScoped ? `${ip}%${from.interface}` : ip, end);
  });
}

/** Packets are not read: anybody can send them, and only their sender matters. */
function listenToMdns(
  at: OwnAddress,
  onSender: (ip: string) => void,
  onError: (error: Error) => void,
): () => void {
  const sockets: Socket[] = [];
  const open = (group: string, bound: string, through: string, failed: typeof onError) => {
    const socket = createSocket({ type: isIPv4(group) ? "udp4" : "udp6", reuseAddr: true }).unref();
    sockets.push(socket);
    socket.on("error", failed);
    socket.on("message", (_, { address }) => onSender(canonicalAddress(address)));

    // Bound to the group, the socket takes no unicast answers away from avahi.
    socket.bind(MDNS_PORT, bound, () => {
      try {
        socket.addMembership(group, through);
      } catch (error) {
        failed(error as Error);
      }
    });
  };

  if (isIPv4(at.ip)) open(MDNS_IPV4, MDNS_IPV4, at.ip, onError);
  // IPv6 is often turned off.
  open(MDNS_IPV6, `${MDNS_IPV6}%${at.interface}`, `::%${at.interface}`, () => {});

  return () => {
    for (const socket of sockets.splice(0)) socket.close();
  };
}

/** The end of a tunnel is alone in its subnet. */
const WHOLE_PREFIXES = ["/32", "/128"];

/** The addresses of this machine. Link-local ones are left out: they fit every network. */
export function ownAddresses(
  interfaces: InterfaceList,
  machine: ReturnType<typeof networkInterfaces> = networkInterfaces(),
): readonly OwnAddress[] {
  const found: OwnAddress[] = [];
  for (const [label, infos = []] of Object.entries(machine)) {
    // A second address can have a label, such as "eth0:1".
    const [name = ""] = label.split(":");
    if (!isWatched(name, interfaces)) continue;

    for (const { cidr, internal, address, mac } of infos) {
      if (internal || cidr === null || isLinkLocal(address)) continue;
      if (WHOLE_PREFIXES.some((whole) => cidr.endsWith(whole))) continue;

      const prefix = Number(cidr.split("/")[1]);
      const subnet = `${canonicalAddress(firstAddress(address, prefix) ?? address)}/${prefix}`;
      found.push({
        interface: name,
        mac: lanMac(name, mac),
        ip: canonicalAddress(address),
        subnet,
      });
    }
  }
  return found;
}
