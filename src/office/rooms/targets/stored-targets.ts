// Reads the targets as people have set them. `targets.ts` decides which of them still apply.

import { oncePer } from "#base/once-per";
import { isBooleanKind, unitOf } from "#base/readings/kind";
import { isAuthenticated } from "#feature/author";
import { instant } from "#feature/fields";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { writerOf } from "../../network/owners.ts";
import { phoneTable } from "../../network/tables.ts";
import { nodeName } from "../../nodes/node-views.ts";
import { nodeTable } from "../../nodes/tables.ts";
import { targetTable } from "../tables.ts";
import type { AnyTargetView } from "../views.ts";
import { thermostatTable } from "./tables.ts";

type TargetRow = NonNullable<ReturnType<typeof targetTable.row>>;

/**
 * Returns all stored targets, including cleared ones. Each view remains the same object until the
 * target, or the name of a Pi or phone, changes.
 */
export const targetViews = ofTables([targetTable, nodeTable, phoneTable], (replica) =>
  targetTable.rows(replica).map(viewConverter(replica)),
);

/**
 * Returns a function that converts a row to its view, and caches the view of each row (`oncePer`).
 * Views contain the names of Pis and of phones' owners, so `ofTables` replaces the function, and
 * with it the cache, whenever one of those two tables changes.
 */
const viewConverter = ofTables([nodeTable, phoneTable], (replica) =>
  oncePer((row: TargetRow): AnyTargetView => {
    const { room, kind } = row.key;
    const toValue = (stored: number | null = null) =>
      stored !== null && isBooleanKind(kind) ? stored !== 0 : stored;
    return {
      room,
      kind,
      unit: unitOf(kind),
      value: toValue(row.value.value),
      node: row.by,
      node_name: nodeName(replica, row.by),
      ...writerOf(replica, row),
      visitor: !isAuthenticated(row.author),
      comfort: false,
      preset: row.value.preset,
      undo: toValue(row.value.before),
      ...(row.value.before_preset && { undo_preset: row.value.before_preset }),
      at: instant(row.wallMs),
      concurrent: row.concurrent.map((other) => ({
        value: toValue(other.value?.value),
        node: other.by,
        node_name: nodeName(replica, other.by),
        at: instant(other.wallMs),
      })),
    };
  }),
);

/** Returns the room of an entry that sets or clears a target, and undefined for other entries. */
export function roomsOfTarget({ key }: Entry): readonly string[] | undefined {
  const target = targetTable.keyOf(key);
  return target && [target.room];
}

/** Returns the temperature target that was last set or cleared, even if it has expired. */
export function storedTemperature(replica: Replica, room: string): AnyTargetView | undefined {
  const row = targetTable.row(replica, { room, kind: "temperature" });
  return row && viewConverter(replica)(row);
}

/** Whether a room has its own comfort temperature, or has ever had a target or a preset. */
export function hasChosenTemperature(replica: Replica, room: string): boolean {
  const rows = [
    thermostatTable.row(replica, { room, field: "comfort" }),
    thermostatTable.row(replica, { room, field: "comfort_cooling" }),
    targetTable.row(replica, { room, kind: "temperature" }),
  ];
  return rows.some((row) => row !== undefined);
}
