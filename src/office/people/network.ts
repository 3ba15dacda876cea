import { AGE_SLACK_MS } from "../../../firmware-bridge/src/network/neighbour.ts";
import { groupBy } from "../../base/group-by.ts";
import type { NodeId } from "../../base/id.ts";
import { compareStamps, type Stamp } from "../../base/time/hlc.ts";
import type { Millis } from "../../base/time/time.ts";
import { instant, seconds } from "../../feature/fields.ts";
import { compareTexts } from "../../mesh/protocol/crdt/lattice.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import type { HostDocument } from "./schemas.ts";
import { CLAIM_VERSION_MAX, hostTable } from "./tables.ts";

/** An address of a device, as one node saw it. */
interface SeenAddress {
  readonly ip: string;
  /** Age of the confirmation. */
  readonly ageMs: Millis;
  /**
   * One more than every older claim to the same device or address that its writer knew, so a later
   * claim wins whatever the clocks say (`nextVersions`).
   */
  readonly version: number;
}

/** A node's report about a device. */
export interface DeviceSighting {
  readonly mac: string;
  readonly observer: NodeId;
  /** Newest first. */
  readonly addresses: readonly SeenAddress[];
  readonly ageMs: Millis;
  /** How long it had been present when it was last seen. */
  readonly presentMs: Millis;
  readonly hostname: string | undefined;
  readonly isShared: boolean;
  readonly atWallMs: Millis;
  readonly stamp: Stamp;
}

/** One node's claim that a device has an address. */
export interface AddressClaim extends SeenAddress {
  readonly mac: string;
  readonly observer: NodeId;
  readonly stamp: Stamp;
  /** Its index among the addresses that the node reported, newest first. */
  readonly place: number;
}

/**
 * The MAC-to-IP map, combined from the reports of all nodes, by MAC.
 *
 * The versions of the claims decide who has an address, so all nodes with the same entries show the
 * same map. A device without a current address has no row. Reports older than `keepMs` are left
 * out, so the devices that a dead Pi reported disappear too.
 */
export function deviceViews(
  replica: Replica,
  keepMs: Millis,
  nowMs: Millis,
): readonly HostDocument[] {
  const kept = [...sightings(replica, nowMs)].filter(({ ageMs }) => ageMs <= keepMs);
  const current = currentAddresses(kept.flatMap(claimsOf));
  return [...groupBy(kept, ({ mac }) => mac)]
    .map(([mac, all]) => deviceView(mac, all, current.get(mac) ?? []))
    .filter((view) => view !== undefined)
    .sort((left, right) => (left.mac < right.mac ? -1 : 1));
}

/** All reports about devices, of any age. */
export function* sightings(replica: Replica, nowMs: Millis): IterableIterator<DeviceSighting> {
  for (const { key: mac, value, entry, heardMs } of hostTable.rows(replica)) {
    const { ips, confirmedMs, presentMs = 0, proofs, hostname, shared } = value;
    if (ips.length === 0) continue;
    const heardAgoMs = Math.max(0, nowMs - heardMs);
    yield {
      mac,
      observer: entry.origin,
      addresses: ips.map((ip, at) => ({
        ip,
        ageMs: heardAgoMs + (proofs?.agesMs[at] ?? confirmedMs),
        version: proofs?.versions[at] ?? 0,
      })),
      ageMs: heardAgoMs + confirmedMs,
      presentMs,
      hostname,
      isShared: shared === 1,
      atWallMs: Math.max(0, entry.stamp.wallMs - confirmedMs),
      stamp: entry.stamp,
    };
  }
}

/** Time since any node last saw a device, or Infinity. Reads only the entries of this device. */
export function unseenMs(replica: Replica, mac: string, nowMs: Millis): Millis {
  let leastMs = Number.POSITIVE_INFINITY;
  for (const { origin } of replica.origins()) {
    const row = hostTable.row(replica, origin, mac);
    if (row === undefined || row.value.ips.length === 0) continue;
    leastMs = Math.min(leastMs, Math.max(0, nowMs - row.heardMs) + row.value.confirmedMs);
  }
  return leastMs;
}

export function claimsOf(sighting: DeviceSighting): readonly AddressClaim[] {
  const { mac, observer, stamp, addresses } = sighting;
  return addresses.map((address, place) => ({ mac, observer, stamp, place, ...address }));
}

/**
 * The current addresses of each device, by MAC. If several devices were seen with one address, only
 * the last one has it: the highest version wins, then the later stamp, then the origin.
 */
export function currentAddresses(
  claims: readonly AddressClaim[],
): ReadonlyMap<string, readonly string[]> {
  const owner = new Map<string, string>();
  const byMac = new Map<string, string[]>();
  for (const { mac, ip } of [...claims].sort(strongestFirst)) {
    if (!owner.has(ip)) owner.set(ip, mac);
    const held = byMac.get(mac) ?? [];
    byMac.set(mac, held);
    if (owner.get(ip) === mac && !held.includes(ip)) held.push(ip);
  }
  return byMac;
}

function strongestFirst(left: AddressClaim, right: AddressClaim): number {
  return (
    right.version - left.version ||
    compareStamps(right.stamp, left.stamp) ||
    compareTexts(right.observer, left.observer) ||
    left.place - right.place ||
    compareTexts(left.mac, right.mac) ||
    compareTexts(left.ip, right.ip)
  );
}

/**
 * The versions for a device's addresses in a new report, in the order of the addresses. Each is
 * above all claims to the device or address with an older confirmation, and below those with a
 * newer one. An address without a newer confirmation keeps its version.
 */
export function nextVersions(
  reported: { readonly mac: string; readonly observer: NodeId },
  addresses: readonly { readonly ip: string; readonly ageMs: Millis }[],
  known: readonly AddressClaim[],
): readonly number[] {
  const versions = new Map<string, number>();
  let highest = 0;
  for (const { ip, ageMs } of [...addresses].sort((left, right) => right.ageMs - left.ageMs)) {
    const related = known.filter((claim) => claim.mac === reported.mac || claim.ip === ip);
    const own = related.find(
      (claim) =>
        claim.observer === reported.observer && claim.mac === reported.mac && claim.ip === ip,
    );
    const isNews = own === undefined || own.ageMs - ageMs > AGE_SLACK_MS;
    const older = related.filter((claim) => claim.ageMs >= ageMs - AGE_SLACK_MS);
    const younger = related.filter((claim) => claim.ageMs < ageMs - AGE_SLACK_MS);
    const floor = Math.max(highest, ...older.map(({ version }) => version)) + 1;
    const ceiling = Math.min(...younger.map(({ version }) => version)) - 1;
    const version = isNews ? Math.max(0, Math.min(floor, ceiling, CLAIM_VERSION_MAX)) : own.version;
    versions.set(ip, version);
    highest = Math.max(highest, version);
  }
  return addresses.map(({ ip }) => versions.get(ip) ?? 0);
}

/**
 * How long a device or a person has been in. The spans that different nodes saw are joined, so
 * walking from one Pi to the next does not count as a new arrival.
 */
export function presentForMs(
  all: readonly Pick<DeviceSighting, "ageMs" | "presentMs">[],
  awayAfterMs: Millis,
): Millis {
  let beganMs: Millis | undefined;
  for (const { ageMs, presentMs } of byAge(all)) {
    if (beganMs !== undefined && ageMs - beganMs > awayAfterMs) break;
    beganMs = Math.max(beganMs ?? 0, ageMs + presentMs);
  }
  return beganMs ?? 0;
}

export function byAge<T extends { readonly ageMs: Millis }>(all: readonly T[]): readonly T[] {
  return [...all].sort((left, right) => left.ageMs - right.ageMs);
}

function deviceView(
  mac: string,
  all: readonly DeviceSighting[],
  ips: readonly string[],
): HostDocument | undefined {
  const fresh = byAge(all);
  const [ip] = ips;
  const [first] = fresh;
  if (ip === undefined || first === undefined) return undefined;
  const hostname = fresh.find((one) => one.hostname !== undefined)?.hostname;
  return {
    mac,
    ip,
    ips,
    ...(hostname && { hostname }),
    ...(all.some(({ isShared }) => isShared) && { shared: true }),
    seen_by: fresh.map(({ observer }) => observer),
    at: instant(first.atWallMs),
    age_s: seconds(first.ageMs),
  };
}
