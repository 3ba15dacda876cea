// Says which settings hold a list whose items people add one by one. If two Pis change such a list
// at the same time, it is merged item by item (see `mesh/protocol/crdt/remove-wins-set.ts`).

import { LIST_COUNT_MAX as max } from "#base/settings/schema-values";
import { RECIPIENTS_MAX } from "#config/integrations/email";
import type { SetField } from "#mesh/tables/lww-map";

/**
 * A list has `min: 1` if it is invalid without items, or then means "all". For example, if someone
 * lets a destination cover all rooms, a concurrent addition must not limit it to the added room.
 */
const SETS: readonly (SetField & { readonly keys: RegExp })[] = [
  { keys: /^access\.(networks|host_names)$/, path: ["value"], min: 0, max },
  { keys: /^access\.(trusted_proxies|frame_origins)$/, path: ["value"], min: 0, max },
  { keys: /^week\.holidays$/, path: ["value"], min: 0, max },
  { keys: /^notifications\..+\.(events|rooms|kinds)$/, path: ["value"], min: 1, max },
  { keys: /^notifications\..+\.recipients$/, path: ["value"], min: 1, max: RECIPIENTS_MAX },
  { keys: /^rules\./, path: ["value", "days"], min: 1, max },
];

/** Returns the set in the row of a setting, if it has one. */
export function findSet(key: string): SetField | undefined {
  return SETS.find(({ keys }) => keys.test(key));
}
