// A page that any Pi of the office has served may use the API of this one. So an open page goes on
// when its own Pi dies.
import type { IncomingMessage } from "node:http";
import { isAmong, isCrossSite, parseHost, schemeOf } from "../auth/origin-check.ts";
import type { ApiOptions } from "../options.ts";
import type { HttpAnswer } from "./answer.ts";

/** The facts that tell the office's pages from others. */
export interface OfficeNames {
  /** The host names that all Pis accept. */
  readonly hosts: readonly string[];
  /** The search domains of this Pi. */
  readonly domains: readonly string[];
  readonly facts: ApiOptions["facts"];
}

/** The answer to a browser that asks whether a page of the office may send a request (CORS). */
export const PREFLIGHT: HttpAnswer = {
  status: 204,
  headers: {
    "Access-Control-Allow-Methods": "GET, POST, PUT, PATCH, DELETE",
    "Access-Control-Allow-Headers": "Accept, Authorization, Content-Type",
    "Access-Control-Max-Age": "600",
  },
  body: "",
};

/** Whether a browser sent the request for a page that no Pi of this office has served. */
export function isFromOtherSite(incoming: IncomingMessage, names: OfficeNames): boolean {
  return isCrossSite(incoming.headers, schemeOf(incoming)) && !isOfficePage(incoming, names);
}

/** The headers that let a page from another address of the office read the answer. */
export function corsHeaders(incoming: IncomingMessage, names: OfficeNames) {
  const { headers } = incoming;
  if (!isCrossSite(headers, schemeOf(incoming)) || !isOfficePage(incoming, names)) return;
  return {
    "Access-Control-Allow-Origin": headers.origin ?? "",
    "Access-Control-Expose-Headers": "Date",
  };
}

/** Whether the request's origin is a port of a Pi, by its address, its name or the office's. */
function isOfficePage(incoming: IncomingMessage, { facts, hosts, domains }: OfficeNames): boolean {
  const asking = partsOf(incoming.headers.origin ?? "");
  if (asking === undefined) return false;
  // Somebody in the network could have changed a page that was loaded over HTTP.
  if (schemeOf(incoming) === "https" && asking.scheme !== "https") return false;
  return facts.pageHosts().some(({ name, api }) =>
    api.map(partsOf).some((page) => {
      if (page?.port !== asking.port || page.scheme !== asking.scheme) return false;
      return isAmong(asking.host, [page.host, `${name}.local`, ...hosts], domains);
    }),
  );
}

/** The parts of an origin. Undefined for any other text. */
function partsOf(origin: string) {
  const [, scheme, rest = ""] = /^(https?):\/\/([^/]+)$/.exec(origin) ?? [];
  const host = parseHost(rest);
  const usualPort = scheme === "https" ? "443" : "80";
  return host && { scheme, host: host.name, port: host.port || usualPort };
}
