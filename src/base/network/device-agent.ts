// The HTTPS connections to devices whose certificates can't be verified.

import { Agent } from "node:https";
import { SECOND_MS } from "../time/time.ts";

/** A device only has a few connections, so we give one back soon after we stop polling it. */
const IDLE_MS = 15 * SECOND_MS;

/**
 * Accepts any certificate, and never uses a proxy. A handshake can take a small chip seconds, so
 * the agent reuses connections and resumes TLS sessions whenever the device allows that.
 */
export const deviceAgent = new Agent({
  rejectUnauthorized: false,
  keepAlive: true,
  timeout: IDLE_MS,
});
