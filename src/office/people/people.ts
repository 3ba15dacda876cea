// The service of the people feature. It lists who is in, checks registrations, and identifies the
// host that sent a request, together with its owner.

import type { Change } from "#base/change";
import { isInSubnet, isIpv4 } from "#base/ip";
import { setNewest } from "#base/maps";
import { refusal } from "#base/problems/refusals";
import { MINUTE_MS, type Millis } from "#base/time/time";
import type { CallingHost, RequestSender } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { Refused } from "#feature/operation";
import type { Requester } from "#feature/permission";
import { VisitorLimits } from "#feature/visitor-limits";
import type { HostView } from "../network/mac-to-ip-map.ts";
import type { Network } from "../network/network.ts";
import { ownersByMac } from "../network/owners.ts";
import { phoneTable } from "../network/tables.ts";
import type { Rooms } from "../rooms/office-rooms.ts";
import { formerRegistration, parseCookie } from "./cookie.ts";
import { withBuildings } from "./person-building.ts";
import { withRooms } from "./person-room.ts";
import { checkPhones, checkWatches, phonesOf } from "./phones.ts";
import { personDocuments } from "./presence.ts";
import type { NameRequests } from "./requests.ts";
import type { CallerDocument, PersonDocument } from "./schemas.ts";

/**
 * A host in another subnet is recognised without a cookie for this long after it last had no owner.
 * That gives it time to register and to fetch its cookie. See `identifyRemoteHost`.
 */
const NEWCOMER_MS = 2 * MINUTE_MS;
const NEWCOMERS_MAX = 256;

export class People {
  /** When each host in another subnet last sent a request while it had no owner, by MAC. */
  private readonly newcomers = new Map<string, Millis>();
  /** Guessing a code with cookies must be as slow as guessing it by trying to register. */
  private readonly cookieChecks = new VisitorLimits();
  private readonly context: FeatureContext;
  readonly network: Network;
  readonly rooms: Pick<Rooms, "known">;
  readonly requests: NameRequests;

  constructor(
    context: FeatureContext,
    network: Network,
    rooms: Pick<Rooms, "known">,
    requests: NameRequests,
  ) {
    this.context = context;
    this.network = network;
    this.rooms = rooms;
    this.requests = requests;
  }

  /**
   * Returns all registered people, or the owners of `hosts`, sorted by name. Before showing them,
   * apply `personFor` to remove the hosts and times that the reader may not see.
   */
  list(hosts: readonly HostView[] = this.network.ownedViews()): readonly PersonDocument[] {
    if (hosts.length === 0) return [];

    const owners = ownersByMac(this.context.replica);
    const { awayAfterMs } = this.network.spans();
    const people = withRooms(personDocuments(hosts, owners, awayAfterMs), hosts, this.context);
    return withBuildings(people, hosts, this.rooms.known(), this.context.replica);
  }

  /** Works like `list` for one person. Returns undefined if nobody has this name. */
  get(name: string): PersonDocument | undefined {
    const macs = phonesOf(this.context.replica, name).map(({ key }) => key);
    return this.list(this.network.viewsOf(macs))[0];
  }

  /** Returns the names in `list`, without looking at any host. */
  names(): readonly string[] {
    return [...new Set(ownersByMac(this.context.replica).values())].sort();
  }

  /** Throws `Refused` for registrations that the sender may not make, or that would not work. */
  check(changes: readonly Change[], requester: Requester): void {
    const { replica } = this.context;
    checkPhones(replica, changes, requester);
    // A host can't both have an owner and be watched, because its alerts would reveal when that
    // person comes and goes.
    checkWatches(replica, changes);

    // A MAC address that several hosts share, as behind a Wi-Fi repeater, can't identify a person.
    for (const { key: mac, value } of phoneTable.writtenBy(changes)) {
      const isNew = value !== undefined && !ownersByMac(replica).has(mac);
      if (isNew && this.network.isShared(mac)) throw new Refused(409, refusal("mac-shared"));
    }
  }

  /** Returns the registration that the sender's cookie proves, unless they have asked too often. */
  findFormerRegistration({ cookie, clientKey }: RequestSender): CallerDocument["former"] {
    const { replica, clock } = this.context;
    const remembered = parseCookie(cookie);
    if (remembered === undefined) return undefined;
    if (!this.cookieChecks.take(1, { clientKey }, clock.monotonicMs())) return undefined;

    return formerRegistration(replica, remembered);
  }

  /** Looks up an IP address in the MAC-to-IP map. Returns undefined unless one host has it now. */
  caller(ip: string): CallingHost | undefined {
    const found = this.network.viewsAt(ip).filter(({ state }) => state === "here");
    return found.length === 1 ? this.callerAt(ip, found[0]?.mac) : undefined;
  }

  /**
   * Whether a Pi, or a router that reports its hosts to the Pis, can see the hosts in the network
   * of an address.
   */
  async isCovered(ip: string): Promise<boolean> {
    // Reports don't name their subnets, so this assumes the usual size.
    const subnet = `${ip}/${isIpv4(ip) ? 24 : 64}`;
    const isReported = this.network.sightings
      .reporters()
      .filter(({ state }) => state !== "silent")
      .some(({ hosts }) =>
        hosts.some(({ ips }) => ips.some((hostIp) => isInSubnet(hostIp, subnet))),
      );
    return isReported || (await this.network.hasPiNear(ip));
  }

  /**
   * Identifies the host that sent a request, if possible. It uses this Pi's neighbour table for its
   * own subnets, and the MAC-to-IP map for other subnets.
   */
  async hostOf({ from, ip, cookie }: RequestSender): Promise<CallingHost | undefined> {
    const { simulation } = this.context;

    // A request from this machine itself only has a host in a simulated office.
    if (from === "machine") return simulation && this.caller(simulation.machineIp);
    if (from !== "office" || ip === undefined) return undefined;
    return (await this.network.office.isNear(ip))
      ? this.callerAt(ip, await this.network.scan.macAt(ip))
      : this.identifyRemoteHost(ip, cookie);
  }

  /**
   * Identifies a host in another subnet. The map can be minutes old, so someone else may have the
   * IP address by now. A registered host must therefore prove its identity with the code in its
   * cookie, unless it has only just registered.
   */
  private identifyRemoteHost(ip: string, cookie: string | undefined): CallingHost | undefined {
    const { replica, clock } = this.context;
    const host = this.caller(ip);
    if (host === undefined) return undefined;

    const nowMs = clock.monotonicMs();
    // A host without an owner is recorded as a newcomer now, so it always passes the next check.
    if (host.owner === undefined) setNewest(this.newcomers, host.mac, nowMs, NEWCOMERS_MAX);
    if (nowMs - (this.newcomers.get(host.mac) ?? -Infinity) <= NEWCOMER_MS) return host;

    const code = phoneTable.get(replica, host.mac)?.code;
    return code !== undefined && code === parseCookie(cookie)?.code ? host : undefined;
  }

  private callerAt(ip: string, mac: string | undefined): CallingHost | undefined {
    if (mac === undefined) return undefined;
    return { mac, ip, owner: ownersByMac(this.context.replica).get(mac) };
  }
}
