// Memoises values that are derived from tables, much like a selector in Redux or a computed
// property in Vue.

import { oncePer } from "#base/once-per";
import type { WatchedKeys } from "../protocol/replica/key-listeners.ts";
import type { Replica } from "../protocol/replica/replica.ts";

/**
 * A table, or another set of keys. In a last-writer-wins (LWW) map, a new entry can lose to an
 * existing one and change nothing. Such maps therefore have a revision, which only rises when their
 * rows change.
 */
interface Source extends WatchedKeys {
  revisionIn?(replica: Replica): number;
}

interface Cache<T> {
  memo: { readonly result: T; readonly revisionSum: number } | undefined;
  /** True if an LWW map has received a new entry since the result was last checked. */
  mayBeStale: boolean;
}

/**
 * Returns a memoised version of `compute`, which only runs again after one of `tables` has changed.
 * Each replica (a node's copy of the data) has its own cache.
 *
 * `tables` must list everything that `compute` reads. From an LWW map, `compute` must only read the
 * winning values, because the underlying entries can change without invalidating the cache.
 */
export function ofTables<T>(
  tables: readonly Source[],
  compute: (replica: Replica) => T,
): (replica: Replica) => T {
  const lwwMaps = tables.filter((table) => table.revisionIn !== undefined);
  const others = tables.filter((table) => table.revisionIn === undefined);

  // Revisions only increase, so their sum changes whenever one of the maps does.
  const revisionsIn = (replica: Replica) =>
    lwwMaps.reduce((sum, table) => sum + (table.revisionIn?.(replica) ?? 0), 0);

  // Create the cache and its listeners on the first call for each replica.
  const cacheOf = oncePer((replica: Replica) => {
    const cache: Cache<T> = { memo: undefined, mayBeStale: false };
    replica.onKeyChange(others, () => {
      cache.memo = undefined;
    });
    replica.onKeyChange(lwwMaps, () => {
      cache.mayBeStale = true;
    });
    return cache;
  });

  return (replica) => {
    const cache = cacheOf(replica);
    if (cache.mayBeStale && cache.memo?.revisionSum !== revisionsIn(replica))
      cache.memo = undefined;
    cache.mayBeStale = false;

    cache.memo ??= { result: compute(replica), revisionSum: revisionsIn(replica) };
    return cache.memo.result;
  };
}
