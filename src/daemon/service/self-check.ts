// Checks that the node still writes to its database and responds to HTTP requests. The watchdog in
// `service-notifier.ts` runs this check before it tells systemd that the process is alive.

import { request as askPlain } from "node:http";
import { request as askSecure } from "node:https";
import { isIP } from "node:net";
import { splitListen } from "#base/id";
import { machineAddresses } from "#base/network/listen";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";

/** The node writes every 5 s. After six missed writes, we assume that it is stuck. */
const STORE_MS_MAX = 30 * SECOND_MS;
const HEALTH_PATH = "/v1/health";

/** An address at which this machine can reach its own API. */
export interface LocalEndpoint {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly port: number;
}

export interface SelfCheckParts {
  readonly clock: Clock;
  /** When the node last tried to write to its store (monotonic time). */
  storeAskedMs(): Millis;
  readonly endpoints: readonly LocalEndpoint[];
  /** How long the API may take to answer. It takes 2 ms on a desktop, more on a Pi that swaps. */
  readonly answerMsMax: Millis;
}

/**
 * Returns a description of a problem that a restart may fix, or undefined if there is none. A full
 * or read-only disk doesn't count, because the node then keeps its data in memory, and a restart
 * would lose that data.
 */
export async function selfCheck(parts: SelfCheckParts): Promise<string | undefined> {
  const { clock, storeAskedMs, endpoints, answerMsMax } = parts;
  const silentMs = clock.monotonicMs() - storeAskedMs();
  if (silentMs > STORE_MS_MAX) {
    return `nothing has been written to the database for ${Math.round(silentMs / SECOND_MS)} s`;
  }

  for (const endpoint of endpoints) {
    const error = await probeApi(endpoint, answerMsMax);
    if (error !== undefined) return `the API isn't responding on port ${endpoint.port} (${error})`;
  }
  return undefined;
}

/**
 * Combines the configured host with the port that the server actually listens on. Returns a list
 * with that endpoint, or an empty list if the server is turned off.
 */
export function localEndpoint(
  scheme: LocalEndpoint["scheme"],
  listen: string,
  addresses: readonly string[],
): readonly LocalEndpoint[] {
  const { host } = splitListen(listen);
  const { port } = splitListen(addresses[0] ?? "");
  if (listen === "" || port === 0) return [];

  // Use IPv4 even for "::", which accepts both versions, because IPv6 may be turned off.
  return [{ scheme, host: ["", "0.0.0.0", "::"].includes(host) ? "127.0.0.1" : host, port }];
}

/** Returns the error if the API doesn't respond. Any response is fine, even an HTTP error. */
function probeApi(
  { scheme, host, port }: LocalEndpoint,
  timeoutMs: Millis,
): Promise<string | undefined> {
  if (!isStillAssigned(host)) return Promise.resolve(undefined);

  const options = { host, port, path: HEALTH_PATH, agent: false };
  return new Promise((resolve) => {
    const request =
      scheme === "https" ? askSecure({ ...options, rejectUnauthorized: false }) : askPlain(options);
    const timeout = setTimeout(() => request.destroy(new Error("no response")), timeoutMs);

    request.once("response", (response) => {
      clearTimeout(timeout);
      response.destroy();
      resolve(undefined);
    });
    request.on("error", (error: NodeJS.ErrnoException) => {
      clearTimeout(timeout);
      // A busy server closes connections on purpose, so a reset shows that it is still alive.
      resolve(error.code === "ECONNRESET" ? undefined : (error.code ?? error.message));
    });
    request.end();
  });
}

/** Whether this machine still has the address. If it has lost it, a restart wouldn't help. */
function isStillAssigned(host: string): boolean {
  // A host name or a loopback address always counts as assigned.
  if (isIP(host) === 0 || /^127\./.test(host)) return true;

  const addresses = machineAddresses();
  // An IPv6 address can end in the name of an interface, as in fe80::1%eth0.
  const ip = host.replace(/%.*$/, "");
  return addresses.some(({ address }) => address === ip);
}
