// The first half of the oracle: every acknowledged change is in force, has been replaced by someone
// who knew it, or is shown as lost. This file imports nothing from Watercooler.

import { isDeepStrictEqual } from "node:util";

/** Values by their dotted paths. A thing that is a single value has it under the path "". */
export type Fields = Readonly<Record<string, unknown>>;

/** A change that a person asked for. A field that is undefined is to be removed. */
export interface Wish {
  readonly type: "create" | "edit" | "delete";
  /** The thing that it concerns, such as "device/heater-x7k2". */
  readonly key: string;
  readonly fields: Fields;
  /** The fields that the person left as they were, and that someone else may therefore change. */
  readonly unchanged?: readonly string[];
}

/** A wish that a Pi has acknowledged. */
export interface Change extends Wish {
  /** The changes that had reached this Pi before. */
  readonly past: ReadonlySet<Change>;
}

export interface Conflict {
  readonly key: string;
  readonly field: string;
  readonly lost: { readonly value?: unknown };
}

/** The settings and conflicts that a Pi shows through its API. */
export interface Shown {
  readonly things: ReadonlyMap<string, Fields>;
  readonly conflicts: readonly Conflict[];
}

/** Turns nested mappings into dotted paths. As in a merge patch, null means no value. */
export function flatten(value: unknown, path = ""): Fields {
  const isMapping = typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isMapping) return { [path]: value ?? undefined };

  const parts = Object.entries(value).map(([name, inner]) =>
    flatten(inner, path === "" ? name : `${path}.${name}`),
  );
  return Object.assign({}, ...parts);
}

export function creation(key: string, value: Fields): Wish {
  return { type: "create", key, fields: flatten(value) };
}

export function deletion(key: string): Wish {
  return { type: "delete", key, fields: {} };
}

/** The things of one table, each with the rest of its key as `id`. */
export function listThings({ things }: Shown, prefix: string) {
  return [...things]
    .filter(([key]) => key.startsWith(prefix))
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([key, fields]) => ({ key, id: key.slice(prefix.length), fields }));
}

/** A device without a room of its own is in the room of its Pi. */
export function roomOf({ things }: Shown, device: Fields): unknown {
  return device.room ?? things.get(`pi/${device.node}`)?.room;
}

/** The changes that have reached a Pi. */
export class Ledger {
  readonly changes: readonly Change[];

  constructor(changes: readonly Change[]) {
    this.changes = changes;
  }

  /** Whether anyone has changed a thing. */
  has(key: string): boolean {
    return this.of(key).length > 0;
  }

  /** The changes of a field that nobody has knowingly replaced. Several of them are concurrent. */
  latest(key: string, field: string): Change[] {
    const touching = this.of(key).filter(({ type, fields }) => type !== "edit" || field in fields);
    return touching.filter(
      (change) => field in change.fields && !touching.some(({ past }) => past.has(change)),
    );
  }

  /**
   * Whether a change was meant for a thing that has been deleted, even if its key is used again.
   */
  isForDeleted(change: Change, key = change.key): boolean {
    const known = this.of(key, "create").filter(
      (creation) => creation === change || change.past.has(creation),
    );
    return known.length > 0 && known.every((creation) => this.isDeleted(creation));
  }

  /** Whether a thing has existed, and each of its creations was followed by a deletion. */
  isGone(key: string): boolean {
    const creations = this.of(key, "create");
    return creations.length > 0 && creations.every((creation) => this.isDeleted(creation));
  }

  /**
   * Describes each difference between these changes and what a Pi shows. `absentPis` has the keys
   * of the Pis that are out of reach, whose new names and rooms only apply once they are back.
   */
  *findFaults(shown: Shown, absentPis: readonly string[]): Generator<string> {
    const keys = new Set([...this.changes.map(({ key }) => key), ...shown.things.keys()]);
    for (const key of keys) {
      if (absentPis.includes(key) || this.isExempt(key, shown)) continue;

      if (this.isGone(key) && shown.things.has(key)) yield `undeleted: ${key} is back`;
      yield* this.findLostChanges(key, shown);
      yield* this.findUnaskedValues(key, shown);
    }
  }

  private *findLostChanges(key: string, shown: Shown): Generator<string> {
    for (const field of new Set(this.of(key).flatMap(({ fields }) => Object.keys(fields)))) {
      const actual = shown.things.get(key)?.[field];

      for (const change of this.latest(key, field)) {
        if (change.unchanged?.includes(field)) continue;

        const wanted = this.expectedValue(change, field);
        if (isDeepStrictEqual(actual, wanted) || isShownAsLost(change, field, shown)) continue;

        yield `silently lost: ${key} has ${field || "the value"} ${quote(actual)}, not ${quote(wanted)}`;
      }
    }
  }

  private *findUnaskedValues(key: string, shown: Shown): Generator<string> {
    // Nobody has asked for the settings of a probe that a Pi has found by itself.
    if (key.startsWith("device/") && this.of(key, "create").length === 0) return;

    for (const [field, actual] of Object.entries(shown.things.get(key) ?? {})) {
      const isAsked = this.latest(key, field).some(
        (change) =>
          isDeepStrictEqual(actual, this.expectedValue(change, field)) &&
          !this.isForDeleted(change),
      );
      if (actual === undefined || isAsked) continue;

      yield `unasked value: ${key} has ${field || "the value"} ${quote(actual)}`;
    }
  }

  /** The devices of a replaced Pi belong to its successor. */
  private expectedValue({ fields }: Change, field: string): unknown {
    const [handover] = field === "node" ? this.of(`successor/${fields.node}`) : [];
    return handover?.fields[""] ?? fields[field];
  }

  private isExempt(key: string, shown: Shown): boolean {
    // A manual override is judged by its relay, and a handover by its devices.
    if (key.startsWith("override/") || key.startsWith("successor/")) return true;

    // A deleted room stays visible while a device is in it, as docs/rooms.md explains.
    if (key.startsWith("room/")) {
      const occupants = listThings(shown, "device/");
      return this.isGone(key) && occupants.some(({ fields }) => key === `room/${fields.room}`);
    }
    return false;
  }

  private isDeleted(creation: Change): boolean {
    return this.of(creation.key, "delete").some(({ past }) => past.has(creation));
  }

  private of(key: string, type?: Change["type"]): Change[] {
    return this.changes.filter(
      (change) => change.key === key && change.type === (type ?? change.type),
    );
  }
}

/** A conflict has to show the very value that was lost, alone or within a larger mapping. */
function isShownAsLost(change: Change, field: string, { conflicts }: Shown): boolean {
  return conflicts.some(
    ({ key, field: path, lost }) =>
      key === change.key &&
      (path === "" || `${field}.`.startsWith(`${path}.`)) &&
      isDeepStrictEqual(flatten(lost.value, path)[field], change.fields[field]),
  );
}

function quote(value: unknown): string {
  return JSON.stringify(value) ?? "nothing";
}
