// Polyfills for the built-in functions that the dashboard needs, but that browsers from 2020 lack.
// Wall screens are often old tablets with such browsers. Each entry point imports this file first.
// If you add a polyfill, also add its types to ../tsconfig.old-browsers.json.

declare global {
  // TypeScript only declares this method together with others that we don't provide.
  interface Map<K, V> {
    getOrInsertComputed(key: K, create: (key: K) => V): V;
  }
}

/** Counts from the end if the index is negative. */
function at(this: ArrayLike<unknown>, index: number): unknown {
  return this[index < 0 ? this.length + index : index];
}

function hasOwn(object: object, key: PropertyKey): boolean {
  return Object.getOwnPropertyDescriptor(object, key) !== undefined;
}

/** Only supports plain strings, because the dashboard never passes a regular expression. */
function replaceAll(this: string, text: string, replacement: string): string {
  return this.split(text).join(replacement);
}

function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  let index = 0;
  for (const item of items) groups.getOrInsertComputed(keyOf(item, index++), () => []).push(item);
  return groups;
}

function getOrInsertComputed<K, V>(this: Map<K, V>, key: K, create: (key: K) => V): V {
  if (!this.has(key)) this.set(key, create(key));
  return this.get(key) as V;
}

function addIfMissing(target: object, name: string, value: unknown): void {
  if (!(name in target)) Object.defineProperty(target, name, { value });
}

for (const { prototype } of [Array, String, Uint8Array]) addIfMissing(prototype, "at", at);
addIfMissing(String.prototype, "replaceAll", replaceAll);
addIfMissing(Object, "hasOwn", hasOwn);
addIfMissing(Map, "groupBy", groupBy);
addIfMissing(Map.prototype, "getOrInsertComputed", getOrInsertComputed);

export {};
