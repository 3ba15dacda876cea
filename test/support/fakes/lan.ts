// A switched network on virtual time, with the neighbour table of Linux as arp(7) describes it.
// Hosts never talk to a Pi by themselves. `test/office/network/ordinary-network.ts` has the real
// thing.

import { isInSubnet, isLinkLocal } from "#base/ip";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Neighbour } from "#firmware-bridge/network/arp-table";
import type { LocalNetworks, OwnAddress } from "#firmware-bridge/network/port";

/** The kernel asks three times, a second apart. */
const TRIES = 3;
/** It trusts a host for 15 to 45 s. The longest does us no favours. */
const REACHABLE_MS = 45 * SECOND_MS;
/** It waits this long before it asks a host that is in its table. */
const DELAY_MS = 5 * SECOND_MS;
/** Above this many entries, it drops those that were not used for a minute. */
const TABLE_KEPT = 128;
const UNUSED_MS = 60 * SECOND_MS;

export interface LanHost {
  readonly mac: string;
  ips: readonly string[];
  /** A sleeping phone misses requests. By default it answers all. */
  answers?: (atMs: Millis) => boolean;
  mdnsName?: () => string | undefined;
  dnsName?: string;
}

export class FakeLan {
  readonly hosts = new Set<LanHost>();
  /** The time of each broadcast that a Pi caused. */
  readonly broadcasts: Millis[] = [];
  /** Each probe of a Pi. */
  readonly probes: { readonly by: FakeMachine; readonly ip: string; readonly atMs: Millis }[] = [];
  /** Each question of a Pi for a name. */
  readonly lookups: { by: FakeMachine; server: string; atMs: Millis }[] = [];
  nameServers: readonly string[] = [];
  readonly listeners = new Set<(ip: string) => void>();
  readonly subnet: string;
  readonly nowMs: () => Millis;
  readonly router: LanHost | undefined;

  constructor(subnet: string, nowMs: () => Millis, router?: LanHost) {
    this.subnet = subnet;
    this.nowMs = nowMs;
    this.router = router;
    if (router !== undefined) this.hosts.add(router);
  }

  /** Connects a host that sends nothing. */
  add(mac: string, ...ips: readonly string[]): LanHost {
    const host = { mac, ips };
    this.hosts.add(host);
    return host;
  }

  /** An mDNS packet with this sender, true or false. */
  sendMdns(ip: string): void {
    for (const listener of this.listeners) listener(ip);
  }
}

interface Link {
  readonly lan: FakeLan;
  readonly host: LanHost;
  readonly address: OwnAddress;
}

interface TableEntry {
  readonly link: Link;
  mac: string | undefined;
  confirmedMs: Millis;
  usedMs: Millis;
  /** The times of the requests that are still to be sent. */
  requests: Millis[];
}

/** The network side of a Pi. */
export class FakeMachine implements LocalNetworks {
  /** True: its cable has a link, but nothing passes. */
  isDeaf = false;
  /** Set it to make reading the neighbour table fail. */
  failure: string | undefined;
  private links: Link[] = [];
  private readonly table = new Map<string, TableEntry>();
  private readonly stops = new Set<() => void>();

  join(lan: FakeLan, mac: string, ip: string, name = "eth0"): void {
    const address = { interface: name, mac, ip, subnet: lan.subnet };
    this.links.push({ lan, host: lan.add(mac, ip), address });
  }

  /** Pulls all cables. */
  leave(): void {
    for (const { lan, host } of this.links) lan.hosts.delete(host);
    this.links = [];
    this.table.clear();
  }

  endProcess(): void {
    for (const stop of this.stops) stop();
  }

  /** A host opens a connection to this machine. */
  hear(lan: FakeLan, { mac, ips }: LanHost): void {
    const link = this.links.find((one) => one.lan === lan);
    const nowMs = lan.nowMs();
    for (const ip of ips) {
      if (link) this.table.set(ip, { link, mac, confirmedMs: nowMs, usedMs: nowMs, requests: [] });
    }
  }

  addresses(): readonly OwnAddress[] {
    return this.links.map(({ address }) => address);
  }

  async routers(): Promise<readonly string[]> {
    return this.links.flatMap(({ lan }) => lan.router?.ips[0] ?? []);
  }

  async routerMac(_ip: string, from: OwnAddress): Promise<string | undefined> {
    const { lan } = this.links.find(({ address }) => address.ip === from.ip) ?? {};
    const isUp = lan?.router !== undefined && lan.hosts.has(lan.router);
    return isUp ? lan.router?.mac : undefined;
  }

  async neighbours(): Promise<readonly Neighbour[]> {
    if (this.failure !== undefined) throw new Error(this.failure);
    const neighbours: Neighbour[] = [];
    for (const [ip, entry] of this.table) {
      this.catchUp(ip, entry);
      const { link, mac, confirmedMs, usedMs, requests } = entry;
      const nowMs = link.lan.nowMs();
      const isUnused = nowMs - usedMs > UNUSED_MS && this.table.size > TABLE_KEPT;
      const agoMs = Math.floor((nowMs - confirmedMs) / SECOND_MS) * SECOND_MS;

      if (requests.length === 0 && (mac === undefined || isUnused)) this.table.delete(ip);
      else if (mac)
        neighbours.push({ mac, ip, interface: link.address.interface, confirmedMs: agoMs });
    }
    return neighbours;
  }

  ask(ip: string, from: OwnAddress): void {
    const link = this.links.find(({ address }) => address.ip === from.ip);
    if (link === undefined || !(isInSubnet(ip, from.subnet) || isLinkLocal(ip))) {
      throw new Error(`a probe of ${ip} would go to a router`);
    }
    const nowMs = link.lan.nowMs();
    link.lan.probes.push({ by: this, ip, atMs: nowMs });

    const empty = { link, mac: undefined, confirmedMs: -Infinity, usedMs: nowMs, requests: [] };
    const entry: TableEntry = this.table.get(ip) ?? empty;
    this.table.set(ip, entry);
    this.catchUp(ip, entry);
    entry.usedMs = nowMs;

    const isTrusted = entry.mac !== undefined && nowMs - entry.confirmedMs < REACHABLE_MS;
    if (isTrusted || entry.requests.length > 0) return;
    const firstMs = nowMs + (entry.mac === undefined ? 0 : DELAY_MS);
    // After the last request, the kernel waits a second before it gives up.
    entry.requests = Array.from({ length: TRIES + 1 }, (_, at) => firstMs + at * SECOND_MS);
    this.catchUp(ip, entry);
  }

  listen(at: OwnAddress, onSender: (ip: string) => void): () => void {
    const lan = this.links.find(({ address }) => address.ip === at.ip)?.lan;
    const listener = (ip: string) => !this.isDeaf && onSender(ip);
    const stop = () => void lan?.listeners.delete(listener);
    lan?.listeners.add(listener);
    this.stops.add(stop);
    return stop;
  }

  nameServers(): readonly string[] {
    return this.links.flatMap(({ lan }) => lan.nameServers);
  }

  async reverseName(ip: string, server: string): Promise<string | undefined> {
    const lan = this.links.find(({ address }) => isInSubnet(ip, address.subnet))?.lan;
    if (lan === undefined) throw new Error(`a look-up of ${ip} would go to a router`);
    lan.lookups.push({ by: this, server, atMs: lan.nowMs() });

    const host = [...lan.hosts].find(({ ips }) => ips.includes(ip));
    return server === `${ip}:5353` ? host?.mdnsName?.() : host?.dnsName;
  }

  async makerOf(mac: string): Promise<string | undefined> {
    return mac.startsWith("3c:2a:f4") ? "Brother Industries, LTD." : undefined;
  }

  /** Sends the requests that were due. One for a known host goes only to its MAC address. */
  private catchUp(ip: string, entry: TableEntry): void {
    const { lan } = entry.link;
    while ((entry.requests[0] ?? Infinity) <= lan.nowMs()) {
      const atMs = entry.requests.shift() ?? 0;
      if (entry.requests.length === 0) {
        entry.mac = undefined;
        return;
      }

      if (entry.mac === undefined) lan.broadcasts.push(atMs);
      const host = [...lan.hosts].find(
        ({ mac, ips }) => ips.includes(ip) && (entry.mac ?? mac) === mac,
      );
      if (host === undefined || this.isDeaf || host.answers?.(atMs) === false) continue;
      entry.mac = host.mac;
      entry.confirmedMs = atMs;
      entry.requests = [];
    }
  }
}
