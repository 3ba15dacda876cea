import type { Change } from "../../base/change.ts";
import { isInSubnet } from "../../base/ip.ts";
import { isPrivateMac } from "../../base/mac.ts";
import { setNewest } from "../../base/set-newest.ts";
import { MINUTE_MS, type Millis } from "../../base/time/time.ts";
import type { CallingHost, RequestSender } from "../../feature/caller.ts";
import type { ChangeAsker } from "../../feature/feature.ts";
import { instant } from "../../feature/fields.ts";
import { Refused } from "../../feature/operation.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { nodeName } from "../nodes/nodes.ts";
import { parseCookie } from "./cookie.ts";
import { Coverage, membersBySubnet } from "./coverage.ts";
import { type HostView, hostViews, type PresenceSpans } from "./network.ts";
import { withRooms } from "./person-room.ts";
import { checkPhones, checkWatches, ownersByMac } from "./phones.ts";
import { personDocuments } from "./presence.ts";
import { type NameRequests, requestedNames } from "./requests.ts";
import type { HostDocument, PersonDocument, SubnetDocument } from "./schemas.ts";
import type { HostSearch } from "./search/host-search.ts";
import { labelTable, phoneTable } from "./tables.ts";

/** Why a MAC address can't be registered. */
export const SHARED_MAC =
  "several devices use this MAC address, for example behind a Wi-Fi repeater or a router: " +
  "connect the phone to the office's Wi-Fi directly, then register it";

/** A host that registers from another subnet has this long to fetch its cookie. Guesses. */
const NEWCOMER_MS = 2 * MINUTE_MS;
const NEWCOMERS_MAX = 256;

/** Lists who is in, and which hosts are on the network. */
export class People {
  /** The host that programs on this Pi stand for. Only the demo sets it. */
  ownMachine = (): CallingHost | undefined => undefined;
  /** When each host in another subnet last sent a request while it had no owner, by MAC. */
  private readonly newcomers = new Map<string, Millis>();

  constructor(
    private readonly context: NodeContext,
    readonly search: HostSearch,
    readonly requests: NameRequests,
    private readonly spans: () => PresenceSpans,
  ) {}

  list(): readonly PersonDocument[] {
    const owners = ownersByMac(this.context.replica);
    if (owners.size === 0) return [];

    const hosts = this.hosts();
    return withRooms(personDocuments(hosts, owners, this.spans().awayAfterMs), hosts, this.context);
  }

  /** The hosts on the network, with their owners and names. */
  network(): readonly HostDocument[] {
    const { replica } = this.context;
    const owners = ownersByMac(replica);
    const requested = requestedNames(replica);
    const members = [...membersBySubnet(replica).values()].flat();
    const pis = new Map(members.flatMap(({ pi, macs }) => macs.map((mac) => [mac, pi])));
    const routers = new Set(members.map(({ routerMac }) => routerMac));

    return this.hosts().map(({ mac, ips, subnet, state, reason, stay, maker, ...host }) => {
      const person = owners.get(mac);
      const label = labelTable.get(replica, mac);
      const pi = pis.get(mac);
      const requestedFor = requested.get(mac);
      return {
        mac,
        ip: ips[0] ?? null,
        ips,
        subnet: subnet ?? null,
        state,
        ...(reason && { reason }),
        last_seen: stay === undefined ? null : instant(stay.seenWallMs),
        ...(maker && { maker }),
        private_address: isPrivateMac(mac),
        ...(label && { name: label.name }),
        // Two halves of a divided office can each have allowed one of the two.
        ...(label?.watched && person === undefined && { watched: true }),
        ...(person && { person }),
        ...(pi && { pi: nodeName(replica, pi) }),
        ...(routers.has(mac) && { router: true }),
        ...(requestedFor && { requested_for: requestedFor }),
        ...(host.isShared && { shared: true }),
        seen_by: host.seenBy,
      };
    });
  }

  /** The hosts whose absence is an alert. */
  watched(): readonly HostDocument[] {
    const hasAny = labelTable.rows(this.context.replica).some(({ value }) => value.watched);
    return hasAny ? this.network().filter(({ watched }) => watched) : [];
  }

  subnets(): readonly SubnetDocument[] {
    return new Coverage(this.context).documents();
  }

  /** Throws `Refused` for registrations that the sender may not make, or that would not work. */
  check(changes: readonly Change[], asker: ChangeAsker): void {
    const { replica } = this.context;
    checkPhones(replica, changes, asker);
    checkWatches(replica, changes);
    for (const { key: mac, value } of phoneTable.writtenBy(changes)) {
      const isNew = value !== undefined && !ownersByMac(replica).has(mac);
      if (isNew && this.isShared(mac)) throw new Refused(409, SHARED_MAC);
    }
  }

  /** The host that the map shows at an address now. Undefined if two networks have one there. */
  caller(ip: string): CallingHost | undefined {
    const found = this.hosts().filter(({ state, ips }) => state === "here" && ips.includes(ip));
    return found.length === 1 ? this.callerAt(ip, found[0]?.mac) : undefined;
  }

  /** The host that sent a request. In another subnet, the Pi that searches there knows it. */
  async hostOf({ from, ip, cookie }: RequestSender): Promise<CallingHost | undefined> {
    if (from === "machine") return this.ownMachine();
    if (from !== "office" || ip === undefined) return undefined;
    return (await this.isNear(ip))
      ? this.callerAt(ip, await this.search.macAt(ip))
      : this.farCaller(ip, cookie);
  }

  /** Whether an address is on a network of this Pi, and not behind a router. */
  isNear(ip: string): Promise<boolean> {
    return this.search.isNear(ip);
  }

  /** Whether any working Pi is in the network of an address. */
  async hasPiNear(ip: string): Promise<boolean> {
    const subnets = new Coverage(this.context).subnetsWithPi();
    return subnets.some((subnet) => isInSubnet(ip, subnet)) || (await this.isNear(ip));
  }

  /** Whether several hosts use a MAC address, so that nobody can register it. */
  isShared(mac: string): boolean {
    return this.search.isShared(mac) || this.hosts().some((one) => one.mac === mac && one.isShared);
  }

  private hosts(): readonly HostView[] {
    return hostViews(this.context, this.spans());
  }

  /**
   * The map can be minutes old, and somebody else may have the address by now. So a registered
   * host counts only with its code, which it has in its cookie unless it has just registered.
   */
  private farCaller(ip: string, cookie: string | undefined): CallingHost | undefined {
    const { replica, clock } = this.context;
    const host = this.caller(ip);
    if (host === undefined) return undefined;

    const nowMs = clock.monotonicMs();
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
