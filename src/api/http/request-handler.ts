import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { canonicalAddress } from "../../base/ip.ts";
import { err, ok } from "../../base/result.ts";
import type { Metric } from "../../base/service.ts";
import { counter, gauge, samplesBy } from "../../base/service.ts";
import { messageOf } from "../../base/time/deadline.ts";
import { type Caller, meets } from "../../feature/caller.ts";
import { Refused } from "../../feature/operation.ts";
import type { AddressLimits } from "../auth/address-limits.ts";
import { Authorizer, REFUSALS } from "../auth/authorize.ts";
import { addressToCount, isOwnHost, parseHost } from "../auth/origin-check.ts";
import type { UncheckedInput } from "../call.ts";
import { callOperation } from "../call.ts";
import { Live } from "../live/live.ts";
import type { RunningApi } from "../operations.ts";
import { apiOperations, LIVE_PATH } from "../operations.ts";
import type { ApiOptions } from "../options.ts";
import { answerOf, type HttpAnswer, problem, send, sendRaw } from "./answer.ts";
import { discard, readJson } from "./body.ts";
import { corsHeaders, isFromOtherSite, type OfficeNames, PREFLIGHT } from "./office-pages.ts";
import type { OwnNamesReader } from "./own-names.ts";
import type { Route, Router } from "./router.ts";
import { createRouter, routesOf } from "./router.ts";
import { type StaticFiles, staticAnswer } from "./static-files.ts";

/** The headers that belong to some refusals of operations. */
const REFUSAL_HEADERS: Readonly<Record<number, Record<string, string>>> = {
  426: { Upgrade: "websocket" },
  429: { "Retry-After": "60" },
};

const UNKNOWN_HOST =
  "unknown host name: open the page at a Pi's IP address. There, an administrator can add this " +
  "name under Setup, Access, Further networks and host names (access.host_names)";

/** Checks, routes and answers HTTP requests. */
export class RequestHandler implements RunningApi {
  readonly routes: readonly Route[];
  readonly live: Live;
  private readonly router: Router;
  private readonly admission: Authorizer;
  /** The number of responses by route and status. Clients can't create new label values. */
  private readonly counts = new Map<string, Metric["samples"][number]>();

  constructor(
    private readonly options: ApiOptions,
    private readonly files: StaticFiles,
    private readonly ownNames: OwnNamesReader,
    private readonly limits: AddressLimits,
  ) {
    this.live = new Live(options.context);
    this.admission = new Authorizer(options);
    const own = apiOperations.map((operation) => ({ operation, feature: this }));
    this.routes = [...routesOf(options.context.features), ...own];
    this.router = createRouter(this.routes);
  }

  async answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    incoming.on("error", () => {});
    response.on("error", () => {});
    const target = targetOf(incoming);
    let route = "none";
    let answer = this.refusal(incoming);
    const cors = corsHeaders(incoming, this.officeNames());
    if (cors !== undefined && incoming.method === "OPTIONS") answer ??= PREFLIGHT;
    if (target === undefined) answer ??= problem(400, "send a path such as /v1/rooms");
    if (answer === undefined && target !== undefined) {
      const { pathname, query } = target;
      const match = this.router(incoming.method ?? "", pathname);
      if (match.found === "route") {
        route = match.route.operation.path;
        const { params } = match;
        const { method, needs } = match.route.operation;
        const admitted =
          method !== "GET" && isFromOtherSite(incoming, this.officeNames())
            ? err(crossSite())
            : await this.admission.admit(needs, incoming);
        answer = admitted.ok
          ? await this.handled(match.route, { params, query }, incoming, admitted.value)
          : admitted.error;
      } else answer = this.file(incoming, pathname, match.found === "path" ? match.allow : []);
    }
    answer ??= problem(404, "unknown path; GET /openapi.json lists all paths");
    this.count(route, answer.status);
    if (!incoming.complete) discard(incoming);
    if (cors !== undefined) answer = { ...answer, headers: { ...answer.headers, ...cors } };
    if (!response.destroyed) send(incoming, response, answer);
  }

  async answerFor(caller: Caller, method: string, url: string, body?: object): Promise<HttpAnswer> {
    const { pathname = "", query = new URLSearchParams() } = targetOf({ url }) ?? {};
    const match = this.router(method, pathname);
    if (match.found !== "route") return problem(404, "unknown path");
    const { route, params } = match;
    const { needs } = route.operation;
    if (needs !== "nothing" && !meets(caller, needs)) return problem(403, REFUSALS[needs]);
    return this.called(route, { params, query, body }, { ...caller, accepts: "application/json" });
  }

  async upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on("error", () => socket.destroy());
    const { admission, live } = this;
    const refused = this.upgradeRefusal(incoming);
    const caller = refused ? err(refused) : await admission.admit("view", incoming);
    if (socket.destroyed) return;
    const opened = caller.ok
      ? live.upgrade(incoming, socket, head, caller.value, () =>
          admission.isUnchanged(caller.value, incoming),
        )
      : caller;
    this.count(opened.ok ? LIVE_PATH : "none", opened.ok ? 101 : opened.error.status);
    if (!opened.ok) sendRaw(socket, opened.error);
  }

  private upgradeRefusal(incoming: IncomingMessage): HttpAnswer | undefined {
    const refused = this.refusal(incoming);
    if (refused !== undefined) return refused;
    const pathname = targetOf(incoming)?.pathname;
    if (incoming.headers.upgrade?.toLowerCase() !== "websocket") {
      return problem(400, "only WebSocket upgrades are possible: send the request without Upgrade");
    }
    if (pathname !== LIVE_PATH) return problem(404, `the WebSocket is at ${LIVE_PATH}`);
    return isFromOtherSite(incoming, this.officeNames()) ? crossSite() : undefined;
  }

  /** Checks for all routes: the rate limit, the protocol and the Host header. */
  private refusal(incoming: IncomingMessage): HttpAnswer | undefined {
    const { httpVersion, headersDistinct } = incoming;
    if (!this.limits.countRequest(addressToCount(incoming))) {
      return problem(429, "too many requests from this address: send fewer", {
        "Retry-After": "1",
      });
    }
    if (httpVersion !== "1.1") return problem(505, "use HTTP/1.1", { Connection: "close" });
    const hosts = headersDistinct.host ?? [];
    const [host = ""] = hosts;
    if (hosts.length !== 1) return problem(400, "send one Host header", { Connection: "close" });
    // The list of own addresses is some seconds old.
    if (parseHost(host)?.name === canonicalAddress(incoming.socket.localAddress ?? "")) return;
    if (isOwnHost(host, this.ownNames.current(), this.officeNames().hosts)) return undefined;
    return problem(421, UNKNOWN_HOST);
  }

  private officeNames(): OfficeNames {
    const { hosts, facts } = this.options;
    const { domains } = this.ownNames.current();
    return { hosts: [...hosts, ...facts.hostNames()], domains, facts };
  }

  private async handled(
    route: Route,
    input: Omit<UncheckedInput, "body">,
    incoming: IncomingMessage,
    caller: Caller,
  ): Promise<HttpAnswer> {
    const body = route.operation.body === undefined ? ok(undefined) : await readJson(incoming);
    if (!body.ok) return body.error;
    return this.called(route, { ...input, body: body.value, headers: incoming.headers }, caller);
  }

  private async called(route: Route, input: UncheckedInput, caller: Caller): Promise<HttpAnswer> {
    const { operation } = route;
    const { context } = this.options;
    try {
      const result = await callOperation(route, input, caller, context);
      return answerOf(result, operation.status);
    } catch (error) {
      if (error instanceof Refused) {
        return problem(error.status, error.message, REFUSAL_HEADERS[error.status], error.errors);
      }
      context.counters.warn(
        `${operation.method} ${operation.path} failed`,
        messageOf(error),
        "error",
      );
      return problem(500, "an error in the Pi: see its log");
    }
  }

  private file(
    { method, headers }: IncomingMessage,
    path: string,
    allow: readonly string[],
  ): HttpAnswer | undefined {
    const found = staticAnswer(this.files, path, headers);
    if (found !== undefined && (method === "GET" || method === "HEAD")) return found;
    const allowed = found === undefined ? allow : ["GET", "HEAD"];
    if (allowed.length > 0) {
      const text = allowed.join(", ");
      return problem(405, `only ${text} are possible here`, { Allow: text });
    }
    if (path !== "/") return undefined;
    return problem(404, "the dashboard is not built: run npm run build");
  }

  private count(route: string, status: number): void {
    const key = `${status} ${route}`;
    const { labels = { route, status: String(status) }, value = 0 } = this.counts.get(key) ?? {};
    this.counts.set(key, { labels, value: value + 1 });
  }

  metrics(): readonly Metric[] {
    const { version } = this.options.context;
    return [
      counter("watercooler_api_requests_total", "Answers of the HTTP API.", [
        ...this.counts.values(),
      ]),
      counter(
        "watercooler_api_refused_total",
        "Refused connections and requests of addresses that sent too many.",
        samplesBy("what", Object.entries(this.limits.refused)),
      ),
      gauge("watercooler_api_live_sockets", "Readers of the live socket.", this.live.count),
      gauge("watercooler_build_info", "Which version this is.", [
        { labels: { version }, value: 1 },
      ]),
    ];
  }
}

function crossSite(): HttpAnswer {
  return problem(403, "requests from pages of other websites are not allowed");
}

/** The path and query of a request; undefined for other targets, such as the URL for a proxy. */
function targetOf({ url = "" }: Pick<IncomingMessage, "url">) {
  if (!url.startsWith("/")) return undefined;
  const [pathname = "", ...rest] = url.split("?");
  return { pathname, query: new URLSearchParams(rest.join("?")) };
}
