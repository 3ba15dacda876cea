// The merge rule for everything that people edit. Each row of an LWW map is a remove-wins map of
// last-writer-wins registers, with one register for each field:
//
// 1. Concurrent changes to different fields both apply.
// 2. A deletion wins over a concurrent change. Otherwise, the later change to a field wins.
// 3. A change that loses is remembered until someone changes its field again.
//
// A Pi stores one write for each row. The write holds the whole value, together with the edits that
// led to it. An edit has been replaced if another write has seen it and no longer lists it. This is
// the join of causal CRDTs in Almeida, Shoker and Baquero, "Delta state replicated data types"
// (JPDC 111, 2018), in which an edit's identity is called its dot.
//
// A "register" holds one value, and two writes are "concurrent" if neither writer had seen the
// other's write. For example, if one Pi renames a sensor while a disconnected Pi moves it to
// another room, both changes apply. If both rename it, the later name wins and the other is "lost".

import { isMapping, isSameJson, type Values, valueAt, withValue } from "#base/settings/values";
import {
  compareWriteIds,
  hasSeenVersion,
  isSameWrite,
  type Replacing,
  type WriteId,
} from "./versioned-register.ts";

/** Records who made a write. The mesh stores this for display, and never interprets it. */
export interface Attribution {
  readonly kind: string;
  readonly name: string;
  readonly id?: string | undefined;
}

/** The identity and the author of a write. */
export interface Authored extends WriteId {
  readonly author?: Attribution | undefined;
}

/** A change that one write made to one field. */
export interface Edit extends Authored {
  /**
   * The names that lead to the field, such as `["offsets", "temperature"]`. The edit with the empty
   * path is the row's root edit, which created, replaced or deleted the row as a whole.
   */
  readonly path: readonly string[];
  /** Only set if the edit lost to a concurrent edit. It holds the value that the edit had set. */
  readonly lost?: { readonly value?: unknown } | undefined;
}

/** A row's JSON value, and the edits that no later edit has replaced. */
export interface RowState {
  readonly value: unknown;
  readonly edits: readonly Edit[];
}

/** One Pi's state of a row. */
export interface RowWrite extends RowState, Replacing<unknown> {
  /** A write beats concurrent writes with a lower priority. Deletions have the highest priority. */
  readonly priority: number;
}

/** A value that a write has for a field. Without an edit, no one has changed the field yet. */
interface Candidate {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly edit: Edit | undefined;
}

/** Returns the edits of a write that creates, replaces or deletes a whole row. */
export function editRow({ origin, version, stamp, author }: Authored): readonly Edit[] {
  return [{ origin, version, stamp, author, path: [] }];
}

/** Returns the edits of a write that changes some fields of an existing row. */
export function editFields(before: RowState, value: unknown, write: Authored): readonly Edit[] {
  const { origin, version, stamp, author } = write;
  const changed = changedFields(before.value, value);
  const isReplaced = ({ path }: Edit) => changed.some((field) => isSameJson(field, path));

  return [
    ...before.edits.filter((edit) => !isReplaced(edit)),
    ...changed.map((path) => ({ origin, version, stamp, author, path })),
  ];
}

/** Returns the paths of the fields that differ between two JSON values. A list is one field. */
export function changedFields(before: unknown, after: unknown): (readonly string[])[] {
  return distinct([...fieldsOf(before), ...fieldsOf(after)]).filter(
    (path) => !isSameJson(fieldAt(before, path), fieldAt(after, path)),
  );
}

/**
 * Sorts concurrent writes so that the winner comes first. The winner decides whether the row
 * exists, and which of two concurrent creations it is. Writes that tie keep their order.
 */
export function rankWrites<W extends RowWrite>(writes: readonly W[]): W[] {
  // Prefer a write whose root edit (the path `[]`) hasn't been replaced, then the higher priority,
  // and then the later root edit.
  const hasCurrentRoot = (write: W) => Number(isCurrent(editAt(write, []), writes));
  return writes.toSorted(
    (left, right) =>
      hasCurrentRoot(right) - hasCurrentRoot(left) ||
      right.priority - left.priority ||
      compareEdits(editAt(right, []), editAt(left, [])),
  );
}

/**
 * Merges the writes that have the same root edit and priority as `winner`, field by field. A write
 * with another root edit, such as a device that a second Pi created under the same key, is about
 * another thing. None of its fields passes to this row.
 *
 * @param writes All concurrent writes, including the winner. Their order must be that of
 * `rankWrites`.
 */
export function mergeWrites(winner: RowWrite, writes: readonly RowWrite[]): RowState {
  const root = editAt(winner, []);
  const merging = writes.filter(
    (write) => write.priority === winner.priority && compareEdits(editAt(write, []), root) === 0,
  );
  if (merging.length === 1 || !isMapping(winner.value)) return recordLosses(winner, writes);

  const edited = merging.flatMap(({ edits }) => edits.map(({ path }) => path));
  const paths = distinct([...fieldsOf(winner.value), ...edited]);
  const chosen = paths
    .filter((path) => path.length > 0)
    .flatMap((path) => chooseValue(path, merging));
  const applied = chosen.filter((field) => !chosen.some((other) => displaces(other, field)));

  let value: Values = {};
  for (const field of applied) {
    if (field.value !== undefined) value = withValue(value, field.path, field.value);
  }

  const edits = [root, ...applied.map(({ edit }) => edit)].filter((edit) => edit !== undefined);
  return recordLosses({ value, edits }, writes);
}

/**
 * Returns the merged `state` with the losing edits added to its list, each with the value that it
 * had set. An edit has lost if no later write has replaced it, but it isn't part of `state`.
 * `writes` must start with the winner.
 */
export function recordLosses(state: RowState, writes: readonly RowWrite[]): RowState {
  const edits = state.edits.filter(({ lost }) => lost === undefined);
  const winningPriority = writes[0]?.priority;

  for (const write of writes) {
    const unappliedEdits = write.edits.filter(
      (edit) => isCurrent(edit, writes) && !edits.some((known) => isSameEdit(known, edit)),
    );
    // If a whole row has lost, its value already includes the edits of its fields.
    const hasLostRow = unappliedEdits.some(
      ({ path, lost }) => path.length === 0 && lost === undefined,
    );

    for (const edit of unappliedEdits) {
      if (hasLostRow && edit.path.length > 0 && edit.lost === undefined) continue;

      const value = valueAt(write.value, edit.path);
      // If the winner has a higher priority, as a deletion does, its value can still have fields.
      // They aren't in effect, so a field's edit has lost even if it set the same value.
      const isComparable = write.priority === winningPriority || edit.path.length === 0;
      const inEffect = isComparable ? valueAt(state.value, edit.path) : undefined;

      // An edit hasn't lost if the merged row has the same value anyway.
      if (edit.lost === undefined && isSameJson(value, inEffect)) continue;

      edits.push({ ...edit, lost: edit.lost ?? { value } });
    }
  }
  return { value: state.value, edits };
}

/** Returns the edit that gave a field its value, or undefined if no one has changed the field. */
export function editAt({ edits }: RowState, path: readonly string[]): Edit | undefined {
  return edits.find((edit) => edit.lost === undefined && isSameJson(edit.path, path));
}

/** Picks the winning value of one field. The result is a list with that one candidate. */
function chooseValue(path: readonly string[], writes: readonly RowWrite[]): Candidate[] {
  const candidates = writes.map((write) => ({
    path,
    value: fieldAt(write.value, path),
    edit: editAt(write, path),
  }));

  // Prefer an edit that hasn't been replaced, then a removal of the field, and then the later edit.
  const isUnreplaced = ({ edit }: Candidate) => Number(isCurrent(edit, writes));
  const isRemoval = ({ edit, value }: Candidate) =>
    Number(edit !== undefined && value === undefined);
  candidates.sort(
    (left, right) =>
      isUnreplaced(right) - isUnreplaced(left) ||
      isRemoval(right) - isRemoval(left) ||
      compareEdits(right.edit, left.edit),
  );
  return candidates.slice(0, 1);
}

/** A field can't be a plain value and have inner fields as well, so the later edit wins. */
function displaces(field: Candidate, other: Candidate): boolean {
  if (field.value === undefined || other.value === undefined) return false;

  // Two paths overlap if one starts with the other, as `["offsets"]` and `["offsets", "co2"]` do.
  const overlaps = field.path.every((name, depth) => name === (other.path[depth] ?? name));
  return overlaps && compareEdits(field.edit, other.edit) > 0;
}

/** Whether an edit exists, and none of the writes has replaced it. */
function isCurrent(edit: Edit | undefined, writes: readonly RowWrite[]): boolean {
  if (edit === undefined) return false;
  // An edit that one of these writes made itself is always current. The check below could get that
  // wrong: a Pi that lost its data reuses version numbers, so the others seem to have seen its
  // write.
  if (writes.some((write) => isSameWrite(write, edit))) return true;

  // A write has replaced an edit if it has seen the edit, but no longer lists it.
  return writes.every(
    (write) => !hasSeenVersion(write, edit) || write.edits.some((own) => isSameEdit(own, edit)),
  );
}

function isSameEdit(left: Edit, right: Edit): boolean {
  return isSameWrite(left, right) && isSameJson(left.path, right.path);
}

/** Orders edits by their hybrid logical clock timestamps. A missing edit is the earliest. */
function compareEdits(left: Edit | undefined, right: Edit | undefined): number {
  if (left === undefined) return right === undefined ? 0 : -1;
  if (right === undefined) return 1;

  return compareWriteIds(left, right);
}

/**
 * Lists the paths of all fields. For `{ a: 1, b: { c: 2 } }`, these are `["a"]` and `["b", "c"]`.
 */
function fieldsOf(value: unknown, path: readonly string[] = []): (readonly string[])[] {
  if (!isMapping(value)) return value === undefined ? [] : [path];
  return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, [...path, name]));
}

/** Returns a field's value. A mapping has no value of its own, because it consists of fields. */
function fieldAt(value: unknown, path: readonly string[]): unknown {
  const found = valueAt(value, path);
  return isMapping(found) ? undefined : found;
}

/** Returns JSON values without their duplicates. */
export function distinct<T>(values: readonly T[]): T[] {
  return [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
}
