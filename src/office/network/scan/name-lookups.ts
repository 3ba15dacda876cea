// Finds the names of a subnet's hosts through reverse lookups. It asks both the host itself over
// mDNS and the office's DNS servers, and prefers the host's answer.

import type { Counters } from "#base/counters";
import { isIpv4 } from "#base/ip";
import { backoffMs } from "#base/time/backoff";
import { HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Neighbour } from "#firmware-bridge/network/arp-table";
import type { LocalNetworks } from "#firmware-bridge/network/port";
import { isPlainLabel, REJECTED_NAMES } from "../names.ts";
import type { FoundName } from "../schemas.ts";
import type { KnownHost } from "./known-host.ts";
import type { KnownHosts } from "./known-hosts.ts";
import { isPrivate, type OwnSubnet, sourceFor } from "./own-subnets.ts";

/** A host that has just started may not answer yet. The pause doubles with each attempt. */
const FIRST_PAUSE_MS = 30 * SECOND_MS;
/** How often a known name is looked up again. This limits how often a host can change it. */
const REFRESH_MS = HOUR_MS;
/** A host answers a query that is sent directly to this port (RFC 6762, section 5.5). */
const MDNS_PORT = 5353;
/** A Chromecast calls itself by a UUID, which would hide the name that the router knows. */
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;

export class NameLookups {
  /** For each host, the number of lookups so far, and when the next is due. */
  private readonly tries = new WeakMap<KnownHost, { count: number; nextMs: Millis }>();
  /**
   * The kernel's neighbour table, which maps IP addresses to MAC addresses. Only the hosts in it
   * are looked up, because reaching others would need a broadcast.
   */
  private neighbours: readonly Neighbour[] = [];
  private routerIp: string | undefined;
  private readonly hosts: KnownHosts;
  private readonly networks: LocalNetworks;
  private readonly counters: Counters;
  /** Whether the office's settings allow this Pi to report a host. */
  private readonly mayShare: (mac: string) => boolean;

  constructor(
    hosts: KnownHosts,
    networks: LocalNetworks,
    counters: Counters,
    mayShare: (mac: string) => boolean,
  ) {
    this.hosts = hosts;
    this.networks = networks;
    this.counters = counters;
    this.mayShare = mayShare;
  }

  /** Stores this subnet's part of the neighbour table for the next steps. */
  read(neighbours: readonly Neighbour[], routerIp: string | undefined): void {
    this.neighbours = neighbours.filter(({ ip }) => isIpv4(ip));
    this.routerIp = routerIp;
  }

  /**
   * Starts one lookup, and returns false if none is due. New hosts come first, and "new" leaves out
   * the others. Only the Pi that scans the subnet calls this.
   */
  lookUpNext(scope: "new" | "all", ownSubnet: OwnSubnet, nowMs: Millis): boolean {
    const due = this.neighbours.flatMap(({ mac, ip }) => {
      const host = this.hosts.byMac.get(mac);
      if (host?.state !== "here") return [];

      const { count = 0, nextMs = nowMs } = this.tries.get(host) ?? {};
      return nextMs <= nowMs && this.mayShare(mac) ? { host, ip, count } : [];
    });
    due.sort((left, right) => left.count - right.count);

    // Skip this Pi's own addresses and those behind a router, which have no source address.
    const next = due.find(({ ip }) => sourceFor(ip, ownSubnet) !== undefined);
    if (next === undefined || (scope === "new" && next.count > 0)) return false;

    void this.lookUp(next.host, next.ip, next.count, nowMs);
    return true;
  }

  private async lookUp(host: KnownHost, ip: string, count: number, nowMs: Millis): Promise<void> {
    const pauseMs = backoffMs(count, FIRST_PAUSE_MS, REFRESH_MS);
    const tried = { count: count + 1, nextMs: nowMs + pauseMs };
    this.tries.set(host, tried);

    // Skip DNS once the host has given its own name. Otherwise, the name would switch to the
    // router's version whenever the host sleeps.
    const servers = host.foundName?.source === "mdns" ? [] : this.dnsServers(ip);
    const answers = await Promise.all([
      this.ask(ip, `${ip}:${MDNS_PORT}`, "mdns"),
      ...servers.map((server) => this.ask(ip, server, "dns")),
    ]);

    const found = answers.find((answer) => answer !== undefined);
    // The address may have passed to another host while we waited.
    if (found === undefined || this.hosts.holderOf(ip) !== host) return;
    host.foundName = found;
    tried.nextMs = nowMs + REFRESH_MS;
  }

  /**
   * Returns the servers to ask, which are the first DNS server with a private address and the
   * router.
   *
   * Queries must stay in the office. So we avoid a DNS cache on this machine, which may forward
   * them to a public resolver. We also never look up a public address, because any server would
   * forward that query.
   */
  private dnsServers(ip: string): readonly string[] {
    if (!isPrivate(ip)) return [];

    const servers = new Set([this.networks.nameServers().find(isPrivate), this.routerIp]);
    return [...servers].flatMap((server) => (server && isPrivate(server) ? server : []));
  }

  private async ask(ip: string, server: string, source: FoundName["source"]) {
    const answer = await this.networks.reverseName(ip, server);
    // A router may repeat the address of a nameless host, which would then be called "192".
    if (answer === undefined || answer.startsWith(ip) || UUID.test(answer)) return undefined;

    const [name = ""] = answer.split(".");
    if (isPlainLabel(name)) return { name, source };

    // The name stays out of the log, because it can reveal a person.
    this.counters.add(REJECTED_NAMES, source);
    this.counters.warn("ignored an invalid host name", `from ${server}`, "debug");
    return undefined;
  }
}
