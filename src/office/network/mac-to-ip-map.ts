// Computes the map of MAC addresses to IP addresses.
//
// Each Pi only writes its own reports about hosts, so they replicate without conflicts. This file
// combines them into one view for each MAC address. Pis that have the same entries, and are in
// contact with the same Pis, compute the same map.
//
// A report's `by` is the Pi that wrote it, and its `version` increases when the host arrives or
// gets a new address. `Coverage` knows which Pis are online, and which is each subnet's scanner.

import type { NodeId } from "#base/id";
import { isIpv4, isLinkLocal } from "#base/ip";
import { compareStamps } from "#base/time/hlc";
import type { Millis } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { Coverage } from "./coverage.ts";
import { type HostReport, registeredMacs, reportsByMac } from "./reports.ts";
import type { FoundName, HostDocument, UnknownReason } from "./schemas.ts";

/** The timeouts after which a silent host is gone, and after which it is forgotten. */
export interface PresenceSpans {
  /** A host is gone after it has not answered for this long. */
  readonly awayAfterMs: Millis;
  /** A host that is not registered is forgotten after it was not seen for this long. */
  readonly keepMs: Millis;
}

/** The combined view of all reports about one host. */
export interface HostView {
  readonly mac: string;
  readonly state: HostDocument["state"];
  readonly reason?: UnknownReason;
  /** IPv4 before IPv6, and the newest first. */
  readonly ips: readonly string[];
  readonly subnet?: string;
  /** When the host last arrived, and when it was last seen. Missing if it was never seen. */
  readonly stay?: { readonly sinceWallMs: Millis; readonly seenWallMs: Millis };
  readonly maker?: string | undefined;
  readonly foundName?: FoundName | undefined;
  /** Whether several hosts use this MAC address, for example behind a Wi-Fi repeater. */
  readonly isShared: boolean;
  readonly seenBy: readonly NodeId[];
  /** The names of the routers and access points whose reports determined the state. */
  readonly reportedBy?: readonly string[];
  /** The building that those reports name. It may not be one of the office's buildings. */
  readonly reportedBuilding?: string | undefined;
}

interface StateDecision extends Pick<HostView, "state" | "reason"> {
  /** The reports that the decision is based on, newest first. */
  readonly reports: readonly HostReport[];
}

/**
 * Returns every host that is reported or registered, sorted by MAC address. With `macs`, it ignores
 * all other hosts, including their claims to IP addresses (see `withRivals`).
 */
export function hostViews(
  context: Pick<NodeContext, "replica" | "self" | "clock">,
  { awayAfterMs, keepMs }: PresenceSpans,
  macs?: ReadonlySet<string>,
): readonly HostView[] {
  const coverage = new Coverage(context);
  const registered = registeredMacs(context.replica);
  const byMac = reportsByMac(context.replica);

  // An offline Pi can't delete its expired reports, so ignore them here.
  const oldestWallMs = context.clock.wallMs() - keepMs;
  const isUnexpired = ({ mac, by, seenWallMs }: HostReport) =>
    registered.has(mac) || coverage.isInContact(by) || seenWallMs >= oldestWallMs;

  const decisions = new Map<string, StateDecision>();
  for (const mac of [...(macs ?? new Set([...byMac.keys(), ...registered]))].sort()) {
    const reports = (byMac.get(mac) ?? []).filter(isUnexpired);
    if (reports.length === 0 && !registered.has(mac)) continue;
    decisions.set(mac, decideHostState(reports, coverage, awayAfterMs));
  }

  const holdsAddress = resolveIpConflicts(decisions.values(), coverage);
  return [...decisions].map(([mac, decision]) => buildHostView(mac, decision, holdsAddress));
}

/**
 * Decides a host's state from its reports, which must be sorted newest first. The host is here if
 * any online Pi says so. It is only gone if a Pi that is still scanning says so in a report of the
 * latest version, because the host may have turned up elsewhere since an older one.
 */
function decideHostState(
  hostReports: readonly HostReport[],
  coverage: Coverage,
  awayAfterMs: Millis,
): StateDecision {
  const [latest] = hostReports;
  if (latest === undefined) {
    return { state: "unknown", reason: coverage.whyUnseen(awayAfterMs), reports: [] };
  }

  const here = hostReports.filter(({ state, by }) => state === "here" && coverage.isInContact(by));
  if (here.length > 0) return { state: "here", reports: here };

  const latestReports = hostReports.filter(({ version }) => version === latest.version);
  const gone = latestReports.find(
    ({ state, by, subnet }) => state === "gone" && coverage.isScanning(by, subnet),
  );
  if (gone !== undefined) return { state: "gone", reports: [gone] };

  // If a scanner has recently gone offline and another Pi has taken over its subnet, keep using its
  // last report, so that its hosts don't briefly become unknown.
  const recent = latestReports.filter(
    ({ by, subnet }) => coverage.unreachedMs(by) <= awayAfterMs && coverage.hasScanner(subnet),
  );
  const wasHere = recent.find(({ state }) => state === "here");
  if (wasHere !== undefined) return { state: "here", reports: [wasHere] };

  const wasGone = recent.find(
    ({ state, by, subnet }) => state === "gone" && coverage.isLostScanner(by, subnet),
  );
  if (wasGone !== undefined) return { state: "gone", reports: [wasGone] };

  return { state: "unknown", reason: coverage.whyUnknown(latest.subnet), reports: [latest] };
}

type HoldsAddress = (report: HostReport, ip: string) => boolean;

/**
 * Returns a function that tells whether a reported host still has an IP address. If several hosts
 * were seen with the same address, a host that is here wins, and then the later report. A host that
 * a scanner currently sees always keeps its address, because two networks can use the same range.
 */
function resolveIpConflicts(decisions: Iterable<StateDecision>, coverage: Coverage): HoldsAddress {
  const bestClaimByIp = new Map<string, { readonly rank: number; readonly report: HostReport }>();
  const confirmedByScanner = new Set<HostReport>();

  for (const { state, reports } of decisions) {
    for (const report of reports) {
      const isFromScanner = coverage.isScanning(report.by, report.subnet);
      if (isFromScanner && report.state === "here") confirmedByScanner.add(report);

      let rank = state === "here" ? 1 : 0;
      if (confirmedByScanner.has(report)) rank += 1;

      for (const ip of report.ips) {
        const best = bestClaimByIp.get(ip);
        const isBetter =
          best === undefined ||
          rank > best.rank ||
          (rank === best.rank && compareStamps(report.stamp, best.report.stamp) > 0);
        if (isBetter) bestClaimByIp.set(ip, { rank, report });
      }
    }
  }

  return (report, ip) =>
    confirmedByScanner.has(report) || bestClaimByIp.get(ip)?.report.mac === report.mac;
}

function buildHostView(
  mac: string,
  { reports, ...decision }: StateDecision,
  holdsAddress: HoldsAddress,
): HostView {
  const [latest] = reports;
  if (latest === undefined) return { mac, ...decision, ips: [], isShared: false, seenBy: [] };

  const currentIps = reports.flatMap((report) =>
    report.ips.filter((ip) => holdsAddress(report, ip)),
  );
  return {
    mac,
    ...decision,
    ips: [...new Set(currentIps)].sort((left, right) => usefulness(right) - usefulness(left)),
    subnet: latest.subnet,
    stay: {
      sinceWallMs: Math.min(...reports.map(({ sinceWallMs }) => sinceWallMs)),
      seenWallMs: Math.max(...reports.map(({ seenWallMs }) => seenWallMs)),
    },
    maker: reports.find(({ maker }) => maker !== undefined)?.maker,
    foundName: reports.find(({ foundName }) => foundName !== undefined)?.foundName,
    isShared: reports.some(({ shared }) => shared === 1),
    seenBy: [...new Set(reports.map(({ by }) => by))],
  };
}

/** Ranks addresses by how likely people are to want them: IPv4 highest, link-local lowest. */
function usefulness(ip: string): number {
  if (isLinkLocal(ip)) return 0;
  return isIpv4(ip) ? 2 : 1;
}
