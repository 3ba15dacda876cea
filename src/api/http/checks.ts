// The checks that every request has to pass, whatever its path. Each throws `Refused` on failure.

import type { FastifyReply, FastifyRequest } from "fastify";
import { refusal } from "#base/problems/refusals";
import { Refused } from "#feature/operation";
import type { ClientLimits } from "../auth/client-limits.ts";
import { isOwnHost, isOwnTailnetHost } from "../auth/origin-check.ts";
import { LIVE_PATH } from "../operations.ts";
import type { OwnNames } from "./own-names.ts";

const UNKNOWN_HOST =
  "This Pi doesn't recognise the host name that you used. Open the dashboard at a Pi's IP " +
  "address instead. An administrator can then add the host name on the Access page (the " +
  "setting access.host_names).";
const THROUGH_FUNNEL =
  "Watercooler must not be exposed to the internet, so it rejects requests through Tailscale " +
  'Funnel. Use "tailscale serve" on the Pi instead, and connect your computer or phone to ' +
  "the tailnet.";

/** Counts the request towards its client's rate limit, and rejects it if that is exceeded. */
export async function checkRate(reply: FastifyReply, limits: ClientLimits): Promise<void> {
  if (limits.countRequest(await limits.clients.identify(reply.request.raw))) return;

  reply.header("Retry-After", "1");
  throw new Refused(429, refusal("address-rate-limit"));
}

/**
 * Rejects unknown host names. This stops DNS rebinding, in which a website points its own name at a
 * Pi to read the API through a visitor's browser. `hosts` are the names that all Pis accept.
 */
export function checkHost(reply: FastifyReply, ownNames: OwnNames, hosts: readonly string[]): void {
  const { httpVersion, headersDistinct } = reply.request.raw;
  const [host, ...further] = headersDistinct.host ?? [];
  // HTTP/1.0 doesn't require a Host header. That is safe, because browsers always send one.
  if (host === undefined && httpVersion === "1.0") return;
  if (host === undefined || further.length > 0) {
    reply.header("Connection", "close");
    throw new Refused(400, "The request must have exactly one Host header.");
  }

  if (headersDistinct["tailscale-funnel-request"]) throw new Refused(403, THROUGH_FUNNEL);
  if (isOwnTailnetHost(reply.request.raw, ownNames)) return;

  if (!isOwnHost(host, ownNames, hosts)) throw new Refused(421, UNKNOWN_HOST);
}

/** Checks that the request is for a path, and that a WebSocket is only opened at `LIVE_PATH`. */
export function checkTarget(request: FastifyRequest): void {
  // An absolute URL would contain a second host name, which we haven't checked.
  if (!request.url.startsWith("/"))
    throw new Refused(400, "The request target isn't valid. Send a path such as /v1/rooms.");
  if (request.ws && request.routeOptions.url !== LIVE_PATH) {
    throw new Refused(
      404,
      `This path doesn't accept WebSocket connections. Connect to ${LIVE_PATH} instead.`,
    );
  }
}
