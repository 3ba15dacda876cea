// The replicated tables for reporters (routers and access points) and the hosts that they report.
//
// `lists` names the live lists that dashboards receive again when a table changes. `isRoutine`
// allows a short delay for that, and `isSavedSeldom` lets saving to disk wait for 15 minutes.

import * as v from "valibot";
import { many, nested, oneOf, optional, record, text, uint } from "#base/bytes/tlv";
import { HOUR_MS, WALL_MS_MAX } from "#base/time/time";
import { keyOfParts, nameKey, numberKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { IP_BYTES_MAX, LABEL_BYTES_MAX, MAC_BYTES, VERSION_MAX } from "../tables.ts";

const TEXT_BYTES_MAX = 256;
export const INTERVAL_MS_MAX = HOUR_MS;

const reporterRecord = record({
  name: text(1, TEXT_BYTES_MAX),
  /**
   * Increases with each report, whichever Pi receives it, so the latest wins even if clocks are
   * wrong.
   */
  version: uint(2, VERSION_MAX),
  /** "awaited" means that the Pi has restarted since the report, and can't tell its age. */
  state: oneOf(3, ["reporting", "awaited", "silent"] as const),
  /** The expected time between two reports. */
  intervalMs: uint(4, INTERVAL_MS_MAX),
  /** The sum of the times between the reports. It measures durations without a wall clock. */
  elapsedMs: uint(5, WALL_MS_MAX),
  wallMs: uint(6, WALL_MS_MAX),
  /** The building in which all of its hosts are, as the reporter spelled it. */
  building: optional(text(7, TEXT_BYTES_MAX)),
});
export type ReporterRecord = Parameters<typeof reporterRecord.encode>[0];

/**
 * Describes the last report that a Pi received from each reporter. If a report's hosts haven't
 * changed, this is the only table that is written.
 */
export const reporterTable = singleWriterTable({
  name: "reporter",
  key: nameKey,
  record: reporterRecord,
  afterRestart: (reporter): ReporterRecord =>
    reporter.state === "silent" ? reporter : { ...reporter, state: "awaited" },
  lists: ["reporters"],
  isRoutine: true,
  isSavedSeldom: true,
});

export const REPORTED_IPS_MAX = 4;

const reportedHostRecord = record({
  mac: text(1, MAC_BYTES),
  /** "unchecked" means that the host was here before a gap in the reports, but not since. */
  state: oneOf(2, ["here", "gone", "unchecked"] as const),
  /** The host's addresses, starting with IPv4. */
  ips: many(text(3, IP_BYTES_MAX), REPORTED_IPS_MAX),
  name: optional(text(4, LABEL_BYTES_MAX)),
  maker: optional(text(5, TEXT_BYTES_MAX)),
  sinceWallMs: uint(6, WALL_MS_MAX),
  /** When the host was last listed. This is only set once a report leaves the host out. */
  lastListed: optional(
    nested(7, record({ elapsedMs: uint(1, WALL_MS_MAX), wallMs: uint(2, WALL_MS_MAX) })),
  ),
});
export type ReportedHost = Parameters<typeof reportedHostRecord.encode>[0];

/** A reporter's hosts share this many rows, because a row per host would exceed a Pi's quota. */
export const HOST_GROUPS = 32;
export const GROUP_HOSTS_MAX = 128;

/**
 * The hosts of each reporter. The row with the highest version wins, whichever Pi wrote it, so a
 * reporter can switch to another Pi without its hosts being written again.
 */
export const reportedHostsTable = singleWriterTable({
  name: "reported-hosts",
  key: keyOfParts({ reporter: nameKey, group: numberKey(HOST_GROUPS - 1) }),
  record: record({
    version: uint(1, VERSION_MAX),
    hosts: many(nested(2, reportedHostRecord), GROUP_HOSTS_MAX),
  }),
  lists: ["network", "people"],
  isSavedSeldom: true,
});

/** The reporters that an administrator removed. Their rows up to this version no longer count. */
export const removedReporterTable = lwwMap({
  name: "removed-reporter",
  key: nameKey,
  schema: v.object({
    name: v.pipe(v.string(), v.maxLength(TEXT_BYTES_MAX)),
    version: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(VERSION_MAX)),
  }),
  log: ["name"],
  example: { key: "router", value: { name: "Router", version: 1 } },
  lists: ["network", "people", "reporters"],
});

export const REPORTER_TABLES = [reporterTable, reportedHostsTable, removedReporterTable];
