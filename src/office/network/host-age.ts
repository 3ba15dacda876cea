// Tells how old the last sighting of a host is.

import type { Millis } from "#base/time/time";
import type { HostDocument } from "./schemas.ts";

/** Returns the time since a host was seen: 0 while it is here, and undefined if it never was. */
export function hostAgeMs(
  { state, last_seen }: Pick<HostDocument, "state" | "last_seen">,
  wallMs: Millis,
): Millis | undefined {
  if (state === "here") return 0;
  return last_seen === null ? undefined : Math.max(0, wallMs - Date.parse(last_seen));
}
