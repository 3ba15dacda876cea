// Shares what this Pi knows about the hosts of one subnet, by writing reports to `hostTable`.
//
// The "scanner", which is the one Pi that probes the subnet, reports every host. Another Pi only
// reports a host while it knows more than the others, so that the number of entries doesn't grow
// with the number of Pis. Changes such as a new state or address are called "news", and are written
// promptly. Mere updates of times can wait.
// - A "stay" lasts from a host's arrival until it leaves.
// - `provedMs` is when this Pi last confirmed a host, and `heardMs` is when it received a report.
// - A new scanner "inherits" the earlier reports. Their hosts are "unchecked" until it has evidence
//   of its own.
// - A report's `version` orders observations without relying on clocks. Lists of reports are always
//   sorted newest first.

import { HOUR_MS, MINUTE_MS, type Millis, WALL_MS_MAX } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { NodeContext } from "#mesh/node-context";
import { Coverage } from "../coverage.ts";
import { type HostReport, reportsByMac } from "../reports.ts";
import { type HostRecord, hostTable, MAKER_LENGTH_MAX, VERSION_MAX } from "../tables.ts";
import type { KnownHost } from "./known-host.ts";
import { HOSTS_MAX, type HostRules, type KnownHosts } from "./known-hosts.ts";

/** How outdated a report's times may get. They matter if the Pi fails or its clock is set. */
const REGISTERED_LAG_MS = 10 * MINUTE_MS;
const UNREGISTERED_LAG_MS = HOUR_MS;
/** The rate limit for updates of times. It is enough for 1,000 hosts, 50 of them registered. */
const UPDATES_PER_SECOND = 0.5;
const UPDATES_BURST = 15;
/** The rate limit for news about unregistered hosts, of which anyone can fake any number. */
const NEWS_PER_SECOND = 1;
const NEWS_BURST = 2 * HOSTS_MAX;

export interface PublishingRules extends HostRules {
  /** Which hosts to share with the other Pis. */
  readonly record: "all" | "registered" | "none";
}

/** The values that stay the same during one call of `publish`. */
interface Round {
  readonly nowMs: Millis;
  /** Converts a monotonic time to the office's wall-clock time. */
  toWallMs(monotonicMs: Millis): Millis;
  readonly coverage: Coverage;
  readonly isScanner: boolean;
}

/** A stay that was already reported when this Pi found the host, and that may still go on. */
interface EarlierStay {
  readonly sinceWallMs: Millis;
  /** If the host arrives after this time, it begins a new stay. */
  readonly untilWallMs: Millis;
}

export class HostPublisher {
  private readonly updates = new TokenBucket(UPDATES_PER_SECOND, UPDATES_BURST);
  private readonly news = new TokenBucket(NEWS_PER_SECOND, NEWS_BURST);
  /** For each host, the stays that had been reported when it arrived at `arrivedMs`. */
  private readonly earlier = new WeakMap<
    KnownHost,
    { readonly arrivedMs: Millis; readonly stays: readonly EarlierStay[] }
  >();
  private readonly context: NodeContext;
  private readonly subnet: string;
  private readonly hosts: KnownHosts;
  private readonly rules: PublishingRules;

  constructor(context: NodeContext, subnet: string, hosts: KnownHosts, rules: PublishingRules) {
    this.context = context;
    this.subnet = subnet;
    this.hosts = hosts;
    this.rules = rules;
  }

  /** Brings the reports up to date. `aheadMs` is the office's time minus the monotonic time. */
  publish(aheadMs: Millis): void {
    const { context, subnet } = this;
    const coverage = new Coverage(context);
    const round: Round = {
      nowMs: context.clock.monotonicMs(),
      toWallMs: (atMs) => Math.round(Math.min(WALL_MS_MAX, Math.max(0, atMs + aheadMs))),
      coverage,
      isScanner: coverage.isScanning(context.self, subnet),
    };

    const byMac = reportsByMac(context.replica);
    for (const host of this.hosts.byMac.values()) {
      this.publishHost(host, byMac.get(host.mac) ?? [], round);
    }
    this.wipeForgotten();
  }

  /** Deletes the reports of hosts that are forgotten or must not be shared, also from the files. */
  private wipeForgotten(): void {
    const { context, subnet } = this;
    const obsolete = hostTable
      .rowsIn(context.replica.state(context.self))
      .map(({ key }) => key)
      .filter((key) => key.subnet === subnet)
      .filter(({ mac }) => !this.hosts.byMac.has(mac) || !this.mayShare(mac));
    for (const key of obsolete) hostTable.delete(context, key);

    // Only rewrite the database file for hosts that must not be shared. Hosts are forgotten often,
    // and rewriting it each time would wear out the SD card.
    const isForbidden = obsolete.some(({ mac }) => !this.mayShare(mac));
    if (obsolete.length > 0) context.mesh.erase(isForbidden ? "file" : "log");
  }

  /** Whether the settings allow a report about a host. */
  mayShare(mac: string): boolean {
    const { record, registered } = this.rules;
    return record === "all" || (record === "registered" && registered.has(mac));
  }

  private publishHost(host: KnownHost, reports: readonly HostReport[], round: Round): void {
    const { context, subnet } = this;
    if (!this.mayShare(host.mac)) return;

    const key = { mac: host.mac, subnet };
    const ownReport = reports.find(
      (report) => report.by === context.self && report.subnet === subnet,
    );
    this.doubtIfMoved(host, reports, round);

    if (!this.isReportNeeded(host, ownReport, reports, round)) {
      if (ownReport !== undefined) hostTable.delete(context, key);
      return;
    }

    // Reuse a reported name, so that it survives a restart or a failover while the host sleeps.
    host.foundName ??= reports.find(({ foundName }) => foundName !== undefined)?.foundName;

    const record = this.buildRecord(host, ownReport, reports, round);
    const isRegistered = this.rules.registered.has(host.mac);
    const lagMs = isRegistered ? REGISTERED_LAG_MS : UNREGISTERED_LAG_MS;
    const isNews =
      ownReport === undefined || textWithoutTimes(ownReport) !== textWithoutTimes(record);

    // News about a registered host is always written. Everything else is rate limited.
    const isDue = isNews
      ? isRegistered || this.news.take(1, round.nowMs)
      : lagOf(ownReport, record) > lagMs && this.updates.take(1, round.nowMs);
    if (isDue) {
      host.version = record.version;
      hostTable.set(context, key, record);
    }
  }

  /**
   * Marks a host as doubted if it has since appeared in another subnet. A single unanswered probe
   * then confirms that it has left this one. Shared addresses are exempt, because a router is in
   * several subnets at once.
   */
  private doubtIfMoved(host: KnownHost, reports: readonly HostReport[], round: Round): void {
    if (host.state !== "here" || host.isShared(round.nowMs)) return;

    const hasMoved = reports.some(
      ({ subnet, state, by, version, heardMs }) =>
        subnet !== this.subnet &&
        state === "here" &&
        version > host.version &&
        heardMs > host.provedMs &&
        round.coverage.isInContact(by),
    );
    if (hasMoved) host.doubtedMs ??= round.nowMs;
  }

  /** Whether this Pi's report about a host adds anything to the reports of the other Pis. */
  private isReportNeeded(
    host: KnownHost,
    ownReport: HostReport | undefined,
    reports: readonly HostReport[],
    { coverage, isScanner }: Round,
  ): boolean {
    const isRegistered = this.rules.registered.has(host.mac);
    const hasOwnReport = ownReport !== undefined;

    // An unchecked host is already covered by the report that the scanner inherited. That report
    // disappears if its Pi is removed, so a registered host gets a new one anyway.
    if (isScanner) return host.state !== "unchecked" || hasOwnReport || isRegistered;
    // This Pi isn't the scanner, so it leaves new unregistered hosts to the Pi that is.
    if (!hasOwnReport && !isRegistered && coverage.hasScanner(this.subnet)) return false;

    const others = reports.filter(
      (report) => report !== ownReport && coverage.isInContact(report.by),
    );
    const isFromScanner = ({ by, subnet }: HostReport) => coverage.isScanning(by, subnet);
    const isNewerThanOwn = (other: HostReport) =>
      !hasOwnReport || reports.indexOf(other) < reports.indexOf(ownReport);

    // Report an absent host only if no Pi has, and keep that report until another replaces it.
    if (host.state !== "here") {
      const replaces = (other: HostReport) =>
        isNewerThanOwn(other) || (isFromScanner(other) && other.version >= host.version);
      return hasOwnReport ? !others.some(replaces) : reports.length === 0;
    }

    // If better reports already show the host as here, only report an address that they all lack,
    // and that this Pi has confirmed since they arrived.
    const betterReports = others.filter(
      (report) =>
        report.state === "here" &&
        report.subnet === this.subnet &&
        (isFromScanner(report) || isNewerThanOwn(report)),
    );
    if (betterReports.length === 0) return true;

    return host
      .shownAddresses()
      .some(({ ip, provedMs }) =>
        betterReports.every(
          (other) => other.shared !== 1 && !other.ips.includes(ip) && provedMs > other.heardMs,
        ),
      );
  }

  private buildRecord(
    host: KnownHost,
    ownReport: HostReport | undefined,
    reports: readonly HostReport[],
    round: Round,
  ): HostRecord {
    const ips = host.shownAddresses().map(({ ip }) => ip);

    // The version increases when the host arrives or gets a new address.
    const needsNewVersion =
      host.state === "here" &&
      (ownReport?.state !== "here" || ips.some((ip) => !ownReport.ips.includes(ip)));
    const nextVersion = Math.min(VERSION_MAX, Math.max(host.version, reports[0]?.version ?? 0) + 1);

    const seenWallMs = host.inherited?.seenWallMs ?? round.toWallMs(host.provedMs);
    const sinceWallMs =
      host.state === "here"
        ? this.findStayStart(host, reports, round)
        : (host.inherited ?? ownReport)?.sinceWallMs;
    return {
      state: host.state,
      ips,
      version: needsNewVersion ? nextVersion : host.version,
      sinceWallMs: sinceWallMs ?? seenWallMs,
      seenWallMs,
      maker: host.maker?.slice(0, MAKER_LENGTH_MAX),
      foundName: host.foundName,
      shared: host.isShared(round.nowMs) ? 1 : undefined,
    };
  }

  /**
   * Returns when a host's stay began. A restart, a failover or a walk to another floor continues
   * the earlier stay. The time is recomputed on each call, because the clock can be set after the
   * host was found.
   */
  private findStayStart(host: KnownHost, reports: readonly HostReport[], round: Round): Millis {
    const { arrivedMs } = host;
    let earlier = this.earlier.get(host);
    if (earlier?.arrivedMs !== arrivedMs) {
      earlier = { arrivedMs, stays: reports.map((report) => this.stayOf(report, round)) };
      this.earlier.set(host, earlier);
    }

    const arrivedWallMs = round.toWallMs(arrivedMs);
    const continued = earlier.stays.filter(({ untilWallMs }) => arrivedWallMs <= untilWallMs);
    return Math.min(arrivedWallMs, ...continued.map(({ sinceWallMs }) => sinceWallMs));
  }

  /**
   * Returns a report's stay. It has no end while an online Pi reports the host as here. Otherwise,
   * it ends `awayAfterMs` after the host was last seen, allowing for that time being outdated
   * unless the host was reported as gone.
   */
  private stayOf({ state, by, sinceWallMs, seenWallMs }: HostReport, round: Round): EarlierStay {
    if (state === "here" && round.coverage.isInContact(by)) {
      return { sinceWallMs, untilWallMs: Infinity };
    }
    const lagMs = state === "gone" ? 0 : REGISTERED_LAG_MS;
    return { sinceWallMs, untilWallMs: seenWallMs + lagMs + this.rules.awayAfterMs };
  }
}

/** Serialises everything in a report except its times, for comparison. */
function textWithoutTimes({ state, ips, version, maker, foundName, shared }: HostRecord): string {
  const name = JSON.stringify([foundName?.name, foundName?.source]);
  return `${state} ${ips.join()} ${version} ${maker} ${name} ${shared}`;
}

/** Returns how far the times of the stored report are from the current ones. */
function lagOf(stored: HostRecord, current: HostRecord): Millis {
  return Math.max(
    Math.abs(current.seenWallMs - stored.seenWallMs),
    Math.abs(current.sinceWallMs - stored.sinceWallMs),
  );
}
