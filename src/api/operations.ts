import { readFile } from "node:fs/promises";
import * as v from "valibot";
import { builtFile } from "#base/built-file";
import type { Metric } from "#base/service";
import type { Caller } from "#feature/caller";
import { optionalField } from "#feature/fields";
import type { Operation } from "#feature/operation";
import { Encoded, operation, Refused } from "#feature/operation";
import type { CallerApi } from "#mcp/tool";
import type { Route } from "./http/router.ts";
import { descriptionSchema, mcpBody } from "./schemas.ts";

export const LIVE_PATH = "/v1/live";

/** The API itself, as its own operations see it. */
export interface RunningApi {
  readonly routes: readonly Route[];
  metrics(): readonly Metric[];
  /** The document that an admitted caller would get for this request. Throws `Refused`. */
  callAs(caller: Caller, method: string, url: string, body?: object): Promise<unknown>;
}

export const apiOperations: readonly Operation<RunningApi>[] = [
  operation({
    at: `GET ${LIVE_PATH}`,
    summary: "A WebSocket that sends a LiveSnapshot, then a LiveChange for every change",
    answers: {
      101:
        'The WebSocket is open. After a message {"type":"show","rooms":["lab"]} of up to ' +
        "1 kB, the mesh and slow values of other rooms come only once a minute. A " +
        "message without the list of rooms ends this.",
      403: "Another website has sent no valid API token.",
      426: "The request is not a WebSocket.",
      503: "Too many WebSockets are open.",
    },
    run: () => {
      throw new Refused(426, "open this path as a WebSocket");
    },
  }),
  operation({
    at: "POST /mcp",
    summary: "Tools for AI assistants, by the Model Context Protocol",
    needs: "view",
    query: v.strictObject({
      write: optionalField(v.picklist(["yes", "no"]), "yes: also tools that change things."),
    }),
    body: mcpBody,
    returns: "text/event-stream",
    answers: { 200: "The answer, as one event or as JSON." },
    run: async ({ query, body, headers, caller, context: { version } }, running) => {
      const { answerMcp } = await import("#mcp/server");
      const api = () => apiOf(caller, running);
      return answerMcp({ version, writes: query.write === "yes", api }, body, headers);
    },
  }),
  operation({
    at: "GET /metrics",
    summary: "Metrics for Prometheus",
    query: v.strictObject({
      scope: optionalField(
        v.pipe(v.picklist(["own", "mesh"], "own or mesh"), v.examples(["own"])),
        "own: only the readings of this Pi. Default: mesh.",
      ),
    }),
    returns: "text/plain",
    answers: { 200: "Text format 0.0.4." },
    run: async ({ query: { scope = "mesh" }, context }, api) => {
      const { METRICS_TYPE, metricsText } = await import("./metrics.ts");
      const metrics = [...context.metrics(scope), ...api.metrics()];
      return new Encoded(METRICS_TYPE, await metricsText(metrics));
    },
  }),
  operation({
    at: "GET /openapi.json",
    summary: "The description of this API",
    returns: descriptionSchema,
    answers: { 200: "An OpenAPI 3.1 document." },
    // The build has written it. It is read each time to save memory: such requests are rare.
    run: async ({ context: { version } }, { routes }) => {
      const all = JSON.parse(await readFile(builtFile("openapi.json"), "utf8"));
      const paths = routes.map(({ operation: { path } }) => [path, all.paths[path]]);
      return { ...all, info: { ...all.info, version }, paths: Object.fromEntries(paths) };
    },
  }),
];

/** Calls operations directly. A request over loopback would lose the caller's permission. */
function apiOf(caller: Caller, running: RunningApi): CallerApi {
  return {
    get: (path) => running.callAs(caller, "GET", path),
    send: (method, path, body) => running.callAs(caller, method, path, body),
  };
}
