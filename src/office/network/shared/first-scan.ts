// Lets the dashboard, the command line and chat agree on when the list of hosts is still growing.

import type { SubnetDocument } from "../schemas.ts";

/** Whether hosts may be missing, because a subnet's scan is about to start or is its first. */
export function awaitsScan({ state }: SubnetDocument): boolean {
  return state === "starting" || state === "first-scan";
}
