// Combines the edits in a form or a text editor with the changes that someone else has saved in the
// meantime.

import { isMapping, isSameJson, mappingOf, SECRET_NAME, type Values } from "./values.ts";

/** The keys that lead to a field, such as `["week", "holidays"]`. */
export type FieldPath = readonly string[];

export interface Versions<T = unknown> {
  /** The values that the form showed when the user began to edit. */
  readonly base: T;
  /** The values after the user's edits. */
  readonly mine: T;
  /** The values that are stored now. */
  readonly theirs: T;
}

/** A field for which the user has to choose. A value that was removed is undefined. */
export interface FieldConflict extends Versions {
  readonly path: FieldPath;
}

export interface MergeRules {
  /** Whether the fields of a mapping only make sense together, like those of a rule. */
  isAtomic?(path: FieldPath): boolean;
  /** The value that applies while a field isn't set. */
  defaultAt?(path: FieldPath): unknown;
}

/**
 * Matches the fields that decide where or how a secret in the same mapping is sent, such as `url`.
 */
const HOST_FIELD = /^(?:\w*url|server|encryption|address)$/;

/**
 * Changes to different fields both apply, and so do additions to and removals from a list of
 * strings. Everything else that both sides changed is a conflict, for which `values` has the
 * user's version.
 */
export function mergeEdits(all: Versions<Values>, rules: MergeRules = {}) {
  const conflicts: FieldConflict[] = [];

  const noteConflict = (path: FieldPath, versions: Versions) => {
    conflicts.push({ path, ...versions });
    return versions.mine;
  };

  const mergeValue = (path: FieldPath, versions: Versions): unknown => {
    const { base, mine, theirs } = versions;
    if (isSameJson(mine, base)) return theirs;
    if (!hasRivalChange(versions)) return mine;

    // A missing top-level section counts as empty, because a section disappears with its last
    // field. A missing mapping further down, such as a rule, was deleted and can't be merged.
    const hasFields = (value: unknown) =>
      isMapping(value) || (value === undefined && path.length === 1);
    if (hasFields(mine) && hasFields(theirs) && !rules.isAtomic?.(path)) {
      return mergeFields(path, versions);
    }
    return mergeLists(versions, rules.defaultAt?.(path) ?? []) ?? noteConflict(path, versions);
  };

  const mergeFields = (path: FieldPath, versions: Versions): Values => {
    const base = mappingOf(versions.base);
    const mine = mappingOf(versions.mine);
    const theirs = mappingOf(versions.theirs);
    const keys = Object.keys({ ...theirs, ...mine });
    const hasNewSecret = keys.some(
      (key) => SECRET_NAME.test(key) && mine[key] !== undefined && mine[key] !== base[key],
    );

    const fields = keys.map((key) => {
      const field = { base: base[key], mine: mine[key], theirs: theirs[key] };
      // If the user types a new password while someone else changes the URL, merging both would
      // send the password to a host that the user hasn't seen. So that counts as a conflict.
      const isRedirected = hasNewSecret && HOST_FIELD.test(key) && hasRivalChange(field);
      const settle = isRedirected ? noteConflict : mergeValue;
      return [key, settle([...path, key], field)];
    });
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
  };

  return { values: mergeFields([], all), conflicts };
}

/** Whether someone else has changed the value to something other than the user's version. */
function hasRivalChange({ base, mine, theirs }: Versions): boolean {
  return !isSameJson(theirs, base) && !isSameJson(theirs, mine);
}

/** Applies the user's additions and removals to the stored list. Undefined if that isn't safe. */
function mergeLists(versions: Versions, defaultList: unknown): string[] | undefined {
  const { base = defaultList, mine = defaultList, theirs = defaultList } = versions;
  if (!isStrings(base) || !isStrings(mine) || !isStrings(theirs)) return undefined;

  const kept = theirs.filter((item) => mine.includes(item) || !base.includes(item));
  const added = mine.filter((item) => !base.includes(item) && !theirs.includes(item));
  const merged = [...kept, ...added];
  // An empty list can mean "all rooms", which neither side asked for.
  if (merged.length === 0 && mine.length > 0 && theirs.length > 0) return undefined;

  const wereSorted = [mine, theirs].every((list) => isSameJson(list, [...list].sort()));
  return wereSorted ? merged.sort() : merged;
}

function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}
