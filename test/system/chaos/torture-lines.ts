// The messages between torture-writer.ts and torture-store.ts.

export const KEY_PREFIX = "torture/";
const KEYS = 40;
/** One of this many writes is durable, similar to settings among readings. */
const DURABLE_EVERY = 5;
const DELETION_EVERY = 11;

export const keyAt = (at: number): string => `${KEY_PREFIX}${(at * 7) % KEYS}`;
export const isDurable = (at: number): boolean => at % DURABLE_EVERY === 0;
export const isDeletion = (at: number): boolean => at % DELETION_EVERY === 0;

/** A written entry. `at` is the number of the write; it is undefined for a deletion. */
export interface Said {
  readonly key: string;
  readonly dot: string;
  readonly hash: string;
  readonly at: number | undefined;
}

/** A line of the writer's output. "trying" comes before a write, "acknowledged" after it. */
export type Line =
  | { readonly opening: string }
  | { readonly held: readonly Said[]; readonly movedAside: string | null }
  | { readonly said: Said }
  | { readonly trying: number }
  | { readonly acknowledged: number };
