// Looks up the people behind MAC addresses: the owners of registered hosts, the names that someone
// has requested, and the authors of changes.

import { nameKey } from "#base/text/name";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import type { LwwMapWrite } from "#mesh/tables/lww-map";
import { isIpAddress } from "./shared/visitor-address.ts";
import { phoneTable, requestTable } from "./tables.ts";

/**
 * Returns the owner of each personal device, by MAC address. "Ana" and "ana" are the same person,
 * so all of their hosts get the same spelling. The result is cached until `phoneTable` changes.
 */
export const ownersByMac = ofTables([phoneTable], (replica): ReadonlyMap<string, string> => {
  const rows = phoneTable.rows(replica);
  const names = chooseSpellings(rows.map(({ value }) => value.person));
  return new Map(rows.map(({ key, value }) => [key, names.get(nameKey(value.person)) ?? ""]));
});

/** Returns the most frequent spelling for each `nameKey`. In a tie, the first sorted wins. */
function chooseSpellings(names: readonly string[]): ReadonlyMap<string, string> {
  const counts = new Map<string, number>();
  for (const person of names) counts.set(person, (counts.get(person) ?? 0) + 1);

  const chosen = new Map<string, string>();
  for (const name of [...counts.keys()].sort()) {
    const best = chosen.get(nameKey(name));
    if (best !== undefined && (counts.get(name) ?? 0) <= (counts.get(best) ?? 0)) continue;
    chosen.set(nameKey(name), name);
  }
  return chosen;
}

/**
 * Returns the open requests to register a host under an existing person's name, as a map from MAC
 * address to name. If a host has several rows, the latest wins.
 */
export function requestedNames(replica: Replica): ReadonlyMap<string, string> {
  const owners = ownersByMac(replica);
  const names = new Map<string, string>();
  for (const [mac, { value }] of latestRequests(replica)) {
    // A request identifies its person by one of the hosts that they have already registered.
    const person = owners.get(value.sameOwnerAs);
    if (person !== undefined && !owners.has(mac)) names.set(mac, person);
  }
  return names;
}

/** Returns each host's latest row in `requestTable`, which may be one that closes its request. */
export function latestRequests(replica: Replica) {
  const rows = requestTable
    .rows(replica)
    .sort(
      (left, right) =>
        (left.value.version ?? 0) - (right.value.version ?? 0) ||
        left.entry.stamp.wallMs - right.entry.stamp.wallMs ||
        Number(left.origin > right.origin) - Number(left.origin < right.origin),
    );
  return new Map(rows.map((row) => [row.key, row]));
}

/**
 * Describes the author of a write for display. Anyone can register a phone under an unused name, so
 * a visitor appears as "Ana's phone", and never just as "Ana".
 */
export function writerOf(
  replica: Replica,
  { author }: Pick<LwwMapWrite<unknown, unknown>, "author">,
): { readonly who: string; readonly phone_of?: string; readonly anonymous?: true } {
  if (author !== undefined && author.kind !== "visitor") return { who: author.name };

  // A visitor's `name` is their MAC or IP address, if that is known.
  const address = author?.name ?? "";
  const owner = ownersByMac(replica).get(address);
  if (owner !== undefined) return { who: `${owner}'s phone`, phone_of: owner };
  return isIpAddress(address) ? { who: address } : { who: "a visitor", anonymous: true };
}
