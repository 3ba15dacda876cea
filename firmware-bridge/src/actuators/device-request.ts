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
/**
 * The longest response that we parse. A real status only has a few kB, but anyone on the network
 * can advertise a fake device, which we then query.
 */
const JSON_LENGTH_MAX = 16_384;

/** A request with a body is sent with POST, and a request without one with GET. */
export type DeviceRequest = Pick<HttpRequest, "url" | "headers" | "body">;

/**
 * Sends a request to a device, and returns the response even if it has an error status. Rejects
 * with a one-line explanation if the device is unreachable or responds with a redirect, which could
 * lead to another device.
 */
export async function askDevice(
  { url, headers, body }: DeviceRequest,
  { request: send = request }: Pick<ActuatorDeps, "request"> = {},
): Promise<HttpReply> {
  const { host } = new URL(url);
  const reply = await send({
    method: body === undefined ? "GET" : "POST",
    url,
    // These devices have few connections, and close idle ones without notice.
    headers: { ...headers, Connection: "close" },
    ...(body === undefined ? {} : { body }),
    timeoutMs: TIMEOUT_MS,
    // Bypass any HTTP proxy, because it couldn't reach a device on the local network.
    route: "direct",
  }).catch((error) => {
    const reason = reasonOf(error);
    throw new FaultError(fault("device-unreachable", { address: host, reason }));
  });

  if (reply.status >= 300 && reply.status < 400) {
    throw new DiagnosisError(diagnose("http-redirect", { host }));
  }
  return reply;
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
