// Key shapes for table declarations. A key shape converts between a table's typed row keys and the
// strings that the replica uses, and rejects invalid keys from other nodes.

import { type NodeId, parseNodeId } from "#base/id";
import { isName } from "#base/readings/reading";

/** Converts between a row's key and the text that follows `TABLE/` in the key of its entry. */
export interface KeyShape<K> {
  format(key: K): string;
  /** Returns undefined if the text isn't a valid key. */
  parse(text: string): K | undefined;
}

/** The key of a table that has only one row. */
export const ONLY = "";

/** The key shape for a table with one row. The entry's key is just the name of the table. */
export const singleKey: KeyShape<typeof ONLY> = {
  format: () => ONLY,
  parse: (text) => (text === ONLY ? ONLY : undefined),
};

/** Returns the shape of a key that is a single string, such as a room's key. */
export function textKey(isValid: (text: string) => boolean): KeyShape<string> {
  return { format: (key) => key, parse: (text) => (isValid(text) ? text : undefined) };
}

/** The shape of a room's key, or of the name of a Pi or an actuator. */
export const nameKey = textKey(isName);

export const nodeKey: KeyShape<NodeId> = { format: (node) => node, parse: parseNodeId };

export function wordKey<K extends string>(words: readonly K[]): KeyShape<K> {
  return { format: (key) => key, parse: (text) => words.find((word) => word === text) };
}

/** Returns the shape of a key that is an integer from 0 to `max`. */
export function numberKey(max = Number.MAX_SAFE_INTEGER): KeyShape<number> {
  return {
    format: String,
    parse: (text) =>
      /^(0|[1-9]\d*)$/.test(text) && Number(text) <= max ? Number(text) : undefined,
  };
}

/**
 * Returns the shape of a composite key, such as `ROOM/KIND`. The parts are joined in the order in
 * which they are declared, and only the last part can contain a slash.
 */
export function keyOfParts<K extends object>(
  shapes: { readonly [P in keyof K]: KeyShape<K[P]> },
): KeyShape<K> {
  const names = Object.keys(shapes) as (keyof K)[];
  return {
    format: (key) => names.map((name) => shapes[name].format(key[name])).join("/"),
    parse: (text) => {
      const texts = text.split("/");
      if (texts.length < names.length) return undefined;

      // Rejoin the pieces of the last part. With two parts, `a/b/c` becomes `["a", "b/c"]`.
      texts.push(texts.splice(names.length - 1).join("/"));
      const parts = names.map(
        (name, index) => [name, shapes[name].parse(texts[index] ?? "")] as const,
      );
      const isValid = parts.every(([, part]) => part !== undefined);
      return isValid ? (Object.fromEntries(parts) as K) : undefined;
    },
  };
}
