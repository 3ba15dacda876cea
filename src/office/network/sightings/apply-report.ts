// Applies a new report to a reporter's list of hosts. The hosts in the report are here, and those
// that it leaves out are gone once they have been missing for long enough.
//
// A reporter is a router or an access point, and `before` is its state after its previous report. A
// host's stay lasts from its arrival until it leaves.

import { isIpv4 } from "#base/ip";
import type { Millis } from "#base/time/time";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { ListedHost } from "./lines.ts";
import type { Reporter } from "./reporters.ts";
import { REPORTED_IPS_MAX, type ReportedHost } from "./tables.ts";

/** A report that has just arrived. */
export interface ArrivedReport {
  readonly listed: readonly ListedHost[];
  /** The manufacturers that were just looked up, by MAC address. */
  readonly makers: ReadonlyMap<string, string | undefined>;
  /** The time of the report, counted from the reporter's first report. */
  readonly elapsedMs: Millis;
  /** The time of the report on the office's clock. */
  readonly wallMs: Millis;
  /** How long a host can be missing before it counts as gone (the setting `away_after`). */
  readonly awayAfterMs: Millis;
  /** Returns when a host's stay began, if the office already knows that it is here. */
  stayingSince(mac: string): Millis | undefined;
}

/**
 * Returns the listed hosts, followed by the other hosts in `before`. A host that is listed as
 * before keeps an identical record, so it doesn't have to be written again.
 */
export function nextHosts(before: Reporter | undefined, report: ArrivedReport): ReportedHost[] {
  const linesByMac = Map.groupBy(report.listed, ({ mac }) => mac);
  const takenIps = new Set(report.listed.map(({ ip }) => ip));
  const known = new Map(before?.hosts.map((host) => [host.mac, host]));
  // A host keeps its earlier IP addresses, except those that this report gives to another host.
  const unclaimedIps = (host: ReportedHost | undefined) =>
    host?.ips.filter((ip) => !takenIps.has(ip)) ?? [];

  const hosts = [...linesByMac].map(([mac, lines]): ReportedHost => {
    const host = known.get(mac);
    const ips = [...new Set(lines.flatMap(({ ip }) => ip ?? []))].sort(ipv4First);
    const listedNames = lines.flatMap((line) => line.name ?? []).sort();
    const name = listedNames[0] ?? host?.name;
    const continuesStay =
      host !== undefined && before !== undefined && isStaying(host, before, report);
    return {
      mac,
      state: "here",
      ips: ips.length > 0 ? ips.slice(0, REPORTED_IPS_MAX) : unclaimedIps(host),
      name,
      maker: host?.maker ?? report.makers.get(mac),
      sinceWallMs: continuesStay ? host.sinceWallMs : (report.stayingSince(mac) ?? report.wallMs),
    };
  });
  if (before === undefined) return hosts;

  const missing = [...known.values()].filter(({ mac }) => !linesByMac.has(mac));
  return [
    ...hosts,
    ...missing.map((host) =>
      updateMissingHost({ ...host, ips: unclaimedIps(host) }, before, report),
    ),
  ];
}

/** Whether a listed host continues its stay, rather than arriving again. */
function isStaying(host: ReportedHost, before: Reporter, report: ArrivedReport): boolean {
  // "reporting" means that there was no gap in the reports. Otherwise, or if the host wasn't here,
  // it must have been listed recently. Without `lastListed`, it was in the previous report.
  if (host.state === "here" && before.state === "reporting") return true;
  return report.wallMs - (host.lastListed ?? before).wallMs <= report.awayAfterMs;
}

/**
 * Updates a host that the report doesn't list. Phones sleep, so a host is only gone when it has
 * been missing for `away_after`.
 */
function updateMissingHost(
  host: ReportedHost,
  before: Reporter,
  report: ArrivedReport,
): ReportedHost {
  if (host.state === "gone") return host;

  // A host without `lastListed` was still listed in the previous report.
  const { elapsedMs, wallMs } = host.lastListed ?? before;
  if (before.state !== "reporting") {
    // There was a gap in the reports, so we don't know when the host left. Restart its countdown
    // halfway, which gives it half of `awayAfterMs` to reappear.
    const restartMs = Math.max(0, Math.floor(report.elapsedMs - report.awayAfterMs / 2));
    return { ...host, state: "unchecked", lastListed: { elapsedMs: restartMs, wallMs } };
  }

  const isGone = report.elapsedMs - elapsedMs >= report.awayAfterMs;
  return { ...host, state: isGone ? "gone" : host.state, lastListed: { elapsedMs, wallMs } };
}

function ipv4First(left: string, right: string): number {
  return Number(isIpv4(right)) - Number(isIpv4(left)) || compareTexts(left, right);
}
