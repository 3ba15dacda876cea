import { join } from "node:path";

/**
 * The socket file through which root commands this Pi. Only the Pi's own user and root can open
 * it. Named after the port, because a machine can have several nodes.
 */
export function rootSocket(dataDir: string, port: number): string {
  return join(dataDir, `api-${port}.sock`);
}
