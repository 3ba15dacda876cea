// Reads, compares and patches the office's settings as plain JSON. The dashboard, the command line
// and the Pis share these functions.

import { isSameList } from "../same-list.ts";

export type Values = Readonly<Record<string, unknown>>;

/** The names of settings that always hold a secret. */
export const SECRET_NAME = /(?:^|_)(?:token|secret|password)$/;

/**
 * Parses the placeholder that the API shows instead of a secret. Returns the host for `(set HOST)`,
 * an empty string for `(set)`, and undefined for any other value.
 */
export function secretHint(value: unknown): string | undefined {
  return typeof value === "string" ? /^\(set ?([^\s()]*)\)$/.exec(value)?.[1] : undefined;
}

export function isMapping(value: unknown): value is Values {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function mappingOf(value: unknown): Values {
  return isMapping(value) ? value : {};
}

export function valueAt(values: unknown, path: readonly string[]): unknown {
  return path.reduce((inside, key) => mappingOf(inside)[key], values);
}

/** Whether two JSON values are equal, whatever the order of their keys. */
export function isSameJson(left: unknown, right: unknown): boolean {
  if (Array.isArray(left) && Array.isArray(right)) return isSameList(left, right, isSameJson);
  if (!isMapping(left) || !isMapping(right)) return left === right;

  return Object.keys({ ...left, ...right }).every((key) => isSameJson(left[key], right[key]));
}

/**
 * Returns a copy of the settings with a new value at a path. If the value is undefined, its key is
 * removed, along with any mappings that become empty.
 */
export function withValue(
  values: Values,
  [key = "", ...rest]: readonly string[],
  value: unknown,
): Values {
  const { [key]: old, ...others } = values;
  const next = rest.length === 0 ? value : withValue(mappingOf(old), rest, value);
  const isGone = next === undefined || (isMapping(next) && Object.keys(next).length === 0);
  return isGone ? others : { ...values, [key]: next };
}

/** Applies a JSON Merge Patch (RFC 7396, section 2). In a patch, null removes a field. */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isMapping(patch)) return patch;

  const fields = new Map(Object.entries(mappingOf(target)));
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) fields.delete(key);
    else fields.set(key, mergePatch(fields.get(key), value));
  }
  return Object.fromEntries(fields);
}

/**
 * Returns the JSON Merge Patch (RFC 7396) from `before` to `after`, or undefined if they are equal.
 * If a top-level section is removed, the patch deletes its keys one by one, so that it keeps any
 * keys that someone else has added in the meantime.
 */
export function patchBetween(before: Values, after: Values, depth = 0): Values | undefined {
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  const changed = keys.flatMap((key) => {
    const old = before[key];
    const next = after[key];
    const inside = next === undefined && depth === 0 ? {} : next;
    if (isMapping(old) && isMapping(inside)) {
      const patch = patchBetween(old, inside, depth + 1);
      return patch === undefined ? [] : [[key, patch]];
    }
    return JSON.stringify(old) === JSON.stringify(next) ? [] : [[key, next ?? null]];
  });
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}
