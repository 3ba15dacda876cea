// The API operations that describe the mesh, and the lookup of the Pi that a request refers to.
// `/v1/nodes` is served by features that build on this one: `trust/members` lists and removes Pis,
// because it knows who has joined, and `overview` renames and moves them, because that can create a
// room.

import * as v from "valibot";
import { keyOfTypedName } from "#base/text/room-name";
import { described, list, textParameter } from "#feature/fields";
import type { Call, Operation } from "#feature/operation";
import { operation, Refused } from "#feature/operation";
import type { NodeView } from "./node-views.ts";
import type { Nodes } from "./office-nodes.ts";
import type { ScrapeTargetDocument } from "./schemas.ts";
import { meshSchema, scrapeTargetSchema } from "./schemas.ts";
import { piTable } from "./tables.ts";

export const NO_SUCH_NODE = "There is no Pi with this ID or name.";
export const nodeParams = v.object({
  node: described(
    textParameter("meeting-room-pi"),
    "The ID or name of a Pi, or `self` for the Pi that receives the request.",
  ),
});

export const nodeOperations: readonly Operation<Nodes>[] = [
  operation({
    at: "GET /v1/mesh",
    summary: "Get the state of the mesh, as seen by this Pi",
    returns: meshSchema,
    run: (_, nodes) => nodes.status.view(),
  }),
  operation({
    at: "GET /v1/prometheus/targets",
    summary: "List the Pis as targets for Prometheus HTTP service discovery",
    returns: list(scrapeTargetSchema),
    run: ({ caller }, nodes) =>
      scrapeTargets(
        nodes.list(),
        // "socket" is the local socket file, and "machine" is the loopback interface.
        ["socket", "machine"].includes(caller.from) ? "here" : "elsewhere",
      ),
  }),
];

export type NodeList = Pick<Nodes, "self" | "list">;

/**
 * Finds a Pi by its ID, its name or the word `self`, which takes precedence over a name. Returns
 * undefined if no Pi matches, or if several share the name.
 */
export function findNode(text: string, nodes: NodeList): NodeView | undefined {
  const pis = nodes.list();
  if (text === "self") return pis.find(({ id }) => id === nodes.self);

  const [named, namesake] = pis.filter(({ name }) => name === keyOfTypedName(text));
  return pis.find(({ id }) => id === text) ?? (namesake === undefined ? named : undefined);
}

/** Like `findNode`, but throws `Refused` with 404 if there is no such Pi. */
export function knownNode(text: string, nodes: NodeList): NodeView {
  const found = findNode(text, nodes);
  if (found !== undefined) return found;

  throw new Refused(
    404,
    "There is no Pi with this ID or name, or several Pis share the name. See GET /v1/nodes.",
  );
}

/** Returns the name and room that administrators gave a Pi, from which its ETag is computed. */
export function nodeVersion({ params, context }: Call<{ node: string }>, nodes: Nodes): unknown {
  const node = findNode(params.node, nodes);
  return node && (piTable.get(context.replica, node.id) ?? {});
}

const LOOPBACK_HOST = /^(?:127\.[\d.]+|\[::1\])$/;

/**
 * Returns one scrape target for each node, so that Prometheus only needs the URL of any one node.
 * Each target only serves its own readings. Loopback addresses are only used for a request from
 * `"here"`, which is this node's own machine.
 */
export function scrapeTargets(
  nodes: readonly NodeView[],
  from: "here" | "elsewhere",
): readonly ScrapeTargetDocument[] {
  return nodes.flatMap(({ id, name, room, api }) => {
    const urls = api
      .flatMap((text) => (URL.canParse(text) ? [new URL(text)] : []))
      .filter(({ hostname }) => from === "here" || !LOOPBACK_HOST.test(hostname));
    // HTTP is preferred, because it needs no certificate.
    const url = urls.find(({ protocol }) => protocol === "http:") ?? urls[0];
    if (url === undefined) return [];

    const isSecure = url.protocol === "https:";
    const labels: Record<string, string> = {
      node_name: name,
      room,
      __meta_watercooler_id: id,
      // Prometheus turns this label into the query parameter `scope=own`.
      __param_scope: "own",
      ...(isSecure && { __scheme__: "https" }),
    };
    return [{ targets: [`${url.hostname}:${url.port || (isSecure ? 443 : 80)}`], labels }];
  });
}
