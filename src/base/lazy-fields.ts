// Builds objects whose expensive fields are only computed if someone reads them.

/** For some of an object's fields, the function that computes each one. */
type Computations<T> = { readonly [Name in keyof T]: () => T[Name] };

/** Returns a function that calls `compute` the first time, and then repeats its result. */
export function lazily<T>(compute: () => T): () => T {
  let memo: { readonly result: T } | undefined;
  return () => {
    memo ??= { result: compute() };
    return memo.result;
  };
}

/**
 * Copies an object, and adds or replaces fields that are computed when they are first read. Use it
 * in place of `{ ...object }` for such an object too, because spreading reads every field.
 */
export function withLazyFields<T extends object, Added extends object>(
  object: T,
  fields: Computations<Added>,
): Omit<T, keyof Added> & Added {
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(object);
  for (const [name, compute] of Object.entries<() => unknown>(fields)) {
    descriptors[name] = { get: lazily(compute), enumerable: true };
  }
  return Object.defineProperties({}, descriptors) as Omit<T, keyof Added> & Added;
}
