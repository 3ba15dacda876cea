import type { Address, NodeId } from "#base/id";
import { setNewest } from "#base/set-newest";
import { type Millis, SECOND_MS } from "#base/time/time";
import { ADDRESSES_MAX } from "../protocol/overlay/parameters.ts";
import type { Hint } from "./discovery-port.ts";
import { type AdvertisedNode, TTL_S } from "./records.ts";

/** Nodes in the cache; the one announced longest ago is removed first. A guess for 200 Pis. */
export const NODES_MAX = 256;

interface CachedAddress {
  readonly address: Address;
  readonly instance: string;
  readonly segment: string;
  readonly untilMs: Millis;
}

/** A node's name in the records, and how many seconds it remains valid. */
export interface CachedInstance {
  readonly instance: string;
  readonly ttlS: number;
}

/** Caches announced nodes until their records expire, so that many packets cause few hints. */
export class DiscoveryCache {
  /** Each node's addresses, the newest first. The node announced last is at the end. */
  private readonly nodes = new Map<NodeId, readonly CachedAddress[]>();

  /** Adds an announcement. Returns a hint if it has an address that was not in the cache. */
  add(
    segment: string,
    { id, instance, addresses, ttlS }: AdvertisedNode,
    nowMs: Millis,
  ): Hint | undefined {
    if (ttlS === 0) {
      this.remove(id, segment);
      return undefined;
    }
    const untilMs = nowMs + ttlS * SECOND_MS;
    const fresh = addresses.map((address) => ({ address, instance, segment, untilMs }));
    const valid = (this.nodes.get(id) ?? []).filter((entry) => entry.untilMs > nowMs);
    const others = valid.filter(({ address }) => !addresses.includes(address));
    const cached = [...fresh, ...others].slice(0, ADDRESSES_MAX);
    setNewest(this.nodes, id, cached, NODES_MAX);
    return valid.length - others.length < addresses.length ? hintOf(id, cached) : undefined;
  }

  /** All nodes whose records are still valid, as hints. */
  all(nowMs: Millis): readonly Hint[] {
    this.expire(nowMs);
    return [...this.nodes].map(([id, cached]) => hintOf(id, cached));
  }

  /**
   * Instances on a segment that are valid for more than half of a record's lifetime: the known
   * answers of a query there (RFC 6762, section 7.1).
   */
  known(segment: string, nowMs: Millis): readonly CachedInstance[] {
    this.expire(nowMs);
    const known: CachedInstance[] = [];
    for (const cached of this.nodes.values()) {
      const entry = cached.find((each) => each.segment === segment);
      if (entry === undefined) continue;
      const ttlS = Math.floor((entry.untilMs - nowMs) / SECOND_MS);
      if (ttlS > TTL_S / 2) known.push({ instance: entry.instance, ttlS });
    }
    return known;
  }

  nodesOn(segment: string, nowMs: Millis): readonly NodeId[] {
    this.expire(nowMs);
    const isThere = (entry: CachedAddress) => entry.segment === segment;
    return [...this.nodes].flatMap(([id, cached]) => (cached.some(isThere) ? [id] : []));
  }

  /** Removes everything announced on a segment that no longer exists. */
  removeSegment(segment: string): void {
    for (const id of [...this.nodes.keys()]) this.remove(id, segment);
  }

  private remove(id: NodeId, segment: string): void {
    this.filter(id, (entry) => entry.segment !== segment);
  }

  private expire(nowMs: Millis): void {
    for (const id of [...this.nodes.keys()]) this.filter(id, ({ untilMs }) => untilMs > nowMs);
  }

  private filter(id: NodeId, stays: (entry: CachedAddress) => boolean): void {
    const staying = (this.nodes.get(id) ?? []).filter(stays);
    if (staying.length > 0) this.nodes.set(id, staying);
    else this.nodes.delete(id);
  }
}

function hintOf(id: NodeId, cached: readonly CachedAddress[]): Hint {
  return { id, addresses: cached.map(({ address }) => address), source: "dns-sd" };
}
