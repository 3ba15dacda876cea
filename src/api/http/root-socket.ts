// The location of the Unix socket on which local commands reach the API without a token.

import { join } from "node:path";

/**
 * Returns the path of the socket file. Only root and the user that runs Watercooler can open it.
 * Its name includes the API's port, because several nodes can run on one machine.
 */
export function rootSocket(dataDir: string, port: number): string {
  return join(dataDir, `api-${port}.sock`);
}
