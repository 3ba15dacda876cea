// Works out which room a person is in, from the Pis that see their hosts.
//
// This only works if rooms or floors have their own networks. On a shared network, any Pi can see
// any host, so the room stays unknown.

import { type NodeId, splitAddress } from "#base/id";
import { firstAddress, isInSubnet, isLinkLocal } from "#base/ip";
import type { NodeContext } from "#mesh/node-context";
import type { HostView } from "../network/mac-to-ip-map.ts";
import { subnetTable } from "../network/tables.ts";
import { SILENT_MS } from "../nodes/contact.ts";
import type { NodeView } from "../nodes/node-views.ts";
import { nodeViews } from "../nodes/node-views.ts";
import type { PersonDocument } from "./schemas.ts";

/** A Pi that sees one of the person's hosts, with the addresses of that host. */
interface Observation {
  readonly observer: NodeId;
  readonly ips: readonly string[];
}

/** Adds the room to each person who is in, if it can be determined. */
export function withRooms(
  people: readonly PersonDocument[],
  hosts: readonly HostView[],
  { replica, self, clock }: NodeContext,
): readonly PersonDocument[] {
  if (!people.some((person) => person.in)) return people;

  const nodes = nodeViews(replica, self, clock.monotonicMs());
  const here = new Map(
    hosts.filter(({ state }) => state === "here").map((host) => [host.mac, host]),
  );
  // Each Pi publishes a row for each of its subnets. The row's `origin` is the Pi, and its `key` is
  // the subnet, such as "10.0.0.0/24". The role "left" means that the Pi is no longer in it.
  const rows = subnetTable.rows(replica).filter(({ value }) => value.role !== "left");
  const subnetsByNode = new Map(
    [...Map.groupBy(rows, ({ origin }) => origin)].map(([pi, piRows]) => [
      pi,
      piRows.map(({ key }) => key),
    ]),
  );

  return people.map((view) => {
    const presentHosts = view.hosts.flatMap(({ mac }) => here.get(mac) ?? []);
    // Treat the address of the host's subnet (10.0.0.0) as one of its IPs. A host with only IPv6
    // addresses can then still be matched with the Pis in that IPv4 subnet.
    const observations = presentHosts.flatMap(({ seenBy, ips, subnet = "" }) =>
      seenBy.map((observer) => ({ observer, ips: [...ips, subnet.split("/")[0] ?? ""] })),
    );
    const room = view.in ? roomOfPerson(observations, nodes, subnetsByNode) : undefined;
    return room === undefined ? view : { ...view, room };
  });
}

/**
 * Returns a person's room, or undefined unless all of these hold:
 * - All nodes that see the person's hosts are in the same room.
 * - At least one node is running in another room.
 * - No running node in another room shares a network with those hosts.
 *
 * `subnetsByNode` has the subnets that each node reports. If a node reports none, its network is
 * guessed from its addresses.
 */
export function roomOfPerson(
  observations: readonly Observation[],
  nodes: readonly NodeView[],
  subnetsByNode: ReadonlyMap<NodeId, readonly string[]> = new Map(),
): string | undefined {
  const alive = nodes.filter(({ ageMs }) => ageMs <= SILENT_MS);
  const rooms = new Set(
    observations.map(({ observer }) => nodes.find(({ id }) => id === observer)?.room ?? ""),
  );
  const [room = ""] = rooms;
  if (rooms.size !== 1 || room === "") return undefined;

  const elsewhere = alive.filter((node) => node.room !== room);
  const ips = observations.flatMap((observation) => observation.ips);
  const networks = ips.map(networkOf);
  const hostNetworks = new Set(networks.filter((network) => network !== undefined));
  if (elsewhere.length === 0 || hostNetworks.size === 0) return undefined;

  const wouldSee = ({ id, addresses }: NodeView) => {
    const subnets = subnetsByNode.get(id) ?? [];
    if (subnets.length > 0) return subnets.some((lan) => ips.some((ip) => isInSubnet(ip, lan)));

    // Guess the node's networks. If that fails, assume that it could see the hosts.
    const nodeNetworks = addresses.map((address) => networkOf(splitAddress(address)?.host ?? ""));
    const known = nodeNetworks.filter((network) => network !== undefined);
    return known.length === 0 || known.some((network) => hostNetworks.has(network));
  };
  return elsewhere.some(wouldSee) ? undefined : room;
}

/** Guesses the network of an address. Returns undefined for loopback and link-local addresses. */
function networkOf(ip: string): string | undefined {
  if (isLinkLocal(ip) || /^(?:127\.|::)/.test(ip)) return undefined;
  // An IPv6 network is a /64 (RFC 4291, 2.5.4), and the IPv4 network of most offices is a /24.
  return firstAddress(ip, ip.includes(":") ? 64 : 24);
}
