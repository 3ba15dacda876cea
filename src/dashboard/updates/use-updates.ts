import type { UpdatesDocument } from "#office/updates/schemas";
import { usePolled } from "../connection/use-polled.ts";

/** A step of an update takes minutes, but somebody may be watching. */
const POLL_MS = 3_000;

/** The updates of the office, undefined until a Pi has answered, and a function that asks again. */
export function useUpdates() {
  // The live socket has no logs, because everybody may read it.
  return usePolled<UpdatesDocument | undefined>("/v1/updates", POLL_MS, undefined);
}
