// Assembles the Fastify application that serves the API's operations, the live WebSocket and the
// dashboard. Read `prepare` to see the steps that every request goes through.

import fastifyCompress from "@fastify/compress";
import fastifyWebsocket from "@fastify/websocket";
import Fastify, { type FastifyReply, type FastifyRequest, type RouteOptions } from "fastify";
import { refusal } from "#base/problems/refusals";
import { counter, gauge, type Metric, samplesBy } from "#base/service";
import { parseJson } from "#base/text/json";
import { messageOf } from "#base/time/deadline";
import { systemTimers } from "#base/time/timers";
import { audienceOf, type Caller, meets } from "#feature/caller";
import { Encoded, Refused } from "#feature/operation";
import { Authorizer, REFUSALS } from "../auth/authorize.ts";
import type { ClientLimits } from "../auth/client-limits.ts";
import { callOperation } from "../call.ts";
import { LIVE_SOCKET_OPTIONS, Live } from "../live/live.ts";
import { apiOperations, LIVE_PATH, type RunningApi } from "../operations.ts";
import type { ApiOptions } from "../options.ts";
import { RequestQueue } from "../request-queue.ts";
import { BODY_BYTES_MAX, keepBodiesRaw } from "./body.ts";
import { checkHost, checkRate, checkTarget } from "./checks.ts";
import { addCrossOriginRules, type OfficeNames } from "./cross-origin.ts";
import { Downloads } from "./downloads.ts";
import { sendProblem, toClientError, UNKNOWN_PATH } from "./error-responses.ts";
import { callerOf, operationRoute } from "./operation-route.ts";
import type { OwnNamesReader } from "./own-names.ts";
import { sendRemovalNotice } from "./removal-notice.ts";
import { findOperation, ROUTER_OPTIONS, type Route, routesOf } from "./router.ts";
import { addSecurityHeaders, asksForManualPage, servePage } from "./static-files.ts";

const METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"];

/** The application only handles requests. It doesn't listen on a port itself. */
export class ApiApp implements RunningApi {
  readonly fastify = Fastify({
    bodyLimit: BODY_BYTES_MAX,
    routerOptions: ROUTER_OPTIONS,
    // Without this, each start loads Ajv, which nothing here uses.
    schemaController: {
      compilersFactory: { buildValidator: noCompiler, buildSerializer: noCompiler },
    },
    // Disable the timeout, because a busy Pi can be slow to start.
    pluginTimeout: 0,
    frameworkErrors: (_error, request, reply) => refuseMalformedPath(request, reply),
  });
  readonly routes: readonly Route[];
  readonly live: Live;
  private readonly authorizer: Authorizer;
  private readonly queue: RequestQueue;
  /** The number of responses by route and status. Clients can't create new label values. */
  private readonly counts = new Map<string, Metric["samples"][number]>();
  private readonly options: ApiOptions;
  private readonly ownNames: OwnNamesReader;
  private readonly limits: ClientLimits;

  constructor(options: ApiOptions, ownNames: OwnNamesReader, limits: ClientLimits) {
    this.options = options;
    this.ownNames = ownNames;
    this.limits = limits;
    this.live = new Live(options.context);
    this.authorizer = new Authorizer(options, limits.clients);
    this.queue = new RequestQueue(options.context.clock, systemTimers);
    const builtInRoutes = apiOperations.map((operation) => ({ operation, feature: this }));
    this.routes = [...routesOf(options.context.features), ...builtInRoutes];
  }

  /** Registers plugins, hooks and routes. A request passes them in this order. */
  async prepare(): Promise<void> {
    const { fastify, options } = this;
    fastify.decorateRequest("caller", null);
    fastify.setErrorHandler((error, _request, reply) => this.answerError(error, reply));
    fastify.setNotFoundHandler((request, reply) =>
      asksForManualPage(request) ? reply.redirect("/manual/") : refuseUnknownRoute(request, reply),
    );
    keepBodiesRaw(fastify);

    await fastify.register(fastifyWebsocket, { options: LIVE_SOCKET_OPTIONS });
    await fastify.register(fastifyCompress, { global: false });
    await addSecurityHeaders(fastify);
    await addCrossOriginRules(fastify, () => this.officeNames());

    fastify.addHook("onRequest", async (request, reply) => {
      await checkRate(reply, this.limits);
      checkHost(reply, this.ownNames.current(), this.officeNames().hosts);
      // Refuse an absolute URL, which would contain a second, unchecked host name.
      checkTarget(request);
      if (options.isRemoved?.()) return sendRemovalNotice(reply);

      // Reject unknown routes now. Fastify would read the body first, and might report that
      // instead.
      if (request.is404) refuseUnknownRoute(request, reply);

      // While the node is starting, the gate holds requests back until the features are running.
      return options.gate?.pass();
    });
    fastify.addHook("onResponse", async (request, reply) => {
      this.countResponse(request.routeOptions.config.operationPath ?? "none", reply.statusCode);
    });

    const { authorizer, queue } = this;
    const downloads = new Downloads(queue, options.context);
    for (const route of this.routes) {
      const httpRoute = operationRoute(route, authorizer, queue, downloads, options.context);
      if (httpRoute.url === LIVE_PATH) this.addLiveRoute(httpRoute);
      else fastify.route(httpRoute);
    }
    await servePage(fastify, options);
    await fastify.ready();
  }

  /**
   * Runs an operation for an already identified caller without an HTTP request, and returns its
   * document. Throws `Refused`.
   */
  async callAs(caller: Caller, method: string, url: string, body?: object): Promise<unknown> {
    const { context } = this.options;
    const { route, params, query } = findOperation(context.features, method, url);
    const { needs, path } = route.operation;
    if (needs !== "nothing" && !meets(caller, needs)) throw new Refused(403, REFUSALS[needs]);

    const wantingJson = { ...caller, accepts: "application/json" };
    try {
      const result = await callOperation(route, { params, query, body }, wantingJson, context);
      return result instanceof Encoded ? parseJson(String(result.body)) : result;
    } catch (error) {
      throw error instanceof Refused ? error : this.logFailure(`${method} ${path}`, error);
    }
  }

  private addLiveRoute(httpRoute: RouteOptions): void {
    this.fastify.route({
      ...httpRoute,
      preHandler: async (request) => {
        if (!request.ws) return;

        const client = await this.limits.clients.identify(request.raw);
        this.live.reserve(request.socket, client);
        // `wsHandler` runs next, and computes a snapshot of the office for the new client. Queueing
        // an empty task makes that work wait for its turn, like any other read.
        await this.queue.run({ clientKey: client.key, lane: "read" }, async () => {});
      },
      wsHandler: (socket, request) => {
        const caller = callerOf(request);
        const isStillValid = () => this.authorizer.isUnchanged(caller, request.raw);
        this.countResponse(LIVE_PATH, 101);
        try {
          this.live.addReader(socket, audienceOf(caller), isStillValid);
        } catch (error) {
          throw this.logFailure(`GET ${LIVE_PATH}`, error);
        }
      },
    });
  }

  private answerError(error: unknown, reply: FastifyReply): void {
    const { request } = reply;
    const route = `${request.method} ${request.routeOptions.config.operationPath ?? "/"}`;
    const refused = toClientError(error, request) ?? this.logFailure(route, error);
    // Keep the connection open, or a client that is still sending would never see the error.
    // Node.js discards the rest of the body, within the request's timeout.
    if (refused.status === 413) reply.removeHeader("Connection");
    sendProblem(reply, refused);
  }

  /** Logs an unexpected error, and returns a generic one that reveals no details to the client. */
  private logFailure(route: string, error: unknown): Refused {
    this.options.context.counters.warn(`${route} failed`, messageOf(error), "error");
    return new Refused(500, refusal("internal-error"));
  }

  private officeNames(): OfficeNames {
    const { hosts, facts } = this.options;
    const { domains } = this.ownNames.current();
    return { hosts: [...hosts, ...facts.hostNames()], domains, facts };
  }

  private countResponse(route: string, status: number): void {
    const key = `${status} ${route}`;
    const { labels = { route, status: String(status) }, value = 0 } = this.counts.get(key) ?? {};
    this.counts.set(key, { labels, value: value + 1 });
  }

  metrics(): readonly Metric[] {
    const { version } = this.options.context;
    return [
      counter("watercooler_api_requests_total", "Number of responses sent by the HTTP API.", [
        ...this.counts.values(),
      ]),
      counter(
        "watercooler_api_refused_total",
        "Number of connections and requests rejected because an address exceeded its limit.",
        samplesBy("what", Object.entries(this.limits.refused)),
      ),
      gauge(
        "watercooler_api_waiting_requests",
        "Number of requests that are waiting for their turn.",
        this.queue.waitingCount,
      ),
      gauge(
        "watercooler_api_live_sockets",
        "Number of clients connected to the live WebSocket.",
        this.live.count,
      ),
      gauge("watercooler_build_info", "The version of Watercooler that this Pi is running.", [
        { labels: { version }, value: 1 },
      ]),
    ];
  }
}

function noCompiler() {
  return () => {
    throw new Error("routes have no JSON schemas: give the operation a schema of Valibot");
  };
}

/** Fastify runs no hooks for a path that it can't decode, so we close a refused upgrade ourselves. */
function refuseMalformedPath({ headers, socket }: FastifyRequest, reply: FastifyReply): void {
  if (headers.upgrade !== undefined) reply.raw.once("finish", () => socket.destroy());
  sendProblem(reply, new Refused(404, UNKNOWN_PATH));
}

/** Throws 405 for a wrong method, and 404 for a wrong path. Fastify would use 404 for both. */
function refuseUnknownRoute({ server, url, method }: FastifyRequest, reply: FastifyReply): never {
  const allowed = METHODS.filter((other) => {
    const found = server.findRoute({ method: other, url });
    // The route for the page's files matches every path.
    return found !== null && found.params["*"] === undefined;
  });
  if (allowed.length === 0 || allowed.includes(method)) throw new Refused(404, UNKNOWN_PATH);

  const list = allowed.join(", ");
  reply.header("Allow", list);
  throw new Refused(405, `This path doesn't support that method. Use one of these: ${list}.`);
}
