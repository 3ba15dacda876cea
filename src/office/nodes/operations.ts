// The API operations that list the Pis and describe the mesh. Renaming or moving a Pi can create a
// room, so that operation is in the `overview` feature.

import * as v from "valibot";
import { described, list, textParameter } from "#feature/fields";
import type { Call, Operation } from "#feature/operation";
import { operation, Refused } from "#feature/operation";
import type { NodeView } from "./node-views.ts";
import type { Nodes } from "./office-nodes.ts";
import type { ScrapeTargetDocument } from "./schemas.ts";
import { meshSchema, nodeDocument, nodeSchema, scrapeTargetSchema } from "./schemas.ts";
import { piTable } from "./tables.ts";

export const NO_SUCH_NODE = "There is no Pi with this ID or name.";
export const nodeParams = v.object({
  id: described(textParameter("meeting-room-pi"), "The ID or name of a Pi."),
});

export const nodeOperations: readonly Operation<Nodes>[] = [
  operation({
    at: "GET /v1/nodes",
    summary: "List the office's Pis",
    returns: list(nodeSchema),
    run: (_, nodes) => nodes.list().map(nodeDocument),
  }),
  operation({
    at: "GET /v1/nodes/{id}",
    summary: "Get a Pi",
    params: nodeParams,
    returns: nodeSchema,
    versionOf: nodeVersion,
    answers: { 404: NO_SUCH_NODE },
    run: ({ params }, nodes) => nodeDocument(knownNode(params.id, nodes)),
  }),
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
        ["socket", "machine"].includes(caller.from) ? "here" : "elsewhere",
      ),
  }),
];

/** Finds a Pi by its ID or name. Returns undefined if none matches, or several share the name. */
export function findNode(text: string, nodes: Pick<Nodes, "list">): NodeView | undefined {
  const pis = nodes.list();
  const [named, namesake] = pis.filter(({ name }) => name === text);
  return pis.find(({ id }) => id === text) ?? (namesake === undefined ? named : undefined);
}

/** Like `findNode`, but throws `Refused` with 404 if there is no such Pi. */
export function knownNode(text: string, nodes: Pick<Nodes, "list">): NodeView {
  const found = findNode(text, nodes);
  if (found !== undefined) return found;

  throw new Refused(
    404,
    "There is no Pi with this ID or name, or several Pis share the name. See GET /v1/nodes.",
  );
}

/** Returns the name and room that administrators gave a Pi, from which its ETag is computed. */
export function nodeVersion({ params, context }: Call<{ id: string }>, nodes: Nodes): unknown {
  const node = findNode(params.id, nodes);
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
      __param_scope: "own",
      ...(isSecure && { __scheme__: "https" }),
    };
    return [{ targets: [`${url.hostname}:${url.port || (isSecure ? 443 : 80)}`], labels }];
  });
}
