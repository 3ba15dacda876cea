// Memoises functions of immutable objects, using the object's identity as the cache key.

/** Wraps `compute` so that it runs only once for each object. The objects must not change. */
export function oncePer<K extends object, T>(compute: (object: K) => T): (object: K) => T {
  const cache = new WeakMap<K, { readonly result: T }>();
  return (object) => {
    let cached = cache.get(object);
    if (cached === undefined) {
      cached = { result: compute(object) };
      cache.set(object, cached);
    }
    return cached.result;
  };
}

/** For each cache of `brieflyPer` that currently holds results, the function that empties it. */
const filledCaches = new Set<() => void>();

/**
 * Like `oncePer`, but a result is only kept until the next call of `forgetBriefResults`.
 *
 * Use it for large results that several functions need at the same moment. If they were kept as
 * long as their objects, they would move to the old heap, which is expensive to collect.
 */
export function brieflyPer<K extends object, T>(compute: (object: K) => T): (object: K) => T {
  // A WeakMap would cost the garbage collector more, and these keys are released soon anyway.
  let cache: Map<K, T> | undefined;
  const empty = () => {
    cache = undefined;
  };

  return (object) => {
    if (cache?.has(object)) return cache.get(object) as T;

    const result = compute(object);
    cache ??= new Map();
    cache.set(object, result);
    filledCaches.add(empty);
    return result;
  };
}

/** Empties the caches of `brieflyPer`. A node calls this whenever it has handled an event. */
export function forgetBriefResults(): void {
  if (filledCaches.size === 0) return;

  for (const empty of filledCaches) empty();
  filledCaches.clear();
}
