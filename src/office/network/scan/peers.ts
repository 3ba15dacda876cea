// Helps the Pis of a subnet to agree on a single scanner.
//
// Separate networks can use the same address range, and each needs its own scanner. So a Pi checks
// whether another Pi with that range is "near" (in the same network) or "far" (in a different one).

import type { NodeId } from "#base/id";
import { type Hash, rendezvous } from "#base/rendezvous";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { SubnetMember } from "../coverage.ts";
import { VIRTUAL_ROUTER } from "./known-host.ts";
import type { KnownHosts } from "./known-hosts.ts";

/** A Pi that was not found after this many probes is in another network. */
const TRIES = 2;
/** How long to wait for the answer to each probe. */
const TRY_MS = 6 * SECOND_MS;
/** A far Pi is probed again after this time, in case the earlier probes were lost. */
const RECHECK_MS = 10 * MINUTE_MS;

/** The roles of Pis that are able to scan. A "deaf" Pi has scanned, but got no replies. */
const ABLE_ROLES: readonly SubnetMember["role"][] = ["ready", "scanning", "deaf"];

/**
 * Ranks the Pis that are able to scan a subnet, best first. It prefers Pis that get replies, then
 * wired Pis, then the current scanner. Rendezvous hashing breaks ties.
 */
export function rankScanners(members: readonly SubnetMember[], hash: Hash): SubnetMember[] {
  const able = members.filter(({ role }) => ABLE_ROLES.includes(role));
  const order = rendezvous(
    able[0]?.subnet ?? "",
    able.map(({ pi }) => pi),
    hash,
  );
  return able.sort(
    (left, right) =>
      Number(left.role === "deaf") - Number(right.role === "deaf") ||
      (right.wired ?? 0) - (left.wired ?? 0) ||
      Number(right.role === "scanning") - Number(left.role === "scanning") ||
      order.indexOf(left.pi) - order.indexOf(right.pi),
  );
}

/** Finds out which Pis with the same range of addresses are in the same network as this one. */
export class Peers {
  /** The MAC address of this Pi's router, once it is known. */
  routerMac: string | undefined;
  private readonly tries = new Map<NodeId, { readonly count: number; readonly lastMs: Millis }>();
  private readonly hosts: KnownHosts;

  constructor(hosts: KnownHosts) {
    this.hosts = hosts;
  }

  /** Whether the peer has the same router, or has appeared in this Pi's neighbour table. */
  isNear({ macs, routerMac }: SubnetMember): boolean {
    const isSameRouter = routerMac !== undefined && routerMac === this.routerMac;
    // The virtual MAC address of redundant routers proves nothing, because separate networks can
    // have the same one.
    if (isSameRouter && !VIRTUAL_ROUTER.test(routerMac)) return true;
    // `provedMs` is when the neighbour table last confirmed a host, or -Infinity if it never has.
    return macs.some((mac) => (this.hosts.byMac.get(mac)?.provedMs ?? -Infinity) > -Infinity);
  }

  /** Whether probes have failed to find the peer. Until they finish, it is neither near nor far. */
  isFar(peer: SubnetMember, nowMs: Millis): boolean {
    const { count = 0, lastMs = 0 } = this.tries.get(peer.pi) ?? {};
    const haveProbesEnded = count > TRIES || (count === TRIES && nowMs - lastMs >= TRY_MS);
    return !this.isNear(peer) && haveProbesEnded;
  }

  /**
   * Whether this Pi may take over a peer's reports about hosts. An offline peer can't be found by a
   * probe, so the answer is yes unless there is a sign that it is in another network.
   */
  mayInheritFrom(peer: SubnetMember, nowMs: Millis): boolean {
    if (this.isNear(peer)) return true;
    // The peer isn't near, so if both routers are known, they count as different routers.
    const hasOtherRouter = peer.routerMac !== undefined && this.routerMac !== undefined;
    return !hasOtherRouter && !this.isFar(peer, nowMs);
  }

  /** Returns whether the peer should be probed now, and if so, counts the attempt. */
  claimProbe(peer: SubnetMember, nowMs: Millis): boolean {
    if (this.isNear(peer)) {
      // Answered probes must not count as failures when the peer has to be found again.
      this.tries.delete(peer.pi);
      return false;
    }

    const { count = 0, lastMs = -Infinity } = this.tries.get(peer.pi) ?? {};
    const pauseMs = count < TRIES ? TRY_MS : RECHECK_MS;
    if (nowMs - lastMs < pauseMs) return false;
    this.tries.set(peer.pi, { count: count + 1, lastMs: nowMs });
    return true;
  }
}
