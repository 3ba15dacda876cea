// Builds and parses the DNS records that nodes exchange over mDNS. As usual in DNS-SD, a PTR record
// lists the node as an instance of our service, an SRV record gives its host name and port, a TXT
// record gives its ID and mesh, and an A or AAAA record gives its IP address.
//
// A "segment" is the local network on one interface. A "mesh tag" is a short ID of an office's
// mesh.

import { createHash } from "node:crypto";
import type { Answer } from "dns-packet";
import { type Address, addressOf, type NodeId, parseAddress, parseNodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { ADDRESSES_MAX } from "../protocol/overlay/parameters.ts";
import {
  ANY_MESH,
  type AnnouncedServer,
  type OfficeHost,
  type OtherMesh,
  type ServiceAnnouncement,
} from "./discovery-port.ts";
import { type InterfaceAddress, isLinkLocalAddress, isWithin, listensAt } from "./interfaces.ts";

/** The DNS-SD service type that nodes advertise (RFC 6763, section 4.1.2). */
export const SERVICE_TYPE = "_watercooler._tcp.local";
/** Tools query this name to list the service types of a LAN (RFC 6763, section 9). */
const SERVICE_TYPE_LIST = "_services._dns-sd._udp.local";
/**
 * The time to live (TTL) of our records, in seconds. RFC 6762, section 10 recommends this value for
 * records that contain a host name.
 */
export const TTL_S = 120;
/** The maximum number of records in one packet. Nodes never send more. */
export const RECORDS_MAX = 256;
const FINGERPRINT_DIGITS = 16;

/** One node as announced in a packet. */
export interface AdvertisedNode {
  readonly id: NodeId;
  /** The node's DNS-SD instance name. */
  readonly instance: string;
  readonly addresses: readonly Address[];
  /** The remaining TTL in seconds. A TTL of 0 means that the node is withdrawing its records. */
  readonly ttlS: number;
}

/** The nodes in a packet, and the number of malformed records. */
export interface AdvertisedNodes {
  readonly nodes: readonly AdvertisedNode[];
  readonly malformed: number;
  readonly others: readonly OtherMesh[];
}

/**
 * Returns the label that identifies a node in DNS names. We can't use the node ID itself, because
 * base58 is case-sensitive and DNS isn't, so the label is a hash in hexadecimal.
 */
export function fingerprintOf(id: NodeId): string {
  return createHash("sha256").update(id).digest("hex").slice(0, FINGERPRINT_DIGITS);
}

/**
 * How many digits of the mesh tag appear in the office's long host name. Two offices on one LAN
 * rarely have the same four digits.
 */
const TAG_DIGITS = 4;

/**
 * Returns the two host names that all nodes of a mesh answer to. The short name is easy to
 * remember. The long name includes part of the mesh tag, which distinguishes it from other meshes
 * on the same LAN.
 */
export function officeHostNames(
  name: string,
  meshTag: string,
): readonly [short: string, long: string] {
  return [`${name}.local`, `${name}-${meshTag.slice(0, TAG_DIGITS)}.local`];
}

export function instanceOf(id: NodeId): string {
  return `${fingerprintOf(id)}.${SERVICE_TYPE}`;
}

/**
 * Returns this node's records for one segment, or an empty list if the node doesn't listen there.
 * The records contain no personal data.
 */
export function recordsOf(
  announcement: ServiceAnnouncement,
  segment: InterfaceAddress,
  office?: OfficeHost,
): readonly Answer[] {
  const { id, meshTag, port, host, version } = announcement;
  if (port === undefined || !listensAt(host, segment.address)) return [];
  const instance = instanceOf(id);
  const target = `${fingerprintOf(id)}.local`;
  const common = { ttl: TTL_S, flush: true };
  const text = [`id=${id}`, `mesh=${meshTag}`, `v=${version}`];
  if (office !== undefined) text.push(`name=${office.name}`, `since=${office.sinceS()}`);
  const type = segment.family === "IPv4" ? "A" : "AAAA";
  // PTR records are shared with other nodes, so they must not have the cache-flush bit (RFC 6762,
  // section 10.2).
  return [
    { type: "PTR", name: SERVICE_TYPE, ttl: TTL_S, data: instance },
    { type: "SRV", name: instance, ...common, data: { port, target } },
    { type: "TXT", name: instance, ...common, data: text },
    { type, name: target, ...common, data: segment.address },
    { type: "PTR", name: SERVICE_TYPE_LIST, ttl: TTL_S, data: SERVICE_TYPE },
  ];
}

/** Builds a PTR record for the known-answer list of a query (RFC 6762, section 7.1). */
export function knownAnswer(instance: string, ttlS: number): Answer {
  return { type: "PTR", name: SERVICE_TYPE, ttl: ttlS, data: instance };
}

/** Whether two records are equal except for their time to live. */
export function isSameRecord(left: Answer, right: Answer): boolean {
  if (left.type !== right.type || lower(left.name) !== lower(right.name)) return false;
  return contentOf(left) === contentOf(right);
}

export function ttlOf(record: Answer): number {
  const ttl = (record as { ttl?: unknown }).ttl;
  return typeof ttl === "number" && ttl >= 0 ? ttl : 0;
}

export function lower(name: unknown): string {
  return String(name).toLowerCase();
}

/**
 * Finds the nodes of this mesh in a packet's records. Malformed records are counted, nodes of other
 * meshes are listed separately, and unreachable addresses are ignored. Never throws.
 */
export function advertisedNodesIn(
  records: readonly Answer[],
  meshTag: string,
  segment: InterfaceAddress,
): AdvertisedNodes {
  let malformed = 0;
  const nodes: AdvertisedNode[] = [];
  const others: OtherMesh[] = [];
  if (records.length > RECORDS_MAX) return { nodes, others, malformed: 1 };

  const byName = Map.groupBy(records, ({ name }) => lower(name));
  for (const [name, instanceRecords] of byName) {
    const text = instanceRecords.find(({ type }) => type === "TXT");
    if (text === undefined || !name.endsWith(`.${SERVICE_TYPE}`)) continue;

    const pairs = pairsOf(contentOf(text));
    const id = parseNodeId(pairs.get("id") ?? "");
    const server = serverOf(instanceRecords.find(({ type }) => type === "SRV"));
    if (id === undefined || server === undefined || name !== instanceOf(id)) malformed += 1;
    else {
      const hosts = byName.get(server.target) ?? [];
      const addresses = addressesIn(hosts, server.port, segment);
      const ttlS = Math.min(TTL_S, ttlOf(text));
      const tag = pairs.get("mesh") ?? "";
      // The host name that the node's office wants, and when that office was created. If two
      // offices want the same name, the older one keeps it.
      const claim = { name: pairs.get("name") ?? "", sinceS: Number(pairs.get("since")) };
      if (meshTag !== ANY_MESH && tag !== meshTag)
        others.push({ tag, address: addresses[0], claim });
      else if (addresses.length > 0 || ttlS === 0)
        nodes.push({ id, instance: name, addresses, ttlS });
    }
  }
  return { nodes, others, malformed };
}

/**
 * Finds the services of any type that a packet announces in the segment's subnets, such as the web
 * server of a smart plug. Never throws.
 */
export function serversIn(
  records: readonly Answer[],
  segment: InterfaceAddress,
): readonly AnnouncedServer[] {
  // Index and cache the lookups, because many records can share one long TXT record, or one host
  // with many addresses.
  const byName = Map.groupBy(records, ({ type, name }) => `${type} ${lower(name)}`);
  const macIn = oncePer((text: Answer) => ({ mac: pairsOf(contentOf(text)).get("mac") }));

  return records.flatMap((record) => {
    const server = ttlOf(record) > 0 ? serverOf(record) : undefined;
    if (server === undefined) return [];

    const hosts = byName.get(`A ${server.target}`)?.slice(0, ADDRESSES_MAX) ?? [];
    const [address] = addressesIn(hosts, server.port, segment);
    if (address === undefined || /^127\./.test(address)) return [];

    const instance = lower(record.name);
    const [text] = byName.get(`TXT ${instance}`) ?? [];
    const mac = text && macIn(text).mac;

    // The service type is the last three labels, such as `_http._tcp.local`.
    return { type: instance.split(".").slice(-3).join("."), host: server.target, address, mac };
  });
}

function addressesIn(
  records: readonly Answer[],
  port: number,
  segment: InterfaceAddress,
): readonly Address[] {
  const found = new Set<Address>();
  for (const record of records) {
    if (record.type !== "A" && record.type !== "AAAA") continue;
    const host = String(record.data);
    // A link-local address is only usable together with its interface, so we add that as the zone.
    const zoned = isLinkLocalAddress(host) ? `${host}%${segment.name}` : undefined;
    if (zoned === undefined && !isWithin(segment.subnets, host)) continue;
    const address = parseAddress(addressOf(zoned ?? host, port));
    if (address !== undefined) found.add(address);
  }
  return [...found].slice(0, ADDRESSES_MAX);
}

function serverOf(record: Answer | undefined): { target: string; port: number } | undefined {
  if (record?.type !== "SRV") return undefined;
  const { port = 0, target } = record.data ?? {};
  if (!Number.isInteger(port) || port < 1 || port > 65_535) return undefined;
  return typeof target === "string" ? { port, target: lower(target) } : undefined;
}

/** Converts a record's data to a string that can be compared. */
function contentOf(record: Answer): string {
  const data: unknown = (record as { data?: unknown }).data;
  if (record.type === "TXT") {
    const parts: readonly unknown[] = Array.isArray(data) ? data : [data];
    return parts.map(String).join("\n");
  }
  const server = serverOf(record);
  return server === undefined ? lower(data) : `${server.target}:${server.port}`;
}

/** Parses the lines of a TXT record, such as `v=3`, into a map. */
function pairsOf(text: string): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  for (const part of text.split("\n")) {
    const equals = part.indexOf("=");
    const key = part.slice(0, equals).toLowerCase();
    // If a key appears twice, the first occurrence wins (RFC 6763, section 6.4).
    if (equals > 0 && !pairs.has(key)) pairs.set(key, part.slice(equals + 1));
  }
  return pairs;
}
