// Connects an API operation to Fastify. A request is authorised, waits for its turn in the queue,
// and is then validated and run by `callOperation`.

import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { finished, Readable } from "node:stream";
import type { FastifyReply, FastifyRequest, RouteOptions } from "fastify";
import { visibleJson } from "#base/text/visible-text";
import type { Caller } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { Encoded, encodedJson } from "#feature/operation";
import type { Authorizer } from "../auth/authorize.ts";
import { callOperation } from "../call.ts";
import { chooseLane, type RequestQueue } from "../request-queue.ts";
import { parseBody } from "./body.ts";
import type { Downloads } from "./downloads.ts";
import { type PathParams, patternOf, queryOf, type Route } from "./router.ts";

/** The fastest level suits a Pi, and already shrinks JSON well. The threshold is in bytes. */
const COMPRESSION = { encodings: ["gzip" as const], threshold: 4096, zlibOptions: { level: 1 } };

declare module "fastify" {
  interface FastifyContextConfig {
    /** The operation's path, as in `/v1/rooms/{room}`. Other routes have none. */
    operationPath?: string;
  }
}

export function operationRoute(
  route: Route,
  authorizer: Authorizer,
  queue: RequestQueue,
  downloads: Downloads,
  context: FeatureContext,
): RouteOptions {
  const { operation } = route;
  const { method, path, needs, bodyBytesMax } = operation;
  return {
    method,
    url: patternOf(operation),
    config: { operationPath: path },
    ...(bodyBytesMax !== undefined && { bodyLimit: bodyBytesMax }),
    // Only compress reads that any viewer may make, because the length of a compressed response can
    // reveal a secret in it, even over HTTPS. One such read does contain secrets, the registration
    // codes of the viewer's own phones, but it is too small to be compressed.
    compress: method === "GET" && needs === "view" && COMPRESSION,

    // Authorise before the body is read, so that an unauthorised request uses no memory for it.
    onRequest: async (request) => {
      // The CORS rules set `isOtherSite` on requests from other websites, which need an API token.
      const caller = request.getDecorator<boolean>("isOtherSite")
        ? await authorizer.admitOtherSite(operation, request.raw)
        : await authorizer.admit(operation, request.raw);
      request.setDecorator("caller", caller);
    },

    handler: async (request, reply) => {
      const caller = callerOf(request);
      const { clientKey = "" } = caller;
      const ended = watchResponse(reply.raw);
      // The queue has lanes for reads, costly requests and changes. `signal` drops a waiting
      // request if its client hangs up. Changes get none, because a small device may hang up as
      // soon as it has sent a reading.
      const lane = chooseLane(operation);
      const signal = lane === "change" ? undefined : ended.signal;
      const delivered = once(ended.signal, "abort");

      await queue.run({ clientKey, lane, signal, delivered }, async () => {
        const input = {
          params: request.params as PathParams,
          query: queryOf(request.url),
          body: operation.body && parseBody(request, operation),
          headers: request.headers,
        };
        const result = await callOperation(route, input, caller, context);
        reply.code(operation.status).header("Cache-Control", "no-store");
        if (result instanceof Encoded && result.http.openFile)
          return sendFile(reply, result, ended.signal);

        sendResult(reply, result, downloads);
        // A download has its own limits, so it doesn't hold up its client's charts.
        if (result instanceof Encoded && result.http.rest) ended.abort("streaming");
      });
      return reply;
    },
  };
}

/** Returns a controller that aborts when a response has been sent, or its connection has closed. */
function watchResponse(response: ServerResponse): AbortController {
  const ended = new AbortController();
  finished(response, () => ended.abort("ended"));
  return ended;
}

/** Returns the caller that the route's `onRequest` hook has authorised. */
export function callerOf(request: FastifyRequest): Caller {
  return request.getDecorator<Caller>("caller");
}

function sendResult(reply: FastifyReply, result: unknown, downloads: Downloads): FastifyReply {
  const { statusCode } = reply;
  if (statusCode === 204) return reply.send();

  const { type, body, http } =
    result instanceof Encoded ? result : encodedJson(visibleJson(result), statusCode);
  const { status = statusCode, headers = {}, rest } = http;
  const bytes = Buffer.isBuffer(body) ? body : Buffer.from(body);
  const { clientKey = "" } = callerOf(reply.request);
  const payload = rest ? downloads.start(reply, clientKey, bytes, rest) : bytes;
  if (rest === undefined) downloads.countUntilRead(reply, bytes.length);

  return reply.code(status).type(type).headers(headers).send(payload);
}

async function sendFile(reply: FastifyReply, { type, http }: Encoded, ended: AbortSignal) {
  // Fastify would read the whole file for a HEAD request, only to discard it.
  const file = reply.request.method === "HEAD" ? undefined : await http.openFile?.(ended);
  if (file !== undefined) reply.header("Content-Length", file.length);

  const content = Readable.from(file?.content ?? [], { objectMode: false });
  reply.type(type).headers(http.headers ?? {});
  reply.send(content);
}
