// Loads the state of software updates for the pages about Pis.

import type { UpdatesDocument } from "#office/updates/schemas";
import { usePolled } from "../connection/use-polled.ts";

/** Each step of an update takes minutes, but we poll often because someone may be watching. */
const POLL_MS = 3_000;

/** Returns the state of updates (undefined until it has loaded), and a function to refresh it. */
export function useUpdates() {
  // We poll because the live socket, which everyone may read, doesn't include the update logs.
  return usePolled<UpdatesDocument | undefined>("/v1/updates", POLL_MS, undefined);
}
