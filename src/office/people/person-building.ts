// Works out which building a person is in, from the network that their phone is connected to.
//
// A network is in a building if all of its Pis are. If a network spans several buildings, the
// person's building stays unknown. A router that reports hosts can also name their building itself.

import type { NodeId } from "#base/id";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { Coverage, membersBySubnet } from "../network/coverage.ts";
import type { HostView } from "../network/mac-to-ip-map.ts";
import { nodeRoom } from "../nodes/node-views.ts";
import { buildingCalled } from "../rooms/shared/places.ts";
import type { KnownRoom } from "../rooms/views.ts";
import type { PersonDocument } from "./schemas.ts";

/**
 * Adds the building to each person who is in, or whose state is unknown. Changes nothing in an
 * office whose rooms are all in one building.
 */
export function withBuildings(
  people: readonly PersonDocument[],
  hosts: readonly HostView[],
  rooms: readonly KnownRoom[],
  replica: Replica,
): readonly PersonDocument[] {
  const buildings = new Map(rooms.map(({ room, building }) => [room, building]));
  if (new Set(buildings.values()).size < 2) return people;

  const hostsByMac = new Map(hosts.map((host) => [host.mac, host]));
  const buildingsOf = (host: HostView) => {
    if (host.reportedBuilding !== undefined) return [buildingCalled(host.reportedBuilding, rooms)];
    return findPisInNetwork(host, replica).map((pi) => buildings.get(nodeRoom(replica, pi)));
  };

  return people.map((person) => {
    if (person.in === false) return person;

    // Only use the hosts that gave the person their state. Skip shared MAC addresses, such as a
    // Wi-Fi repeater's. The remaining hosts must all be in the same building.
    const state = person.in ? "here" : "unknown";
    const ownedHosts = person.hosts.flatMap(({ mac }) => hostsByMac.get(mac) ?? []);
    const relevantHosts = ownedHosts.filter((host) => host.state === state && !host.isShared);
    const [building, ...others] = new Set(relevantHosts.flatMap(buildingsOf));
    return building === undefined || others.length > 0 ? person : { ...person, building };
  });
}

/** Returns the buildings that have a network of their own, which a Pi is scanning now. */
export function findScannedBuildings(
  context: Pick<NodeContext, "replica" | "self" | "clock">,
  rooms: readonly KnownRoom[],
): readonly string[] {
  const { replica } = context;
  const buildings = new Map(rooms.map(({ room, building }) => [room, building]));
  if (new Set(buildings.values()).size < 2) return [];

  const coverage = new Coverage(context);
  const members = [...membersBySubnet(replica).values()].flat();
  return members
    .filter(({ pi, subnet }) => coverage.isScanning(pi, subnet))
    .flatMap(({ pi, subnet }) => {
      const pis = findPisInNetwork({ subnet, seenBy: [pi] }, replica);
      const [building, ...others] = new Set(pis.map((id) => buildings.get(nodeRoom(replica, id))));
      return building === undefined || others.length > 0 ? [] : [building];
    });
}

/**
 * Returns the Pis in a host's network. Two buildings can both use a range such as 192.168.1.0/24,
 * so a Pi must also have the same router as a Pi that saw the host, unless its router is unknown. A
 * Pi with the role "left" no longer has an address in the subnet.
 */
function findPisInNetwork(
  { subnet = "", seenBy }: Pick<HostView, "subnet" | "seenBy">,
  replica: Replica,
): readonly NodeId[] {
  const members = membersBySubnet(replica).get(subnet) ?? [];
  const observers = members.filter(({ pi }) => seenBy.includes(pi));
  const routers = new Set(observers.map(({ routerMac }) => routerMac));
  return members
    .filter(({ role }) => role !== "left")
    .filter(({ routerMac }) => routers.has(routerMac) || routerMac === undefined)
    .map(({ pi }) => pi);
}
