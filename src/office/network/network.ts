// The service through which the API and other features read the office's hosts and subnets. It adds
// owners, names and other details to the MAC-to-IP map.

import { isInSubnet } from "#base/ip";
import { isPrivateMac } from "#base/mac";
import { instant } from "#feature/fields";
import type { NodeContext } from "#mesh/node-context";
import { nodeName } from "../nodes/node-views.ts";
import { officeWallMs } from "../nodes/office-clock.ts";
import { Coverage, membersBySubnet } from "./coverage.ts";
import { firstSeenOf } from "./first-seen.ts";
import { type HostView, hostViews, type PresenceSpans, viewsOfHosts } from "./mac-to-ip-map.ts";
import { deviceNames } from "./names.ts";
import type { OfficeNetworks } from "./office-networks.ts";
import { ownersByMac, requestedNames } from "./owners.ts";
import type { HostScan } from "./scan/host-scan.ts";
import type { HostDocument, SubnetDocument } from "./schemas.ts";
import { withReportedHosts } from "./sightings/joined-views.ts";
import type { Sightings } from "./sightings/sightings.ts";
import { labelTable } from "./tables.ts";

export class Network {
  constructor(
    private readonly context: NodeContext,
    readonly office: OfficeNetworks,
    readonly scan: HostScan,
    /** Returns the timeouts after which a silent host counts as gone, and is forgotten. */
    readonly spans: () => PresenceSpans,
    /** The hosts that routers and access points ("reporters") have reported. */
    readonly sightings: Sightings,
  ) {}

  /**
   * Returns all hosts with their owners and names. Before showing them, pass each through
   * `hostFor`, which removes the fields that the reader may not see.
   */
  list(): readonly HostDocument[] {
    const { replica } = this.context;
    const owners = ownersByMac(replica);
    const requested = requestedNames(replica);
    const members = [...membersBySubnet(replica).values()].flat();
    const pis = new Map(members.flatMap(({ pi, macs }) => macs.map((mac) => [mac, pi])));
    const devices = deviceNames(replica);
    const routers = new Set(members.map(({ routerMac }) => routerMac));
    const wallMs = officeWallMs(this.context);

    return this.views().map((host) => {
      const { mac, ips, subnet, state, reason, stay, maker } = host;
      const person = owners.get(mac);
      const label = labelTable.get(replica, mac);
      const pi = pis.get(mac);
      // A device's name is listed under its MAC address, or under its IP address if none is
      // configured.
      const device = devices.get(mac) ?? (host.isShared ? undefined : devices.get(ips[0] ?? ""));
      // The name that the host gives itself (`foundName`) is only shown if the office has none for
      // it.
      const hasGivenName = (label ?? pi ?? device) !== undefined;
      const found = hasGivenName ? undefined : host.foundName;
      // This is the person's name under which the host's user has asked to be registered.
      const requestedFor = requested.get(mac);

      return {
        mac,
        ip: ips[0] ?? null,
        ips,
        subnet: subnet ?? null,
        state,
        ...(reason && { reason }),
        ...firstSeenOf(replica, host, wallMs),
        last_seen: stay === undefined ? null : instant(stay.seenWallMs),
        ...(maker && { maker }),
        private_address: isPrivateMac(mac),
        ...(label && { name: label.name }),
        // A personal device is never watched. It can still have both an owner and the `watched`
        // flag, if they were set on different sides of a network partition.
        ...(label?.watched && person === undefined && { watched: true }),
        ...(person && { person }),
        ...(pi && { node: pi, node_name: nodeName(replica, pi) }),
        ...(device && { device }),
        ...(found && { found }),
        ...(routers.has(mac) && { router: true }),
        ...(requestedFor && { requested_for: requestedFor }),
        ...(host.isShared && { shared: true }),
        seen_by: host.seenBy,
        ...(host.reportedBy && { reported_by: host.reportedBy }),
      };
    });
  }

  /** Returns the hosts that raise an alert when they leave the network. */
  watched(): readonly HostDocument[] {
    const hasAny = labelTable.rows(this.context.replica).some(({ value }) => value.watched);
    return hasAny ? this.list().filter(({ watched }) => watched) : [];
  }

  /** Returns the subnets that have a Pi, followed by the others in `access.networks`. */
  subnets(): readonly SubnetDocument[] {
    const withPi = new Coverage(this.context).documents();
    const listed = [...new Set(this.office.listedSubnets())]
      .filter((subnet) => !withPi.some((covered) => covered.subnet === subnet))
      .map((subnet): SubnetDocument => {
        return {
          subnet,
          state: "listed",
          scanned_by: null,
          scanned_by_name: null,
          partly: false,
          nodes: [],
          node_names: [],
        };
      });
    return [...withPi, ...listed];
  }

  /** Whether any working Pi is in the network of an address. */
  async hasPiNear(ip: string): Promise<boolean> {
    const subnets = new Coverage(this.context).subnetsWithPi();
    return subnets.some((subnet) => isInSubnet(ip, subnet)) || (await this.office.isNear(ip));
  }

  /** Whether several hosts use a MAC address, so that nobody can register it. */
  isShared(mac: string): boolean {
    return (
      this.scan.isShared(mac) || this.views().some((host) => host.mac === mac && host.isShared)
    );
  }

  /** Like `views`, but only builds the phones and laptops that are registered to people. */
  ownedViews(): readonly HostView[] {
    const owners = ownersByMac(this.context.replica);
    const reporters = this.sightings.reporters().map((reporter) => ({
      ...reporter,
      hosts: reporter.hosts.filter(({ mac }) => owners.has(mac)),
    }));
    const seenByPis = viewsOfHosts(this.context, owners.keys(), this.spans().awayAfterMs);
    return withReportedHosts(seenByPis, reporters);
  }

  /** Returns the hosts as the Pis and reporters see them, without owners and given names. */
  views(): readonly HostView[] {
    return withReportedHosts(hostViews(this.context, this.spans()), this.sightings.reporters());
  }
}
