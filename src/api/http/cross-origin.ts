// The API's CORS rules. A dashboard that was loaded from any of the office's Pis may use this Pi's
// API, so that it keeps working if its own Pi goes offline. Any other website needs an API token.

import type { IncomingMessage } from "node:http";
import fastifyCors, { type FastifyCorsOptions } from "@fastify/cors";
import type { FastifyInstance, FastifyRequest } from "fastify";
import {
  isCrossSite,
  isOverTailnet,
  isTailnetNameOf,
  matchesHostName,
  parseHost,
  schemeOf,
} from "../auth/origin-check.ts";
import type { ApiOptions } from "../options.ts";

/** The information that distinguishes the office's dashboards from other websites. */
export interface OfficeNames {
  /** The host names that all Pis accept. */
  readonly hosts: readonly string[];
  /** The search domains of this Pi. */
  readonly domains: readonly string[];
  /** `facts.pageHosts()` lists each Pi's `name`, and the URLs at which it serves the `api`. */
  readonly facts: ApiOptions["facts"];
}

/**
 * Credentials aren't allowed, so another origin can't read the response to a request with cookies.
 */
const CORS: FastifyCorsOptions = {
  methods: ["GET", "POST", "PUT", "PATCH", "DELETE"],
  exposedHeaders: ["Date", "Retry-After", "ETag", "Location", "Content-Disposition"],
  maxAge: 600,
  // Let preflight requests continue, so that the rate and Host checks apply to them too.
  preflightContinue: true,
  strictPreflight: false,
};

/** Adds the CORS headers, and sets `isOtherSite` on requests that need an API token. */
export async function addCrossOriginRules(
  app: FastifyInstance,
  names: () => OfficeNames,
): Promise<void> {
  app.decorateRequest("isOtherSite", false);
  await app.register(fastifyCors, {
    delegator: async (request: FastifyRequest) => {
      const { raw, headers, method } = request;

      // `origin: false` sends no CORS headers, and `origin: true` allows the request's origin.
      if (!isCrossSite(headers, schemeOf(raw))) return { origin: false };
      if (isOfficePage(raw, names())) return { ...CORS, origin: true };

      // A plain read is harmless, because the browser hides its answer from the other site. People
      // send one when they follow a hyperlink.
      const hasToken = headers.authorization !== undefined;
      const isPlainRead = (method === "GET" || method === "HEAD") && !request.ws && !hasToken;
      request.setDecorator("isOtherSite", !isPlainRead);

      // Other sites may only read the response if they send a token, or ask for the API's
      // description.
      const allowsAnyOrigin =
        hasToken || announcesToken(request) || request.url === "/openapi.json";
      return { ...CORS, origin: allowsAnyOrigin && "*" };
    },
  });
}

/** A preflight has no token yet. It only names the headers that the request will have. */
function announcesToken({ method, headers }: FastifyRequest): boolean {
  const announced = headers["access-control-request-headers"] ?? "";
  return method === "OPTIONS" && /\bauthorization\b/i.test(announced);
}

/** Whether the request's origin is one of the Pis, under its address, its name or the office's. */
function isOfficePage(incoming: IncomingMessage, { facts, hosts, domains }: OfficeNames): boolean {
  const origin = parseOrigin(incoming.headers.origin ?? "");
  if (origin === undefined) return false;

  // Somebody in the network could have changed a page that was loaded over HTTP.
  if (schemeOf(incoming) === "https" && origin.scheme !== "https") return false;

  // On a Tailscale VPN (a tailnet), we also accept a Pi's Tailscale name, but only over HTTP. Over
  // HTTPS, such a name could belong to a stranger's public website (Tailscale Funnel).
  const isInTailnet = origin.scheme === "http" && isOverTailnet(incoming.socket);
  return facts.pageHosts().some(({ name, api }) =>
    api.map(parseOrigin).some((page) => {
      if (page?.port !== origin.port || page.scheme !== origin.scheme) return false;
      if (isInTailnet && isTailnetNameOf(origin.host, name)) return true;
      return matchesHostName(origin.host, [page.host, `${name}.local`, ...hosts], domains);
    }),
  );
}

/** Splits an origin into its scheme, host and port. Returns undefined if it is invalid. */
function parseOrigin(origin: string) {
  const [, scheme, rest = ""] = /^(https?):\/\/([^/]+)$/.exec(origin) ?? [];
  const host = parseHost(rest);
  const usualPort = scheme === "https" ? "443" : "80";
  return host && { scheme, host: host.name, port: host.port || usualPort };
}
