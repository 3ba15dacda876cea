// Adds what the page uses and browsers of 2020 lack, such as those of old tablets.

/** Counts from the end if the index is negative. */
function at(this: ArrayLike<unknown>, index: number): unknown {
  return this[index < 0 ? this.length + index : index];
}

function hasOwn(object: object, key: PropertyKey): boolean {
  return Object.getOwnPropertyDescriptor(object, key) !== undefined;
}

/** The page only replaces texts, no patterns. */
function replaceAll(this: string, text: string, by: string): string {
  return this.split(text).join(by);
}

function add(target: object, name: string, value: unknown): void {
  if (!(name in target)) Object.defineProperty(target, name, { value });
}

for (const { prototype } of [Array, String, Uint8Array]) add(prototype, "at", at);
add(String.prototype, "replaceAll", replaceAll);
add(Object, "hasOwn", hasOwn);

export {};
