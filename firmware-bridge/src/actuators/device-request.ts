import * as v from "valibot";
import { type HttpReply, reasonOf, request } from "#base/http-request";
import { diagnose } from "#base/problems/diagnoses";
import { fault } from "#base/problems/fault";
import { FaultError } from "#base/problems/fault-error";
import { TooLong } from "#base/text/json";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { ActuatorDeps } from "./driver.ts";

/** Small devices with bad Wi-Fi take a second or two. */
const ANSWER_MS_MAX: Millis = 4 * SECOND_MS;
/** Anybody can announce devices, which are then asked. A real status has a few kB. */
const JSON_LENGTH_MAX = 16_384;

export interface DeviceRequest {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent with POST. */
  readonly body?: string;
}

/**
 * Asks a device on the LAN. An answer with any status resolves, but no redirect: it could lead to
 * another device. Rejects with one line that says what to do.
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
    timeoutMs: ANSWER_MS_MAX,
    route: "direct",
  }).catch((error) => {
    const reason = reasonOf(error);
    throw new FaultError(fault("device-unreachable", { address: host, reason }));
  });
  if (reply.status >= 300 && reply.status < 400) {
    throw new Error(diagnose("http-redirect", { host }));
  }
  return reply;
}

/** The JSON in an answer. Throws if the answer is a failure, `TooLong`, or has another shape. */
export function jsonIn<T>(host: string, reply: HttpReply, schema: v.GenericSchema<unknown, T>): T {
  if (reply.status === 200 && reply.body.length > JSON_LENGTH_MAX) {
    throw new TooLong(diagnose("http-too-long", { host }));
  }

  const text = reply.status === 200 ? reply.body : "";
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), text, { abortEarly: true });
  if (parsed.success) return parsed.output;
  if (reply.status === 200) throw new Error(diagnose("http-unexpected", { host }));
  throw new Error(diagnose("http-status", { host, status: reply.status }));
}
