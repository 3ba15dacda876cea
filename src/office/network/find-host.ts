// Finds the host that an API request refers to by its MAC address, its IP address or a name.

import { parseMac } from "#base/mac";
import { findNamed } from "#base/text/find-named";
import { audienceOf, type Caller } from "#feature/caller";
import { described, textParameter } from "#feature/fields";
import { orRefuse } from "#feature/operation";
import { parseHostIp } from "#firmware-bridge/network/arp-table";
import type { Network } from "./network.ts";
import { checkSeesPeople, hostFor } from "./privacy.ts";
import { type HostDocument, labelsOfHost } from "./schemas.ts";

export const macParameter = described(
  textParameter("3c:22:fb:01:02:03"),
  "A MAC address, with colons, dashes or dots, or without separators. For a known host, you can " +
    "also use its IP address or its name. If several hosts match, the request fails with status 422.",
);

/**
 * Returns a host's MAC address in lower case with colons. A MAC address is accepted even if no Pi
 * has seen it. Any other text is only compared with what the caller may see. Throws `Refused`.
 */
export function findMac(text: string, caller: Caller, network: Network): string {
  const mac = parseMac(text);
  if (mac !== undefined) return mac;

  checkSeesPeople(caller);
  const reader = { audience: audienceOf(caller) };
  const hosts = network.list().map((host) => nameHost(hostFor(reader, host)));
  return orRefuse(findNamed(hosts, parseHostIp(text) ?? text, "host")).id;
}

/**
 * Returns a host's names for `findNamed`. The name that a host gives itself is only a label, so it
 * can't take the place of a name that the office has given.
 */
export function nameHost(host: HostDocument) {
  const { mac, ips, name, person, node_name: pi, device, found } = host;
  const shown = labelsOfHost(host);
  const labels = [person, pi, device, found?.name, ...ips, ...shown, shown.join(", ")];
  return {
    id: mac,
    name: name ?? person ?? pi ?? device ?? mac,
    labels: labels.flatMap((label) => label || []),
  };
}
