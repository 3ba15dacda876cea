/** Calls `compute` only once for each object, which must not change. */
export function oncePer<K extends object, T>(compute: (object: K) => T): (object: K) => T {
  const known = new WeakMap<K, { readonly result: T }>();
  return (object) => {
    let kept = known.get(object);
    if (kept === undefined) {
      kept = { result: compute(object) };
      known.set(object, kept);
    }
    return kept.result;
  };
}

/** The functions that empty the caches of `brieflyPer` which hold results now. */
const filledCaches = new Set<() => void>();

/**
 * Like `oncePer`, but a result is only kept until the next call of `forgetBriefResults`.
 *
 * Use it for large results that several functions need at the same moment. If they were kept as
 * long as their objects, they would move to the old heap, which is expensive to collect.
 */
export function brieflyPer<K extends object, T>(compute: (object: K) => T): (object: K) => T {
  // A WeakMap would cost the garbage collector more, and these keys are released soon anyway.
  let known: Map<K, T> | undefined;
  const empty = () => {
    known = undefined;
  };

  return (object) => {
    if (known?.has(object)) return known.get(object) as T;

    const result = compute(object);
    known ??= new Map();
    known.set(object, result);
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
