// The replicated tables of the network feature. They hold each Pi's reports about hosts and
// subnets, and the owners and names that people have given to hosts.
//
// In a `singleWriterTable`, each Pi has its own rows, and the first number in a field such as
// `uint(3, MAX)` identifies that field in the binary encoding. In an `lwwMap`, all Pis edit the
// same rows. There, `hasFields` merges concurrent edits field by field, `isPrivate` wipes replaced
// values from all disks, and `log` limits what the audit log records.

import * as v from "valibot";
import { many, nested, oneOf, optional, record, text, uint } from "#base/bytes/tlv";
import { isInSubnet } from "#base/ip";
import { WALL_MS_MAX } from "#base/time/time";
import { keyOfParts, singleKey, textKey, wordKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { hostLabel, NAME_SOURCES, personName, phoneCode } from "./schemas.ts";

/** The API's live lists that have to be refreshed when one of these tables changes. */
const lists = ["network", "people"];
const macKey = textKey((mac) => /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/.test(mac));
const subnetKey = textKey(
  (subnet) => /^[\da-f.:]+\/\d+$/.test(subnet) && isInSubnet(subnet.split("/")[0] ?? "", subnet),
);

export const MAC_BYTES = 17;
export const IP_BYTES_MAX = 45;
/**
 * The most addresses that are stored for a host. IPv6 privacy extensions give a host several, and a
 * router that answers for other hosts can have hundreds.
 */
export const HOST_IPS_MAX = 8;
export const MAKER_LENGTH_MAX = 60;
export const LABEL_BYTES_MAX = 63;
const UTF8_BYTES_MAX = 4;
/** Even 1,000 Pis that each wrote one report per second would need 30 years to reach this. */
export const VERSION_MAX = 2 ** 40;

const hostRecord = record({
  /** "gone" means that the host didn't answer probes, and "unchecked" that it wasn't probed. */
  state: oneOf(1, ["here", "gone", "unchecked"] as const),
  /** The host's addresses, newest first. */
  ips: many(text(2, IP_BYTES_MAX), HOST_IPS_MAX),
  /**
   * A logical clock. When the host arrives or gets a new address, the writer chooses a version
   * above all that it knows, so the later observation wins even if the wall clocks are wrong.
   */
  version: uint(3, VERSION_MAX),
  /** When the host arrived, and when it was last seen. These times don't decide its state. */
  sinceWallMs: uint(4, WALL_MS_MAX),
  seenWallMs: uint(5, WALL_MS_MAX),
  maker: optional(text(6, MAKER_LENGTH_MAX * UTF8_BYTES_MAX)),
  /** Set to 1 if several hosts use this MAC address, for example behind a Wi-Fi repeater. */
  shared: optional(uint(7, 1)),
  /** The name that the host itself uses on the network. */
  foundName: optional(
    nested(12, record({ name: text(1, LABEL_BYTES_MAX), source: oneOf(2, NAME_SOURCES) })),
  ),
});
export type HostRecord = Parameters<typeof hostRecord.encode>[0];

/**
 * Each Pi's reports about the hosts in its subnets. A report stays valid until its Pi changes it,
 * so an unchanged host causes hardly any writes.
 */
export const hostTable = singleWriterTable({
  name: "host",
  key: keyOfParts({ mac: macKey, subnet: subnetKey }),
  record: hostRecord,
  // Without a battery-backed clock, a Pi can't tell a restart from a weekend without power. Its
  // saved reports may be very old, so each host has to be probed again.
  afterRestart: (host) => ({ ...host, state: "unchecked" as const }),
  lists,
  isSavedSeldom: true,
});

/** A Pi can have several MAC addresses in one subnet, for example with both a cable and Wi-Fi. */
export const PI_MACS_MAX = 4;

const subnetRecord = record({
  /**
   * The Pi's part in scanning the subnet.
   * - `left`: it no longer has an address there.
   * - `off`: scanning is turned off.
   * - `public`: it may only scan private addresses, and these are public.
   * - `ready`: it could scan, but isn't the scanner.
   * - `scanning`: it is the scanner.
   * - `deaf`: it has scanned, but not even the router answered.
   * - `unreadable`: it can't read its neighbour table.
   */
  role: oneOf(1, ["left", "off", "public", "ready", "scanning", "deaf", "unreadable"] as const),
  ip: optional(text(2, IP_BYTES_MAX)),
  macs: many(text(3, MAC_BYTES), PI_MACS_MAX),
  wired: optional(uint(4, 1)),
  routerMac: optional(text(5, MAC_BYTES)),
  /**
   * The progress of the first full scan: all addresses before this offset in the subnet have been
   * probed.
   */
  sweptUpTo: uint(6),
  // Don't reuse the field number 7: saved rows may still have it.
});
export type SubnetRecord = Parameters<typeof subnetRecord.encode>[0];

/** The subnets of a Pi, such as `10.0.0.0/24`, and its part in scanning them. */
export const subnetTable = singleWriterTable({
  name: "subnet",
  key: subnetKey,
  record: subnetRecord,
  afterRestart: (subnet) => ({ ...subnet, role: "left" as const }),
  lists: [...lists, "subnets"],
});

const homeNetwork = record({
  subnet: text(1, IP_BYTES_MAX + "/128".length),
  routerMac: optional(text(2, MAC_BYTES)),
});
export type HomeNetwork = Parameters<typeof homeNetwork.encode>[0];
export const HOME_NETWORKS_MAX = 16;

/**
 * The networks in which a node first ran, if it isn't an installed Pi. This lets a laptop tell the
 * office from a café. See `office-networks.ts`.
 */
export const homeNetworksTable = singleWriterTable({
  name: "home-networks",
  key: singleKey,
  record: record({ networks: many(nested(1, homeNetwork), HOME_NETWORKS_MAX) }),
  durability: "durable",
});

/**
 * The owner of each registered host, and the code with which they can register another host under
 * the same name. `people/phones.ts` says who may change a row.
 */
export const phoneTable = lwwMap({
  name: "phone",
  key: macKey,
  schema: v.object({ person: personName, code: v.optional(phoneCode) }),
  isPrivate: () => true,
  log: "without key",
  hasFields: () => true,
  example: { key: "3c:22:fb:01:02:03", value: { person: "Ana" } },
  lists: [...lists, "rooms"],
});

/** The names of hosts, and which are watched. Rows are private, as a name can reveal a person. */
export const labelTable = lwwMap({
  name: "host-label",
  key: macKey,
  schema: hostLabel,
  isPrivate: () => true,
  log: "without key",
  hasFields: () => true,
  example: { key: "3c:2a:f4:01:02:03", value: { name: "Printer", watched: true } },
  lists,
});

/**
 * Requests to register a host under a name that is already taken, which an administrator has to
 * approve. A row refers to one of that person's registered hosts, so the name isn't stored twice.
 *
 * A request can be declined through any Pi, but only its own Pi can delete it. The declining Pi
 * therefore writes a row of its own that refers to no host. `version` is a logical clock, with which
 * a row replaces those that its Pi had seen for the same host.
 */
export const requestTable = singleWriterTable({
  name: "phone-request",
  key: macKey,
  record: record({ sameOwnerAs: text(1, MAC_BYTES), version: optional(uint(2, VERSION_MAX)) }),
  lists: ["network"],
});

const firstSeenRecord = record({
  /** A MAC address, or a subnet. A subnet counts as seen while a Pi scans it. */
  id: text(1, IP_BYTES_MAX),
  firstWallMs: uint(2, WALL_MS_MAX),
  /** The last day on which it was in the MAC-to-IP map, in days since 1970. */
  lastDay: uint(3),
});
export type FirstSeenRecord = Parameters<typeof firstSeenRecord.encode>[0];

/** A row per host would exceed a Pi's quota, so hosts are grouped by their last hex digit. */
export const FIRST_SEEN_GROUPS = [..."0123456789abcdef", "subnets"];
/** The most records in one group. They take 6.5 kB of the 8 kB that an entry can have. */
export const FIRST_SEEN_PER_GROUP_MAX = 200;

/** When hosts were first seen, including those that the MAC-to-IP map has forgotten. */
export const firstSeenTable = singleWriterTable({
  name: "first-seen",
  key: wordKey(FIRST_SEEN_GROUPS),
  record: record({ sightings: many(nested(1, firstSeenRecord), FIRST_SEEN_PER_GROUP_MAX) }),
  lists: ["network"],
  isSavedSeldom: true,
});

export const NETWORK_TABLES = [
  firstSeenTable,
  hostTable,
  subnetTable,
  homeNetworksTable,
  phoneTable,
  labelTable,
  requestTable,
];
