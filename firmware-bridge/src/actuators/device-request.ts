// HTTP requests to plugs and other small devices on the local network.

import * as v from "valibot";
import { type HttpReply, type HttpRequest, reasonOf, request } from "#base/http-request";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { fault } from "#base/problems/fault";
import { FaultError } from "#base/problems/fault-error";
import { TooLong } from "#base/text/json";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { ActuatorDeps } from "./driver.ts";

/** The request timeout. Small devices with poor Wi-Fi take a second or two to respond. */
const TIMEOUT_MS: Millis = 4 * SECOND_MS;
/** The TLS handshake can take such a device several seconds more. */
const HANDSHAKE_MS: Millis = 3 * SECOND_MS;
/**
 * The longest response that we parse. A real status only has a few kB, but anyone on the network
 * can advertise a fake device, which we then query.
 */
const JSON_LENGTH_MAX = 16_384;

/** A request with a body is sent with POST, and a request without one with GET. */
export type DeviceRequest = Pick<HttpRequest, "url" | "headers" | "body" | "certificate">;
type RequestDeps = Pick<ActuatorDeps, "request">;

/**
 * Sends a request to a device, and returns the response even if it has an error status. Rejects
 * with a one-line explanation if the device is unreachable or responds with a redirect, which could
 * lead to another device.
 */
export async function askDevice(asked: DeviceRequest, deps: RequestDeps = {}): Promise<HttpReply> {
  const reply = await sendToDevice(asked, deps);
  if (isRedirect(reply)) throw redirectError(asked.url);
  return reply;
}

/**
 * Like `askDevice`, but follows a redirect from HTTP to HTTPS on the same host. Also returns the
 * origin that has answered, for the requests that follow.
 */
export async function askFollowingHttps(asked: DeviceRequest, deps: RequestDeps) {
  const from = new URL(asked.url);
  const reply = await sendToDevice(asked, deps);
  if (!isRedirect(reply)) return { reply, origin: from.origin };

  const to = URL.parse(reply.headers.location ?? "");
  if (to === null || !isHttpsOfSameDevice(from, to)) throw redirectError(asked.url);

  const url = `${to.origin}${from.pathname}${from.search}`;
  return { reply: await askDevice({ ...asked, url }, deps), origin: to.origin };
}

function isHttpsOfSameDevice(from: URL, to: URL): boolean {
  // A device behind a range extender has a port of that host, whose default port is the extender.
  const leavesOwnPort = from.port !== "" && to.port === "";
  const isUpgrade = from.protocol === "http:" && to.protocol === "https:";
  return isUpgrade && to.hostname === from.hostname && !leavesOwnPort;
}

function isRedirect({ status }: HttpReply): boolean {
  return status >= 300 && status < 400;
}

function redirectError(url: string): Error {
  return new DiagnosisError(diagnose("http-redirect", { host: new URL(url).host }));
}

async function sendToDevice(
  { url, headers, body, certificate }: DeviceRequest,
  { request: send = request }: RequestDeps,
): Promise<HttpReply> {
  const { host, protocol } = new URL(url);
  // These devices have few connections, so we only keep one open if that saves a slow handshake.
  const connection =
    protocol === "https:" && certificate !== undefined
      ? { headers: { ...headers }, certificate, timeoutMs: TIMEOUT_MS + HANDSHAKE_MS }
      : { headers: { ...headers, Connection: "close" }, timeoutMs: TIMEOUT_MS };

  return send({
    method: body === undefined ? "GET" : "POST",
    url,
    ...connection,
    ...(body === undefined ? {} : { body }),
    // Bypass any HTTP proxy, because it couldn't reach a device on the local network.
    route: "direct",
  }).catch((error) => {
    const reason = reasonOf(error);
    throw new FaultError(fault("device-unreachable", { address: host, reason }));
  });
}

/**
 * Parses and validates a JSON response. Throws if the status isn't 200, or if the body doesn't
 * match the schema. Throws `TooLong` for an oversized body.
 */
export function parseJsonReply<T>(
  host: string,
  reply: HttpReply,
  schema: v.GenericSchema<unknown, T>,
): T {
  if (reply.status === 200 && reply.body.length > JSON_LENGTH_MAX) {
    throw new TooLong(diagnose("http-too-long", { host }));
  }

  // After an error status, the empty text fails to parse, and the status is reported below.
  const text = reply.status === 200 ? reply.body : "";
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), text, { abortEarly: true });
  if (parsed.success) return parsed.output;
  if (reply.status === 200) throw new DiagnosisError(diagnose("http-unexpected", { host }));
  throw new DiagnosisError(diagnose("http-status", { host, status: reply.status }));
}
