// Part of the health check after an update. It verifies that the dashboard and the API work well
// enough for an administrator to request the next update from this Pi.

import { once } from "node:events";
import { get as getPlain, type IncomingMessage, type RequestOptions } from "node:http";
import { get as getSecure } from "node:https";
import { text } from "node:stream/consumers";
import { rootSocket } from "#api/http/root-socket";
import { SECOND_MS } from "#base/time/time";
import type { LocalEndpoint } from "./self-check.ts";

const UPDATES_PATH = "/v1/updates";
const ANSWER_MS_MAX = 20 * SECOND_MS;
/** A refusal is also fine, because an office can require people to sign in. */
const VISITOR_STATUSES = [200, 401, 403];

type Listener = RequestOptions & Pick<LocalEndpoint, "scheme">;

/**
 * Requests the dashboard's HTML, its assets and the update status from each endpoint. Rejects with
 * the first failure. A Pi whose API is turned off has no endpoints, and passes.
 */
export async function checkPage(endpoints: readonly LocalEndpoint[], dataDir: string) {
  for (const endpoint of endpoints) {
    const page = await fetchBody(endpoint, "/");
    const files = page.match(/\/assets\/[^"]+/g);
    if (files === null) throw new Error("the dashboard's HTML doesn't load any scripts");

    for (const file of files) await fetchBody(endpoint, file);
    await fetchBody(endpoint, UPDATES_PATH, VISITOR_STATUSES);
  }

  const [first] = endpoints;
  if (first === undefined) return;

  // The Unix socket needs no sign-in, so this tests the operation even if visitors are refused.
  await fetchBody({ scheme: "http", socketPath: rootSocket(dataDir, first.port) }, UPDATES_PATH);
}

async function fetchBody({ scheme, ...target }: Listener, path: string, acceptedStatuses = [200]) {
  // Bypass the global agent. It may use a proxy, which would make every health check fail.
  const options = { ...target, path, agent: false, signal: AbortSignal.timeout(ANSWER_MS_MAX) };
  // Don't verify the certificate, which is for the office's name and not for this address.
  const request =
    scheme === "https" ? getSecure({ ...options, rejectUnauthorized: false }) : getPlain(options);
  // An error after the headers can be ignored here, because reading the body then fails too.
  request.on("error", () => {});

  const [response] = (await once(request, "response")) as [IncomingMessage];
  const body = await text(response);
  const { statusCode = 0 } = response;
  if (!acceptedStatuses.includes(statusCode))
    throw new Error(`GET ${path} returned status ${statusCode}`);
  return body;
}
