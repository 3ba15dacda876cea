import { groupBy } from "#base/group-by";
import { type NodeId, splitAddress } from "#base/id";
import { firstAddress, isInSubnet, isLinkLocal } from "#base/ip";
import type { NodeContext } from "#mesh/node-context";
import type { HostView } from "../network/host-views.ts";
import { subnetTable } from "../network/tables.ts";
import { SILENT_MS } from "../nodes/contact.ts";
import type { NodeView } from "../nodes/nodes.ts";
import { nodeViews } from "../nodes/nodes.ts";
import type { PersonDocument } from "./schemas.ts";

interface Seen {
  readonly observer: NodeId;
  readonly ips: readonly string[];
}

/** The people, each with their room if it is known. */
export function withRooms(
  people: readonly PersonDocument[],
  hosts: readonly HostView[],
  { replica, self, clock }: NodeContext,
): readonly PersonDocument[] {
  if (!people.some((person) => person.in)) return people;
  const nodes = nodeViews(replica, self, clock.monotonicMs());
  const here = new Map(hosts.filter(({ state }) => state === "here").map((one) => [one.mac, one]));
  const rows = subnetTable.rows(replica).filter(({ value }) => value.role !== "left");
  const lans = new Map(
    [...groupBy(rows, ({ origin }) => origin)].map(([pi, own]) => [pi, own.map(({ key }) => key)]),
  );

  return people.map((view) => {
    const own = view.devices.flatMap(({ mac }) => here.get(mac) ?? []);
    // An IPv6 address belongs to the subnet of the report, whatever its prefix is.
    const seen = own.flatMap(({ seenBy, ips, subnet = "" }) =>
      seenBy.map((observer) => ({ observer, ips: [...ips, subnet.split("/")[0] ?? ""] })),
    );
    const room = view.in ? roomOfPerson(seen, nodes, lans) : undefined;
    return room === undefined ? view : { ...view, room };
  });
}

/**
 * A person's room. It is known only if all nodes that see the person's hosts are in one room, and
 * nodes in other rooms would see the hosts too.
 *
 * On a shared network, any Pi can see any host, so nothing follows from who sees it. The rule
 * works if rooms or floors have networks of their own. `lans` are the subnets that nodes report.
 * For a node that reports none, the network is guessed from its addresses.
 */
export function roomOfPerson(
  seen: readonly Seen[],
  nodes: readonly NodeView[],
  lans: ReadonlyMap<NodeId, readonly string[]> = new Map(),
): string | undefined {
  const alive = nodes.filter(({ ageMs }) => ageMs <= SILENT_MS);
  const rooms = new Set(
    seen.map(({ observer }) => nodes.find(({ id }) => id === observer)?.room ?? ""),
  );
  const [room = ""] = rooms;
  if (rooms.size !== 1 || room === "") return undefined;
  const elsewhere = alive.filter((node) => node.room !== room);
  const ips = seen.flatMap((one) => one.ips);
  const networks = ips.map(networkOf);
  const seenOn = new Set(networks.filter((network) => network !== undefined));
  if (elsewhere.length === 0 || seenOn.size === 0) return undefined;
  const wouldSee = ({ id, addresses }: NodeView) => {
    const subnets = lans.get(id) ?? [];
    if (subnets.length > 0) return subnets.some((lan) => ips.some((ip) => isInSubnet(ip, lan)));
    const own = addresses.map((address) => networkOf(splitAddress(address)?.host ?? ""));
    const known = own.filter((network) => network !== undefined);
    return known.length === 0 || known.some((network) => seenOn.has(network));
  };
  return elsewhere.some(wouldSee) ? undefined : room;
}

/** The network of an address. Undefined for loopback and link-local addresses. */
function networkOf(ip: string): string | undefined {
  if (isLinkLocal(ip) || /^(?:127\.|::)/.test(ip)) return undefined;
  // IPv6 networks have 64 bits (RFC 4291, 2.5.4), IPv4 networks of most offices 24.
  return firstAddress(ip, ip.includes(":") ? 64 : 24);
}
