// Node.js waits only 250 ms for one of a host's addresses before it abandons that address for the
// next. A distant server needs longer (https://github.com/nodejs/node/issues/54359).

import { setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";

const CONNECTION_ATTEMPT_MS = 2_000;

/** Call this at the start of every process that connects to other hosts. */
export function allowDistantServers(): void {
  setDefaultAutoSelectFamilyAttemptTimeout(CONNECTION_ATTEMPT_MS);
}
