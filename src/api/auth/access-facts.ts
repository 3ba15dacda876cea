// The interface through which the API looks up tokens, networks and access settings, without
// depending on the features that store them.

import type { Result } from "#base/result";
import type { Caller, RequestSender } from "#feature/caller";

/** A node whose dashboard is allowed to use this node's API and live socket. */
interface PageHost {
  readonly name: string;
  /** The URLs of its API. */
  readonly api: readonly string[];
}

/**
 * The facts about the office that decide who may do what. `daemon/access-facts.ts` provides them.
 */
export interface AccessFacts {
  /** Returns a sender's identity and rights, or an error that says why its token was rejected. */
  callerOf(sender: RequestSender): Result<Caller>;
  /** Whether an address is on a network of this Pi, and not behind a router. */
  isNear(ip: string): Promise<boolean>;
  /** Whether an address behind a router is in one of the office's `access.networks`. */
  isInFurtherNetwork(ip: string): boolean;
  /** Whether an address is in the office's `access.trusted_proxies`. */
  isTrustedProxy(ip: string): boolean;
  /** The MAC address of a computer on one of this Pi's networks, if it can be found. */
  findMac(ip: string): Promise<string | undefined>;
  /** The office's `access.host_names`. */
  hostNames(): readonly string[];
  /** The office's `access.frame_origins`. */
  frameOrigins(): readonly string[];
  pageHosts(): readonly PageHost[];
}
