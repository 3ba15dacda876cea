import { createHash } from "node:crypto";
import type { Answer } from "dns-packet";
import { groupBy } from "#base/group-by";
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

/** The service type of nodes (RFC 6763, section 4.1.2). */
export const SERVICE_TYPE = "_watercooler._tcp.local";
/** Tools query this name to list the service types of a LAN (RFC 6763, section 9). */
const SERVICE_TYPE_LIST = "_services._dns-sd._udp.local";
/** Lifetime of a record in seconds (RFC 6762, section 10, for records with a host name). */
export const TTL_S = 120;
/** Records in one packet. Nodes never send more. */
export const RECORDS_MAX = 256;
const FINGERPRINT_DIGITS = 16;

/** One node as announced in a packet. */
export interface AdvertisedNode {
  readonly id: NodeId;
  /** The node's name in the records. */
  readonly instance: string;
  readonly addresses: readonly Address[];
  /** Remaining lifetime in seconds; 0 withdraws the node. */
  readonly ttlS: number;
}

/** The nodes in a packet, and the number of malformed records. */
export interface AdvertisedNodes {
  readonly nodes: readonly AdvertisedNode[];
  readonly malformed: number;
  readonly others: readonly OtherMesh[];
}

/**
 * A node's name in the records. Hexadecimal, because DNS ignores case, and the base58 of an id
 * depends on it.
 */
export function fingerprintOf(id: NodeId): string {
  return createHash("sha256").update(id).digest("hex").slice(0, FINGERPRINT_DIGITS);
}

/** Digits of the mesh's tag in its own host name. Two offices on one LAN rarely have the same. */
const TAG_DIGITS = 4;

/**
 * The names that all nodes of a mesh answer to: one that people remember, and one that another mesh
 * on the same LAN can't have.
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
 * All records of this node on one segment; none if it does not listen there. They hold nothing
 * personal.
 */
export function recordsOf(
  announcement: ServiceAnnouncement,
  segment: InterfaceAddress,
  office?: OfficeHost,
): readonly Answer[] {
  const { id, meshTag, port, host, version } = announcement;
  if (!listensAt(host, segment.address)) return [];
  const instance = instanceOf(id);
  const target = `${fingerprintOf(id)}.local`;
  const common = { ttl: TTL_S, flush: true };
  const text = [`id=${id}`, `mesh=${meshTag}`, `v=${version}`];
  if (office !== undefined) text.push(`name=${office.name}`, `since=${office.sinceS()}`);
  const type = segment.family === "IPv4" ? "A" : "AAAA";
  // PTR records are shared with other nodes: no cache-flush bit (RFC 6762, section 10.2).
  return [
    { type: "PTR", name: SERVICE_TYPE, ttl: TTL_S, data: instance },
    { type: "SRV", name: instance, ...common, data: { port, target } },
    { type: "TXT", name: instance, ...common, data: text },
    { type, name: target, ...common, data: segment.address },
    { type: "PTR", name: SERVICE_TYPE_LIST, ttl: TTL_S, data: SERVICE_TYPE },
  ];
}

/** A PTR record as a known answer of a query (RFC 6762, section 7.1). */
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
 * The nodes of this mesh in a packet's records. Records that are malformed, of another mesh or not
 * reachable are ignored. Never throws.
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
  const byName = groupBy(records, ({ name }) => lower(name));
  for (const [name, same] of byName) {
    const text = same.find(({ type }) => type === "TXT");
    if (text === undefined || !name.endsWith(`.${SERVICE_TYPE}`)) continue;
    const pairs = pairsOf(contentOf(text));
    const id = parseNodeId(pairs.get("id") ?? "");
    const server = serverOf(same.find(({ type }) => type === "SRV"));
    if (id === undefined || server === undefined || name !== instanceOf(id)) malformed += 1;
    else {
      const hosts = byName.get(server.target) ?? [];
      const addresses = addressesIn(hosts, server.port, segment);
      const ttlS = Math.min(TTL_S, ttlOf(text));
      const tag = pairs.get("mesh") ?? "";
      const claim = { name: pairs.get("name") ?? "", sinceS: Number(pairs.get("since")) };
      if (meshTag !== ANY_MESH && tag !== meshTag)
        others.push({ tag, address: addresses[0], claim });
      else if (addresses.length > 0 || ttlS === 0)
        nodes.push({ id, instance: name, addresses, ttlS });
    }
  }
  return { nodes, others, malformed };
}

/** The servers in a packet's records whose address is in the segment's subnets. Never throws. */
export function serversIn(
  records: readonly Answer[],
  segment: InterfaceAddress,
): readonly AnnouncedServer[] {
  // Many records can share one long text, or one host with many addresses.
  const byName = groupBy(records, ({ type, name }) => `${type} ${lower(name)}`);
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
    // A link-local address is only valid with its interface.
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

/** A record's data as comparable text. */
function contentOf(record: Answer): string {
  const data: unknown = (record as { data?: unknown }).data;
  if (record.type === "TXT") {
    const parts: readonly unknown[] = Array.isArray(data) ? data : [data];
    return parts.map(String).join("\n");
  }
  const server = serverOf(record);
  return server === undefined ? lower(data) : `${server.target}:${server.port}`;
}

function pairsOf(text: string): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  for (const part of text.split("\n")) {
    const equals = part.indexOf("=");
    const key = part.slice(0, equals).toLowerCase();
    // The first of two equal keys counts (RFC 6763, section 6.4).
    if (equals > 0 && !pairs.has(key)) pairs.set(key, part.slice(equals + 1));
  }
  return pairs;
}
