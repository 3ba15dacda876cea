// Builds the changes of named hosts.

import type { Change } from "#base/change";
import type { HostLabel } from "./schemas.ts";
import { labelTable } from "./tables.ts";

/** Names a host, and says whether to watch it. Without a label, it removes both. */
export function labelChange(mac: string, label?: HostLabel): Change {
  return labelTable.change(mac, label && { ...label, name: label.name.trim() });
}
