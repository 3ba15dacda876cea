// Builds the changes of rooms, their targets and the floor plans.

import { base64urlnopad } from "@scure/base";
import type { Change } from "#base/change";
import type { Kind } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import type { ComfortSettings } from "#config/shared/comfort-range";
import type { PlanPicture, RoomDocument } from "./schemas.ts";
import { PART_BYTES_MAX, PICTURES_MAX } from "./shared/plan-limits.ts";
import { picturePartTable, pictureTable, roomTable, targetTable } from "./tables.ts";
import type { KnownRoom } from "./views.ts";

/** In the unit of its kind. Null: no target. */
type Wanted = number | boolean | null;

/**
 * Sets or clears a target. `before` is the target that undoing this change restores. `shown` is the
 * one that the room has now, which differs if it is the comfort temperature or one step of several.
 */
export function targetChange(
  room: string,
  kind: Kind,
  value: Wanted,
  before: Wanted,
  shown?: Wanted,
): Change {
  const stored = (wanted: Wanted) => (wanted === null ? null : Number(wanted));
  const from = typeof shown === "number" && shown !== before && { from: shown };
  return targetTable.change(
    { room, kind },
    { value: stored(value), before: stored(before), ...from },
  );
}

/** The settings of a room that a person has entered. */
export type RoomFields = { readonly [F in "name" | "floor" | "building"]?: string | undefined } & {
  readonly bookable?: boolean | undefined;
  readonly comfort_range?: Partial<ComfortSettings> | undefined;
};

/** Changes the settings of a room. A missing field stays, and "" deletes one. */
export function roomChange(room: KnownRoom | RoomDocument, changed: RoomFields): Change {
  const given = room.name === nameOfRoomKey(room.room) ? "" : room.name;
  const { name = given, floor = room.floor, building = room.building } = changed;
  const fields = Object.entries({ name, floor, building }).filter(([, text]) => text);
  const shared = (changed.bookable ?? room.bookable) === false && { bookable: false };
  const limits = changed.comfort_range ?? room.comfort_range ?? {};
  const range = Object.keys(limits).length > 0 && { comfort_range: limits };
  return roomTable.change(room.room, { ...Object.fromEntries(fields), ...shared, ...range });
}

/** Sets the picture of a floor's plan. It replaces the picture in the same slot. */
export function pictureChanges(picture: PlanPicture, bytes: Uint8Array): Change[] {
  const { slot, id, floor, type } = picture;
  const parts = Array.from({ length: Math.ceil(bytes.length / PART_BYTES_MAX) }, (_, at) => {
    const data = base64urlnopad.encode(
      bytes.subarray(at * PART_BYTES_MAX, (at + 1) * PART_BYTES_MAX),
    );
    return picturePartTable.change({ slot, at }, { id, data });
  });
  const value = { id, floor, type, parts: parts.length };
  return [...parts, pictureTable.change(slot, value)];
}

/**
 * The slot for a new picture of a floor: its own, a free one, or that of a floor which is not among
 * `floors` any more. Undefined if other floors use all slots.
 */
export function pictureSlot(
  pictures: readonly PlanPicture[],
  floor: string,
  floors: readonly string[],
): number | undefined {
  const slots = Array.from({ length: PICTURES_MAX }, (_, slot) => slot);
  return (
    pictures.find((one) => one.floor === floor)?.slot ??
    slots.find((slot) => !pictures.some((one) => one.slot === slot)) ??
    pictures.find((one) => !floors.includes(one.floor))?.slot
  );
}
