// The API operations that list hosts and subnets, and that name and watch a host. A watched host
// raises an alert when it goes offline. A host's name and its `watched` flag form its "label".

import * as v from "valibot";
import { refusal } from "#base/problems/refusals";
import { mergePatch } from "#base/settings/values";
import { matchNamed } from "#base/text/find-named";
import { nameKey } from "#base/text/name";
import { meets } from "#feature/caller";
import { list, optionalField, textParameter } from "#feature/fields";
import { listOperations } from "#feature/list-operations";
import type { Call, Operation } from "#feature/operation";
import { operation, Refused } from "#feature/operation";
import { parseHostIp } from "#firmware-bridge/network/arp-table";
import { labelChange } from "./changes.ts";
import { findMac, macParameter, nameHost } from "./find-host.ts";
import type { Network } from "./network.ts";
import { checkSeesPeople, hostFor, readerOf } from "./privacy.ts";
import {
  type HostLabel,
  hostLabelBody,
  hostPatchBody,
  hostSchema,
  subnetSchema,
} from "./schemas.ts";
import { labelTable } from "./tables.ts";

const params = v.object({ mac: macParameter });

export const networkOperations: readonly Operation<Network>[] = [
  operation({
    at: "GET /v1/network",
    summary: "List the hosts on the office network",
    query: v.strictObject({
      mac: v.exactOptional(macParameter),
      ip: optionalField(
        textParameter("192.168.1.20"),
        "Only include the host with this IP address.",
      ),
      name: optionalField(
        textParameter("Printer"),
        "Only include hosts that have this text in one of their names or in their owner's name.",
      ),
    }),
    returns: list(hostSchema),
    answers: { 404: "`mac` is neither an address nor a host's name." },
    run: async ({ query: { mac, ip, name }, caller }, network) => {
      checkSeesPeople(caller);

      const reader = await readerOf(caller);
      const wantedMac = mac && findMac(mac, caller, network);
      const wantedIp = ip === undefined ? undefined : (parseHostIp(ip) ?? "");
      // `nameKey` ignores case, accents and extra spaces.
      const matchesName = (text = "") => text !== "" && nameKey(text).includes(nameKey(name ?? ""));
      // `hostFor` removes the fields that this caller isn't allowed to see.
      const hosts = network
        .list(findViews(network, wantedMac, wantedIp))
        .map((host) => hostFor(reader, host))
        .filter((host) => wantedIp === undefined || host.ips.includes(wantedIp));
      if (name === undefined) return hosts;

      // Hosts that only match by the unverified name that they gave themselves come last.
      const byGivenName = hosts.filter((host) =>
        [host.name, host.person, host.node_name, host.device].some(matchesName),
      );
      const byOtherName = hosts.filter(
        (host) => matchesName(host.found?.name) || matchNamed([nameHost(host)], name).length > 0,
      );
      return [...new Set([...byGivenName, ...byOtherName])];
    },
  }),
  operation({
    at: "GET /v1/network/{mac}",
    summary: "Get a host",
    params,
    resolveParams,
    returns: hostSchema,
    versionOf: labelVersion,
    answers: { 404: "There is no host with this address or name." },
    run: async ({ params, caller }, network) => {
      checkSeesPeople(caller);

      const found = network.get(params.mac);
      if (!found)
        throw new Refused(404, "There is no host with this MAC address. See GET /v1/network.");
      return hostFor(await readerOf(caller), found);
    },
  }),
  operation({
    at: "PUT /v1/network/{mac}",
    summary: "Name a host, and choose whether to watch it",
    needs: "admin",
    params,
    resolveParams,
    body: hostLabelBody,
    versionOf: labelVersion,
    answers: { 204: "The changes were saved.", 409: "A personal device can't be watched." },
    run: ({ params, body, caller }) => caller.change([labelChange(params.mac, body)]),
  }),
  operation({
    at: "PATCH /v1/network/{mac}",
    summary: "Update a host's name, or whether it is watched, with a JSON Merge Patch",
    needs: "admin",
    params,
    resolveParams,
    body: hostPatchBody,
    versionOf: labelVersion,
    answers: {
      204: "The changes were saved.",
      409: "The host can't be watched, because it is a personal device or has no name.",
    },
    run: ({ params: { mac }, body, caller, context }) => {
      const stored = labelTable.get(context.replica, mac);
      const { name, watched } = mergePatch(stored, body) as Partial<HostLabel>;
      if (name === undefined && watched) {
        throw new Refused(409, refusal("watched-needs-name"));
      }

      const label = name === undefined ? undefined : { name, ...(watched && { watched }) };
      return caller.change([labelChange(mac, label)]);
    },
  }),
  operation({
    at: "DELETE /v1/network/{mac}",
    summary: "Remove a host's name, and stop watching the host",
    needs: "admin",
    params,
    resolveParams,
    versionOf: labelVersion,
    answers: { 204: "The name was removed, and the host is no longer watched." },
    run: ({ params, caller }) => caller.change([labelChange(params.mac)]),
  }),
  ...listOperations({
    path: "/v1/subnets",
    summary: "List the office's subnets and the Pi that scans each subnet",
    schema: subnetSchema,
    item: { summary: "Get a subnet", field: "subnet", example: "192.168.1.0/24" },
    read: (_, network: Network) => network.subnets(),
  }),
];

/** Returns the host with a MAC address, or else those with an IP address, or else all hosts. */
function findViews(network: Network, mac: string | undefined, ip: string | undefined) {
  if (mac !== undefined) return network.viewsOf([mac]);
  return ip === undefined ? network.views() : network.viewsAt(ip);
}

function resolveParams({ params, caller }: Call<{ mac: string }>, network: Network) {
  return { mac: findMac(params.mac, caller, network) };
}

/**
 * Returns the label from which a host's ETag is computed. A name can be private, so only
 * administrators get an ETag.
 */
function labelVersion({ params, caller, context }: Call<{ mac: string }>): unknown {
  if (!meets(caller, "admin")) return undefined;
  return labelTable.get(context.replica, params.mac) ?? {};
}
