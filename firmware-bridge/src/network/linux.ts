// Implements `LocalNetworks` for this machine, so that a Pi can find the hosts on its subnets
// without root privileges.

import { createSocket, type Socket } from "node:dgram";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { canonicalAddress, firstAddress, isLinkLocal } from "#base/ip";
import type { Log } from "#base/log";
import { lanMac } from "#base/network/interface-kinds";
import { createIpNeigh, type InterfaceList, isWatched } from "./ip-neigh.ts";
import { createMakerLookup } from "./makers.ts";
import type { LocalNetworks, OwnAddress } from "./port.ts";
import { nameServers, reverseName } from "./reverse-names.ts";
import { readArpEntry, readGateways } from "./routers.ts";

/** Probes go to the discard service (RFC 863), because they don't need a response. */
const DISCARD_PORT = 9;
/** The port and groups of multicast DNS (RFC 6762, section 3). */
const MDNS_PORT = 5353;
const MDNS_IPV4 = "224.0.0.251";
const MDNS_IPV6 = "ff02::fb";
/** A router answers an ARP request within a few milliseconds, or a few dozen over Wi-Fi. */
const ARP_PAUSES_MS = [5, 50, 200];

/** Returns access to the networks on the given interfaces. Socket errors are logged, not thrown. */
export function linuxNetworks(interfaces: InterfaceList, log: Log): LocalNetworks {
  const warn = (message: string) => (error: NodeJS.ErrnoException) =>
    log.write("warn", message, { code: `${error.code}` });

  return {
    addresses: () => ownAddresses(interfaces),
    neighbours: createIpNeigh({ interfaces }),
    routers: readGateways,
    routerMac: (ip, from) => resolveMac(ip, from, warn("can't look up the router")),
    ask: (ip, from) => sendProbe(ip, from, warn("can't probe a host")),
    listen: (local, onSender) =>
      listenToMdns(local, onSender, warn("can't listen for hosts with mDNS")),
    nameServers,
    reverseName,
    makerOf: createMakerLookup(),
  };
}

/** Returns an IPv4 neighbour's MAC address, and probes it if the kernel doesn't know it yet. */
async function resolveMac(
  ip: string,
  from: OwnAddress,
  onError: (error: Error) => void,
): Promise<string | undefined> {
  const known = await readArpEntry(ip, from.interface);
  if (known !== undefined) return known;

  sendProbe(ip, from, onError);
  for (const pauseMs of ARP_PAUSES_MS) {
    await delay(pauseMs);
    const answered = await readArpEntry(ip, from.interface);
    if (answered !== undefined) return answered;
  }
  return undefined;
}

/**
 * Probes a host with an empty datagram, which makes the kernel send an ARP request or an IPv6
 * neighbour solicitation. Even hosts that ignore pings respond to those. Unlike `ping` and
 * `arping`, this needs no special privileges.
 */
function sendProbe(ip: string, from: OwnAddress, onError: (error: Error) => void): void {
  const socket = createSocket(isIPv4(ip) ? "udp4" : "udp6").unref();
  const end = (error: Error | null) => {
    if (error !== null) onError(error);
    socket.close();
  };
  socket.once("error", end);

  // Bind to our address on that subnet, so that the probe fails if we have lost the address. An
  // unbound socket would send it to a router instead. A link-local IPv6 address is never routed,
  // and needs the interface as its scope instead, as in `fe80::1%eth0`.
  const isScoped = !isIPv4(ip) && isLinkLocal(ip);
  socket.bind(0, isScoped ? "::" : from.ip, () => {
    socket.setTTL(1);
    socket.send("", DISCARD_PORT, isScoped ? `${ip}%${from.interface}` : ip, end);
  });
}

/** Reports the sender of each mDNS packet, without parsing the untrusted contents. */
function listenToMdns(
  local: OwnAddress,
  onSender: (ip: string) => void,
  onError: (error: Error) => void,
): () => void {
  const sockets: Socket[] = [];
  const open = (
    group: string,
    bindAddress: string,
    interfaceAddress: string,
    onSocketError: typeof onError,
  ) => {
    const socket = createSocket({ type: isIPv4(group) ? "udp4" : "udp6", reuseAddr: true }).unref();
    sockets.push(socket);
    socket.on("error", onSocketError);
    socket.on("message", (_, { address }) => onSender(canonicalAddress(address)));

    // Bind to the multicast address, so that we don't take unicast responses away from Avahi.
    socket.bind(MDNS_PORT, bindAddress, () => {
      try {
        socket.addMembership(group, interfaceAddress);
      } catch (error) {
        onSocketError(error as Error);
      }
    });
  };

  if (isIPv4(local.ip)) open(MDNS_IPV4, MDNS_IPV4, local.ip, onError);
  // Ignore errors here, because IPv6 is often turned off.
  open(MDNS_IPV6, `${MDNS_IPV6}%${local.interface}`, `::%${local.interface}`, () => {});

  return () => {
    for (const socket of sockets.splice(0)) socket.close();
  };
}

/** A subnet with a single address, such as the end of a tunnel, has no hosts to find. */
const SINGLE_HOST_PREFIXES = ["/32", "/128"];

/** Returns this machine's addresses, except link-local ones, which don't identify a network. */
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
      if (SINGLE_HOST_PREFIXES.some((suffix) => cidr.endsWith(suffix))) continue;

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
