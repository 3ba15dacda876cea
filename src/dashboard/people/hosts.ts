// Names, sorts and searches the hosts on the office network.

import type { TFunction } from "i18next";
import { nameKey } from "#base/text/name";
import type { HostDocument } from "#office/network/schemas";
import { trueFirst, trueLast } from "../browser/sorting.ts";

/**
 * A search for a MAC address needs this many hex digits. Fewer digits would match too many
 * addresses, and words such as "face" would count as part of an address.
 */
const MAC_DIGITS_MIN = 6;

const compareAddresses = new Intl.Collator(undefined, { numeric: true }).compare;

/**
 * Returns a host's names, the most informative first. An unknown host has none. `found` is the
 * unverified name that the host itself uses on the network.
 */
export function namesOf(host: HostDocument, t: TFunction<"common">): string[] {
  const { name, person, node_name: pi, device, found, router } = host;
  return [name, person, pi, device, router && t("router"), found?.name].flatMap(
    (text) => text || [],
  );
}

/** Returns a host's manufacturer, a note that its MAC address is private, or "" if unknown. */
export function makerOf(host: HostDocument, t: TFunction<"common">): string {
  return host.private_address ? t("privateAddress") : (host.maker ?? "");
}

/** Sorts by IP address, so that a host keeps its place when it comes or goes. */
export function sortedHosts<T extends HostDocument>(hosts: Iterable<T>): readonly T[] {
  return [...hosts].sort(
    (left, right) =>
      trueLast(left.ip === null, right.ip === null) ||
      compareAddresses(left.ip ?? left.mac, right.ip ?? right.mac),
  );
}

/**
 * Finds the hosts whose addresses, names or manufacturer contain every word of the text. A MAC
 * address may be typed with any of the usual separators. A host with exactly this IP address comes
 * first, and hosts that only have an automatically detected name come last.
 */
export function findHosts<T extends HostDocument>(
  text: string,
  hosts: readonly T[],
  t: TFunction<"common">,
): readonly T[] {
  const wanted = nameKey(text);
  if (wanted === "") return hosts;

  const words = wanted.split(/\s+/);
  const matches = hosts.filter((host) => {
    const facts = [host.mac, ...host.ips, ...namesOf(host, t), makerOf(host, t)];
    const searchable = nameKey(facts.join(" "));
    return words.every((word) => searchable.includes(word) || isPartOfMac(word, host.mac));
  });

  const isExact = (host: T) => host.ips.includes(wanted);

  // The API only includes `found` if the host has no given name, and is neither a Pi nor an added
  // device. That leaves owners and routers to check.
  const hasOnlyDetectedName = (host: T) => host.found !== undefined && !host.person && !host.router;
  return matches.sort(
    (left, right) =>
      trueFirst(isExact(left), isExact(right)) ||
      trueLast(hasOnlyDetectedName(left), hasOnlyDetectedName(right)),
  );
}

function isPartOfMac(word: string, mac: string): boolean {
  // Only remove dots that follow four digits, as in "aabb.ccdd.eeff". Any other dot is part of an
  // IP address.
  const digits = word.replace(/[:-]/g, "").replace(/(\w{4})\./g, "$1");
  return digits.length >= MAC_DIGITS_MIN && mac.replace(/:/g, "").includes(digits);
}
