// Rooms in different places (buildings or floors) can have the same name, and are then called
// namesakes. This file compares their places, and gives each of them a unique key and label.

import { oncePer } from "#base/once-per";
import { isSameName } from "#base/text/name";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import type { KnownRoom, RoomDetails } from "../views.ts";

export const PLACE_FIELDS = ["building", "floor"] as const;
export type RoomPlace = Pick<RoomDetails, (typeof PLACE_FIELDS)[number]>;

/** Returns a room's current name in a form that ignores case, accents and punctuation. */
export const plainName = oncePer(({ room, name }: KnownRoom) => roomKey(name ?? room));

/** Whether two floors or two buildings are the same, or both are missing. */
export function isSamePart(left: string | undefined, right: string | undefined): boolean {
  return isSameName(left ?? "", right ?? "");
}

/** Whether two places name different floors or buildings. A missing one contradicts nothing. */
export function contradicts(left: RoomPlace, right: RoomPlace): boolean {
  return PLACE_FIELDS.some(
    (field) => left[field] && right[field] && !isSamePart(left[field], right[field]),
  );
}

/**
 * Whether two rooms with the same name are in the same place, and so are the same room. A missing
 * floor matches any floor. A missing building counts as a separate building, because offices often
 * only name their second building.
 */
export function isSamePlace(left: RoomPlace, right: RoomPlace): boolean {
  return isSamePart(left.building, right.building) && !contradicts(left, right);
}

/**
 * Returns the first free key for a new room: `kitchen`, `kitchen-floor-2`, `kitchen-2` and so on.
 *
 * A building is always part of the key, as in `kitchen-boston`. Two sites that can't reach each
 * other therefore never choose the same key.
 */
export function freeKey(
  name: string,
  { building, floor }: RoomPlace,
  isFree: (key: string) => boolean,
): string {
  const nameKey = roomKey(name);
  // Don't repeat a building that is already part of the name, as in "Boston kitchen".
  const needsNoSuffix = !building || `-${nameKey}-`.includes(`-${roomKey(building)}-`);
  const baseKey = needsNoSuffix ? nameKey : roomKey(`${nameKey} ${building}`);

  const readable = [baseKey, ...(floor ? [roomKey(`${baseKey} ${floorText(floor)}`)] : [])];
  let key = readable.find(isFree);
  for (let number = 2; key === undefined; number++) {
    const numbered = roomKey(`${baseKey} ${number}`);
    if (isFree(numbered)) key = numbered;
  }
  return key;
}

/**
 * Returns a label such as "Kitchen (Boston)" or "Kitchen (floor 2)" for each room that has a
 * namesake, by the room's key. A label only has the parts of the place that tell the rooms apart.
 */
export function namesakeLabels(rooms: readonly KnownRoom[]): ReadonlyMap<string, string> {
  const labels = new Map<string, string>();
  for (const namesakes of Map.groupBy(rooms, plainName).values()) {
    if (namesakes.length < 2) continue;

    for (const namesake of namesakes) {
      const name = namesake.name ?? nameOfRoomKey(namesake.room);
      const place = distinction(namesake, namesakes);
      labels.set(namesake.room, place === "" ? name : `${name} (${place})`);
    }
  }
  return labels;
}

/** Returns the name to show in lists and messages, which includes the place of a namesake. */
export function labelOf({ room, name, label }: KnownRoom): string {
  return label ?? name ?? nameOfRoomKey(room);
}

/** Returns the text that tells a room apart from its namesakes. The key is the last resort. */
function distinction(room: KnownRoom, namesakes: readonly KnownRoom[]): string {
  const inBuilding = namesakes.filter(({ building }) => isSamePart(building, room.building));
  const onFloor = inBuilding.filter(({ floor }) => isSamePart(floor, room.floor));
  // If even the floor is the same, only the key (`room.room`) differs. This can happen when both
  // sides of a network partition give a room the same name.
  if (onFloor.length > 1) return room.room;

  // Name the building if a namesake is in another one, and the floor if a namesake is in this one.
  const parts = [
    inBuilding.length < namesakes.length && room.building,
    inBuilding.length > 1 && room.floor && floorText(room.floor),
  ];
  return parts.filter(Boolean).join(", ");
}

/** "2" becomes "floor 2". A floor with a name, such as "Basement", stays as it is. */
function floorText(floor: string): string {
  return /\p{L}{2}/u.test(floor) ? floor : `floor ${floor}`;
}
