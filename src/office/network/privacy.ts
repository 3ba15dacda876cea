// Limits what people other than administrators can learn about hosts. The API, the live socket and
// the answers to questions all apply these rules.

import { type Audience, seesPeople } from "#base/problems/audience";
import { refusal } from "#base/problems/refusals";
import { audienceOf, type Caller } from "#feature/caller";
import { Refused } from "#feature/operation";
import type { HostDocument } from "./schemas.ts";

/**
 * Returns a host without the fields that the reader may not see.
 *
 * Only administrators can see when someone left. Any host that isn't known to be office equipment
 * may be someone's phone, so its times are hidden while it is away. The name that a host gives
 * itself (`found`), such as `Anas-MacBook`, is always hidden.
 */
export function hostFor(reader: Audience, host: HostDocument): HostDocument {
  if (reader === "administrators") return host;

  const { found: _, ...withoutFound } = host;
  const showsTime = host.state === "here" || isEquipment(host);
  return {
    ...withoutFound,
    last_seen: showsTime ? host.last_seen : null,
    // If someone only came once, this would reveal their last visit too.
    ...(!showsTime && { first_seen: null }),
  };
}

/**
 * Whether a host has no owner, and is a Pi, a device, a router, or was named by an administrator.
 */
function isEquipment({ person, name, node_name: pi, device, router }: HostDocument): boolean {
  return person === undefined && (name ?? pi ?? device ?? router) !== undefined;
}

/**
 * Throws `Refused` if people and hosts are hidden from a caller. Call this before looking anything
 * up, so that the response doesn't reveal whether a name or an address is known.
 */
export function checkSeesPeople(caller: Caller): void {
  if (seesPeople(audienceOf(caller))) return;

  throw new Refused(caller.bearer === undefined ? 401 : 403, refusal("people-private"));
}
