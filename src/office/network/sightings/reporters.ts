// Reads the current reporters (routers and access points) and their hosts from the replica.
//
// A reporter can send to any Pi, so several Pis may have rows for it. Each report gets a higher
// version number, and the row with the highest version wins. Removing a reporter hides all versions
// so far, so it reappears with its next report.
//
// The functions that are wrapped in `ofTables` cache their result until one of those tables
// changes.

import { parseMac } from "#base/mac";
import { oncePer } from "#base/once-per";
import { visibleText } from "#base/text/visible-text";
import { type Millis, SECOND_MS } from "#base/time/time";
import { parseHostIp } from "#firmware-bridge/network/arp-table";
import type { NodeContext } from "#mesh/node-context";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import type { HeardRow } from "#mesh/tables/single-writer-table";
import { unreachedMs } from "../../nodes/contact.ts";
import { plainName } from "./lines.ts";
import {
  type ReportedHost,
  type ReporterRecord,
  removedReporterTable,
  reportedHostsTable,
  reporterTable,
} from "./tables.ts";

/** A reporter is silent after this many intervals. This allows one lost and one late report. */
const SILENT_INTERVALS = 2.5;
const SILENT_SLACK_MS = 10 * SECOND_MS;

/** A router or an access point, with its current state as this Pi sees it. */
export interface Reporter extends ReporterRecord {
  readonly key: string;
  /** The time since this Pi heard of its last report. */
  readonly ageMs: Millis;
  readonly hosts: readonly ReportedHost[];
}

/** Returns all reporters that haven't been removed, sorted by key. */
export function currentReporters({
  replica,
  self,
  clock,
}: Pick<NodeContext, "replica" | "self" | "clock">): readonly Reporter[] {
  const nowMs = clock.monotonicMs();
  return lastReports(replica).map(({ key, value, origin, heardMs }) => {
    const ageMs = nowMs - heardMs;
    // An offline Pi's row can arrive here long after it was written, and must not look fresh. It
    // therefore counts as at least as old as our last contact with that Pi.
    const quietMs = Math.max(ageMs, unreachedMs(replica, self, nowMs, origin));
    const isSilent = quietMs > value.intervalMs * SILENT_INTERVALS + SILENT_SLACK_MS;
    return {
      ...value,
      key,
      name: visibleText(value.name),
      state: isSilent ? "silent" : value.state,
      ageMs,
      hosts: hostsByReporter(replica).get(key) ?? [],
    };
  });
}

/** Returns the version at which an administrator removed a reporter, or 0 if none has. */
export function removedVersion(replica: Replica, reporter: string): number {
  return removedReporterTable.get(replica, reporter)?.version ?? 0;
}

/** Returns the winning row of `reporterTable` for each reporter. */
export const lastReports = ofTables([reporterTable, removedReporterTable], (replica) =>
  latestOfEachKey(reporterTable.rows(replica)).filter(
    ({ key, value }) => value.version > removedVersion(replica, key),
  ),
);

/** A reporter's hosts are split into groups, one per row. Returns each group's winning row. */
export const currentGroups = ofTables([reportedHostsTable, removedReporterTable], (replica) =>
  latestOfEachKey(reportedHostsTable.rows(replica)).filter(
    ({ key, value }) => value.version > removedVersion(replica, key.reporter),
  ),
);

const hostsByReporter = ofTables([reportedHostsTable, removedReporterTable], (replica) => {
  const groups = Map.groupBy(currentGroups(replica), ({ key }) => key.reporter);
  return new Map(
    [...groups].map(([key, rows]) => [key, rows.flatMap(({ value }) => validHosts(value.hosts))]),
  );
});

/** Drops malformed addresses and sanitises names. The result is cached for each stored list. */
const validHosts = oncePer((hosts: readonly ReportedHost[]): readonly ReportedHost[] =>
  hosts
    .filter(({ mac }) => parseMac(mac) === mac)
    .map((host) => ({
      ...host,
      ips: host.ips.filter((ip) => parseHostIp(ip) === ip),
      name: host.name && plainName(host.name),
      maker: host.maker && visibleText(host.maker),
    })),
);

function latestOfEachKey<Row extends HeardRow<unknown, { readonly version: number }>>(
  rows: readonly Row[],
): readonly Row[] {
  const latestLast = rows.toSorted(
    (left, right) =>
      compareTexts(left.entry.key, right.entry.key) ||
      left.value.version - right.value.version ||
      compareTexts(left.origin, right.origin),
  );
  return [...new Map(latestLast.map((row) => [row.entry.key, row])).values()];
}
