// Polyfills for the built-in functions that the dashboard needs, but that browsers from 2020 lack.
// Wall screens are often old tablets with such browsers.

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

function addIfMissing(target: object, name: string, value: unknown): void {
  if (!(name in target)) Object.defineProperty(target, name, { value });
}

for (const { prototype } of [Array, String, Uint8Array]) addIfMissing(prototype, "at", at);
addIfMissing(String.prototype, "replaceAll", replaceAll);
addIfMissing(Object, "hasOwn", hasOwn);

export {};
