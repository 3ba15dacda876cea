// Finds and reports the hosts of one subnet. Every Pi in the subnet watches the kernel's neighbour
// table (the ARP cache), but only one of them, the scanner, probes for hosts. `HostScan` calls
// these methods regularly:
// - `choose` decides whether this Pi is the scanner.
// - `listSenders` offers the probes and lookups that are due.
// - `read` collects the answers from the neighbour table.
// - `publish` decides which hosts are here, and tells the other Pis.
//
// A proof is a confirmed entry in that table, and a miss is an unanswered probe. A scanner that
// gets no replies at all is deaf. The sweep probes all addresses in turn, and a hint is an address
// where a host may just have appeared.
//
// Separate networks can use the same address range. Another Pi in this subnet is "near" if it is
// known to be on our network, and "far" if our probes have failed to find it.

import { isLinkLocal } from "#base/ip";
import type { Hash } from "#base/rendezvous";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { type Neighbour, parseHostIp } from "#firmware-bridge/network/arp-table";
import type { LocalNetworks } from "#firmware-bridge/network/port";
import type { NodeContext } from "#mesh/node-context";
import { silentNodes } from "../../nodes/contact.ts";
import { Coverage, membersBySubnet } from "../coverage.ts";
import { type HostReport, reportsByMac } from "../reports.ts";
import { PI_MACS_MAX, type SubnetRecord, subnetTable } from "../tables.ts";
import type { Sender } from "./arp-pace.ts";
import { type ProbeBudget, Probes } from "./arp-probes.ts";
import { addressCount, Sweep } from "./arp-sweep.ts";
import { findDueProbes } from "./due-probes.ts";
import { Hints } from "./hints.ts";
import { HostPublisher, type PublishingRules } from "./host-publisher.ts";
import { KnownHosts } from "./known-hosts.ts";
import { NameLookups } from "./name-lookups.ts";
import { isPrivate, isWired, type OwnSubnet, sourceFor } from "./own-subnets.ts";
import { Peers, rankScanners } from "./peers.ts";

/** A quick scan covers a /24 in eight turns, with up to 200 ARP packets per second. */
const QUICK_PROBES_PER_TURN = 32;
/** Pis that start together wait this long to learn of each other, so that only one scans. */
const SETTLE_MS = 10 * SECOND_MS;
/** Hints and the sweep skip an address whose last proof is at most this old. */
const FRESH_MS = MINUTE_MS;
/** The scanner probes its router after this much silence, and is deaf after twice as much. */
const SILENCE_MS = MINUTE_MS;
/**
 * The first sweep's progress is published in steps of this size. A Pi that takes over repeats at
 * most this many addresses.
 */
const PROGRESS_STEP = 16;

export interface ScanRules extends PublishingRules {
  /** The subnets in which this Pi may send probes. */
  readonly scan: "all" | "private" | "none";
  /** Whether the last read of the neighbour table failed. */
  readonly isUnreadable: boolean;
  readonly hash: Hash;
  readonly networks: LocalNetworks;
  /** Whether other Pis exist that this one has not had time to reach. */
  readonly awaitsContact: boolean;
  /**
   * Whether someone has asked for a scan and is waiting for its result. The first sweep then starts
   * at once, runs faster, and covers the whole subnet even if that has been swept before.
   */
  readonly isQuick: boolean;
}

export class SubnetScan {
  readonly hosts: KnownHosts;
  /** Undefined while this Pi has no address in the subnet. */
  own: OwnSubnet | undefined;
  /** When this Pi last had an address in the subnet. */
  ownMs: Millis;
  isScanner = false;
  private readonly probes = new Probes((ip) => this.send(ip));
  private readonly newHostHints = new Hints();
  /** Hints from the addresses of hosts that are here. Another host may have such an address now. */
  private readonly presentHostHints = new Hints();
  private readonly sweep: Sweep;
  private readonly peers: Peers;
  /** The addresses of other Pis whose probes are waiting for a turn. */
  private readonly duePeerIps = new Set<string>();
  private readonly publisher: HostPublisher;
  private readonly names: NameLookups;
  private listening: { readonly addressKey: string; stop(): void } | undefined;
  private routerIp: string | undefined;
  private routerAskedMs: Millis = -Infinity;
  /** Since when this Pi has been able to scan here, or undefined if it isn't. */
  private ableSinceMs: Millis | undefined;
  /** When `isJudging` was last true. */
  private judgedMs: Millis = -Infinity;
  /** Whether this Pi decides which hosts have left, because it is the scanner and isn't deaf. */
  private isJudging = false;
  private hasScanned = false;
  /** When this Pi last had proof of any other host. */
  private heardMs: Millis = -Infinity;
  private readonly context: NodeContext;
  readonly subnet: string;
  private readonly rules: ScanRules;

  /** `aheadMs` is the office's time minus the monotonic time. */
  constructor(context: NodeContext, subnet: string, rules: ScanRules, aheadMs: Millis) {
    this.context = context;
    this.subnet = subnet;
    this.rules = rules;
    this.hosts = new KnownHosts(rules);
    this.peers = new Peers(this.hosts);
    this.sweep = new Sweep(subnet, () => this.knownIps(), context.random);
    this.publisher = new HostPublisher(context, subnet, this.hosts, rules);
    this.names = new NameLookups(this.hosts, rules.networks, context.counters, (mac) =>
      this.publisher.mayShare(mac),
    );
    this.ownMs = context.clock.monotonicMs();

    const stored = subnetTable.get(context.replica, context.self, subnet);
    if (!rules.isQuick) this.sweep.continueFrom(stored?.sweptUpTo ?? 0);
    this.peers.routerMac = stored?.routerMac;
    for (const report of this.reports()) {
      if (report.by === context.self) this.inherit(report, aheadMs);
    }
  }

  /** Whether this Pi may scan here. */
  get isAble(): boolean {
    return this.ableSinceMs !== undefined;
  }

  /** The share of the first sweep that is done, from 0 to 1. */
  get progress(): number {
    return this.sweep.isFirst ? this.sweep.sweptUpTo / addressCount(this.subnet) : 1;
  }

  /** How urgently the neighbour table is needed for the answers to probes. */
  get awaitedAnswers(): "soon" | "later" | "none" {
    if (this.duePeerIps.size > 0 || this.probes.awaits("free", "guess")) return "soon";
    return this.probes.awaits("main", "spare") ? "later" : "none";
  }

  /** Updates this Pi's addresses, decides whether it is the scanner, and publishes its role. */
  choose(ownSubnet: OwnSubnet | undefined, nowMs: Millis): void {
    this.own = ownSubnet;
    if (ownSubnet !== undefined) this.ownMs = nowMs;
    this.ableSinceMs = this.findObstacle() === undefined ? (this.ableSinceMs ?? nowMs) : undefined;

    this.isScanner = this.isFirstChoice(nowMs);
    this.hasScanned ||= this.isScanner;
    this.listen();
    this.writeRole(nowMs);
  }

  /** Processes this subnet's part of the neighbour table, as it was at `readMs`. */
  read(neighbours: readonly Neighbour[], routers: readonly string[], readMs: Millis): void {
    const { hosts, own } = this;
    const { proofs, missed } = this.probes.read(neighbours, readMs);
    for (const proof of proofs) {
      hosts.prove(proof, readMs);
      this.heardMs = Math.max(this.heardMs, proof.provedMs);
    }
    for (const { mac, ip } of own?.addresses ?? []) {
      if (mac !== undefined) hosts.prove({ mac, ip, provedMs: readMs }, readMs);
    }

    // `sourceFor` returns our own address that reaches an IP address directly, if there is one.
    // Ignore link-local routers, which would match every subnet, even one that has no router.
    this.routerIp = routers.find((ip) => own && !isLinkLocal(ip) && sourceFor(ip, own));
    const router = neighbours.find(({ ip }) => ip === this.routerIp);
    if (router !== undefined) {
      this.peers.routerMac = router.mac;
      hosts.byMac.get(router.mac)?.markShared(readMs);
    }

    this.names.read(neighbours, this.routerIp);

    if (this.isDeaf(readMs)) return;
    for (const ip of missed) hosts.holderOf(ip)?.miss(ip, readMs);
  }

  /** Decides which hosts are here, and tells the other Pis. */
  publish(aheadMs: Millis): void {
    const { hosts } = this;
    const nowMs = this.context.clock.monotonicMs();
    const wasJudging = this.isJudging;
    this.isJudging = this.isScanner && !this.isDeaf(nowMs);

    // Hosts that were gone may have returned while this Pi wasn't probing them.
    if (this.isJudging && !wasJudging) {
      for (const host of hosts.byMac.values()) if (host.state === "gone") host.recheck();
    }
    if (this.isScanner) this.takeOver(aheadMs, nowMs);

    if (this.isJudging) this.judgedMs = nowMs;
    if (this.isJudging) hosts.detectDepartures(nowMs);
    else hosts.expireUnconfirmed(nowMs, this.judgedMs);
    hosts.forgetOld(nowMs);

    this.writeRole(nowMs);
    this.publisher.publish(aheadMs);
  }

  /**
   * Lists the parts of this scan that may have something to send now. Probes are also charged to a
   * budget that limits the subnet's broadcasts: "main" can use the whole rate, "guess" a third, and
   * "spare" what the guesses leave.
   */
  listSenders(nowMs: Millis): readonly Sender[] {
    const { own, probes, sweep } = this;
    const sender = (name: string, priority: Sender["priority"], send: Sender["send"]) => {
      return { id: `${this.subnet} ${name}`, priority, send };
    };

    const peers = sender("peers", "urgent", () => this.probePeer(nowMs));
    if (!this.isScanner || own === undefined) return [peers];
    if (this.rules.isQuick && sweep.isFirst) {
      return [peers, sender("sweep", "urgent", () => this.sweepQuickly(nowMs))];
    }

    const hosts = [...this.hosts.byMac.values()];
    const due = findDueProbes(hosts, this.rules, nowMs, (ip) => this.mayAsk(ip));
    const probe = (ips: readonly string[], budget: ProbeBudget) =>
      this.probeFirst(ips, budget, nowMs);

    // A series is a run of probes so close together that even a sleeping phone would answer one.
    // "keep-in" probes a registered host that is halfway to counting as gone.
    const probeForPresence = () =>
      probe([...this.dueRouter(nowMs), ...due("series")], "main") ||
      probe([...due("new-series"), ...due("keep-in")], "main") ||
      // The previous host at these addresses didn't answer, so look for a new one.
      [...probes.unsettled].some(([ip, budget]) => probe([ip], budget)) ||
      probe(this.newHostHints.due(nowMs), "guess");

    // These are the uncertain hosts, and registered hosts that may be back at their last address.
    const probeUncertain = () =>
      probe([...due("recheck"), ...due("check"), ...due("last-address")], "spare") ||
      probe(this.presentHostHints.due(nowMs), "spare");

    // Repeated lookups would take half of the turns away from the first sweep.
    const lookUpName = () => this.names.lookUpNext(sweep.isFirst ? "new" : "all", own, nowMs);

    return [
      peers,
      sender("presence", "urgent", probeForPresence),
      sender("checks", "routine", probeUncertain),
      sender("names", "routine", lookUpName),
      sender("sweep", "routine", () => this.sweepNext(nowMs)),
    ];
  }

  stop(): void {
    this.listening?.stop();
    this.listening = undefined;
  }

  private probePeer(nowMs: Millis): boolean {
    const [ip] = this.duePeerIps;
    if (ip === undefined) return false;

    this.duePeerIps.delete(ip);
    this.probes.ask(ip, "free", nowMs);
    return true;
  }

  /** Probes the sweep's next address that has no fresh proof. Returns false if none is due. */
  private sweepNext(nowMs: Millis): boolean {
    const { probes, sweep } = this;
    const budget = sweep.isFirst ? "free" : "main";

    while (probes.allows(budget, nowMs)) {
      const ip = sweep.next(nowMs);
      if (ip === undefined) return false;

      const isFresh = nowMs - probes.provedMs(ip) <= FRESH_MS;
      if (!isFresh && this.probeFirst([ip], budget, nowMs)) return true;
    }
    return false;
  }

  /** Probes many addresses in one turn. Only `up --scan` does this, because a switch may object. */
  private sweepQuickly(nowMs: Millis): boolean {
    for (let count = 0; count < QUICK_PROBES_PER_TURN && this.sweep.isFirst; count++) {
      this.sweepNext(nowMs);
    }
    return true;
  }

  /** Returns the reason why this Pi can't scan the subnet, or undefined if it can. */
  private findObstacle(): SubnetRecord["role"] | undefined {
    const { scan, isUnreadable } = this.rules;
    if (this.own === undefined) return "left";
    if (isUnreadable) return "unreadable";
    if (scan === "none") return "off";
    return scan === "private" && !isPrivate(this.own.main.ip) ? "public" : undefined;
  }

  /**
   * Whether nothing replies to this Pi. Misses don't count then, so that a loose cable doesn't show
   * everyone as away. A router is expected to reply, even to a Pi that has just taken over and has
   * never heard from it. Without a router, long silences are normal.
   */
  private isDeaf(nowMs: Millis): boolean {
    if (this.routerIp === undefined) return this.heardMs === -Infinity;
    return nowMs - this.heardMs > 2 * SILENCE_MS;
  }

  /** Returns the router's address if it is due for a probe, which tests whether this Pi is deaf. */
  private dueRouter(nowMs: Millis): readonly string[] {
    const isSilent = nowMs - this.heardMs > SILENCE_MS;
    const isDue = isSilent && nowMs - this.routerAskedMs > SILENCE_MS / 3;
    return isDue && this.routerIp !== undefined ? [this.routerIp] : [];
  }

  /**
   * Whether this Pi should scan, because no better candidate is in the same network. It probes a
   * better candidate whose network isn't known yet.
   */
  private isFirstChoice(nowMs: Millis): boolean {
    const { self, replica } = this.context;
    const { isQuick } = this.rules;
    if (this.ableSinceMs === undefined) return false;

    const silent = new Set(silentNodes(replica, self, nowMs));
    const members = membersBySubnet(replica).get(this.subnet) ?? [];
    for (const peer of members) {
      // Copy the peer's progress, so that the first sweep isn't repeated if the peer is removed.
      if (!isQuick && this.peers.isNear(peer)) this.sweep.continueFrom(peer.sweptUpTo);
    }

    const online = members.filter(({ pi }) => !silent.has(pi));
    for (const peer of rankScanners(online, this.rules.hash)) {
      if (peer.pi === self) break;
      const ip = parseHostIp(peer.ip ?? "");
      if (this.peers.claimProbe(peer, nowMs) && ip) this.duePeerIps.add(ip);
      if (!this.peers.isFar(peer, nowMs)) return false;
    }

    if (this.isScanner || isQuick) return true;
    return nowMs - this.ableSinceMs >= SETTLE_MS && !this.rules.awaitsContact;
  }

  /** Takes over the newer reports of other Pis in this network, mainly the previous scanner. */
  private takeOver(aheadMs: Millis, nowMs: Millis): void {
    const { context, peers, subnet } = this;
    const coverage = new Coverage(context);
    const sameNetworkPeers = (membersBySubnet(context.replica).get(subnet) ?? [])
      .filter(({ pi }) => pi !== context.self)
      // Another active scanner must be known to be near. Any other Pi only has to show no sign of
      // being in another network, because it may be offline.
      .filter((peer) =>
        coverage.isScanning(peer.pi, subnet)
          ? peers.isNear(peer)
          : peers.mayInheritFrom(peer, nowMs),
      );
    const pis = new Set(sameNetworkPeers.map(({ pi }) => pi));

    for (const report of this.reports()) {
      const host = this.hosts.byMac.get(report.mac);
      if (!pis.has(report.by) || report.version <= (host?.version ?? -1)) continue;
      if (host?.state !== "here") this.inherit(report, aheadMs);
      else {
        // We see this host ourselves, so keep our own evidence, and verify the reported addresses.
        host.version = report.version;
        for (const ip of report.ips) this.hint(ip);
      }
    }
  }

  private inherit(report: HostReport, aheadMs: Millis): void {
    const nowMs = this.context.clock.monotonicMs();
    this.hosts.inherit(report, Math.max(0, nowMs + aheadMs - report.seenWallMs), nowMs);
  }

  private reports(): readonly HostReport[] {
    const allReports = [...reportsByMac(this.context.replica).values()].flat();
    return allReports.filter(({ subnet }) => subnet === this.subnet);
  }

  /** Listens for hints while this Pi is the scanner, and starts again if its address changes. */
  private listen(): void {
    const main = this.isScanner ? this.own?.main : undefined;
    const addressKey = main && `${main.interface} ${main.ip}`;
    if (addressKey === this.listening?.addressKey) return;

    this.stop();
    if (main === undefined || addressKey === undefined) return;
    this.listening = { addressKey, stop: this.rules.networks.listen(main, (ip) => this.hint(ip)) };
  }

  private hint(ip: string): void {
    const nowMs = this.context.clock.monotonicMs();
    if (nowMs - this.probes.provedMs(ip) <= FRESH_MS && this.hosts.holderOf(ip)) return;
    if (this.own === undefined || sourceFor(ip, this.own) === undefined) return;

    const host = this.hosts.holderOf(ip);
    const isKnown = host?.state === "here" && host.misses === 0;
    (isKnown ? this.presentHostHints : this.newHostHints).add(ip, nowMs);
  }

  private mayAsk(ip: string): boolean {
    const { own, probes } = this;
    return own !== undefined && !probes.isPending(ip) && sourceFor(ip, own) !== undefined;
  }

  /** Probes the first address that can be probed, budget permitting. Returns whether it did. */
  private probeFirst(ips: readonly string[], budget: ProbeBudget, nowMs: Millis): boolean {
    if (!this.probes.allows(budget, nowMs)) return false;

    const ip = ips.find((candidate) => this.mayAsk(candidate));
    if (ip === undefined) return false;

    const address = this.hosts.holderOf(ip)?.addresses.find((known) => known.ip === ip);
    if (address !== undefined) address.askedMs = nowMs;
    if (ip === this.routerIp) this.routerAskedMs = nowMs;
    this.newHostHints.markProbed(ip, nowMs);
    this.presentHostHints.markProbed(ip, nowMs);
    this.probes.ask(ip, budget, nowMs);
    return true;
  }

  /** Sends a probe only within the subnet, because addresses come from strangers and other Pis. */
  private send(ip: string): void {
    const from = this.own && sourceFor(ip, this.own);
    if (from !== undefined) this.rules.networks.ask(ip, from);
  }

  private knownIps(): readonly string[] {
    const members = membersBySubnet(this.context.replica).get(this.subnet) ?? [];
    const hosts = [...this.hosts.byMac.values()].flatMap(({ addresses }) => addresses);
    const ips = [...members, ...hosts, { ip: this.routerIp }].flatMap(({ ip }) => ip ?? []);
    return ips.filter((ip) => !isLinkLocal(ip));
  }

  private writeRole(nowMs: Millis): void {
    const { context, own, subnet, sweep } = this;
    const stored = subnetTable.get(context.replica, context.self, subnet);
    const macs = new Set(own?.addresses.flatMap(({ mac }) => mac ?? []));
    const isDeaf = this.hasScanned && !sweep.isFirst && this.isDeaf(nowMs);
    const progress = sweep.sweptUpTo - (sweep.isFirst ? sweep.sweptUpTo % PROGRESS_STEP : 0);
    const workingRole = this.isScanner ? "scanning" : "ready";

    const record: SubnetRecord = {
      role: this.findObstacle() ?? (isDeaf ? "deaf" : workingRole),
      ip: own?.main.ip,
      macs: [...macs].slice(0, PI_MACS_MAX),
      wired: own !== undefined && isWired(own.main) ? 1 : undefined,
      routerMac: this.peers.routerMac,
      sweptUpTo: this.isScanner ? progress : (stored?.sweptUpTo ?? 0),
    };
    const isSame =
      stored && subnetTable.encode(stored).join() === subnetTable.encode(record).join();
    if (!isSame) subnetTable.set(context, subnet, record);
  }
}
