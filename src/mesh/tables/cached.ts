import { oncePer } from "#base/once-per";
import type { WatchedKeys } from "../protocol/replica/key-listeners.ts";
import type { Replica } from "../protocol/replica/replica.ts";

/** Computes something from some tables, and again only after one of their entries changed. */
export function ofTables<T>(
  tables: readonly WatchedKeys[],
  compute: (replica: Replica) => T,
): (replica: Replica) => T {
  const cacheOf = oncePer((replica: Replica) => {
    const cache: { kept: { readonly result: T } | undefined } = { kept: undefined };
    replica.onKeyChange(tables, () => {
      cache.kept = undefined;
    });
    return cache;
  });
  return (replica) => {
    const cache = cacheOf(replica);
    cache.kept ??= { result: compute(replica) };
    return cache.kept.result;
  };
}
