import * as v from "valibot";
import { equalBytes } from "#base/bytes/bytes";
import { bytes, many, nested, record, uint } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import { EXAMPLE_KEY } from "#feature/fields";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import { keyOfParts, nodeKey, wordKey } from "#mesh/tables/keys";
import { ownTable } from "#mesh/tables/own-table";
import { register } from "#mesh/tables/register";
import type { ToWrite } from "#mesh/tables/table";
import { HASH_BYTES } from "./exchange/manifest.ts";
import { TIERS, type Tier } from "./storage/tiers.ts";

const SPANS_MAX = 128;
const span = record({ index: uint(1), hash: bytes(2, HASH_BYTES, HASH_BYTES) });
const spansRecord = record({ closed: many(nested(1, span), SPANS_MAX) });

/** The hashes of a Pi's closed spans in each tier. A span begins at `index` times its length. */
export const historyTable = ownTable({
  name: "history",
  key: wordKey<Tier>(TIERS),
  record: spansRecord,
  kept: keptSpans,
});

/** The hashes that a removed Pi had published. Any Pi can hold a copy. */
export const removedHistoryTable = ownTable({
  name: "removed-history",
  key: keyOfParts({ tier: wordKey<Tier>(TIERS), node: nodeKey }),
  record: spansRecord,
  kept: keptSpans,
});

/** Says which of those copies count: the lists that the Pi published when it was removed. */
export const lastHistoryTable = register({
  name: "last-history",
  key: nodeKey,
  schema: v.pipe(v.array(v.string()), v.maxLength(TIERS.length)),
  example: { key: EXAMPLE_KEY, value: [] },
  usesReserve: true,
});

export const HISTORY_TABLES = [historyTable, removedHistoryTable, lastHistoryTable];

/** Copies a removed Pi's lists, and its copies of others, unless a Pi has the same copy. */
function keptSpans(replica: Replica, self: NodeId, removed: readonly Entry[]): ToWrite[] {
  return removed.flatMap(({ origin, key: from, value }) => {
    const tier = historyTable.keyOf(from);
    const key = tier === undefined ? from : removedHistoryTable.entryKey({ tier, node: origin });
    const copies = [...replica.origins()].flatMap(({ held }) => held.get(key)?.entry.value ?? []);
    if (value === undefined || replica.get(self, key) !== undefined) return [];
    return copies.some((copy) => equalBytes(copy, value)) ? [] : { key, value };
  });
}
