// Builds the change that stores a host's label. A label holds the host's name, and whether it is
// "watched", which means that it raises an alert when it leaves the network.

import type { Change } from "#base/change";
import type { HostLabel } from "./schemas.ts";
import { labelTable } from "./tables.ts";

/** Returns the change that sets a host's label, or that removes it if `label` is omitted. */
export function labelChange(mac: string, label?: HostLabel): Change {
  return labelTable.change(mac, label);
}
