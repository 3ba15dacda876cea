// Groups rooms by building and floor, for headings and table filters.

import type { TFunction } from "i18next";
import { oncePer } from "#base/once-per";
import type { RoomDocument } from "#office/rooms/schemas";
import { floorKey } from "#office/rooms/shared/floor-key";
import { filterByPlace, type PlaceNames } from "#office/rooms/shared/places";
import { trueLast } from "../browser/sorting.ts";
import type { Received } from "../connection/office.ts";
import type { RowFilter } from "../table/columns.ts";
import { compareNames, roomName } from "../texts/format.ts";

/** The URL's filter value for rooms without a floor. An empty value would mean all rooms. */
const NO_FLOOR = "/";

type Room = Received<RoomDocument>;

/** The rooms on one floor. An office without floors has a single group with an empty title. */
export interface Floor {
  /** `FLOOR`, `BUILDING/FLOOR`, or "" for the rooms that have neither. */
  readonly key: string;
  readonly title: string;
  readonly rooms: readonly Room[];
}

/** Groups rooms by floor, sorted by building, floor and name. Rooms without a floor come last. */
export function floorsOf(allRooms: Iterable<Room>, t: TFunction<"common">): readonly Floor[] {
  const floors = Map.groupBy(allRooms, floorKey);
  const byName = (left: Room, right: Room) =>
    compareNames(roomName(left.room), roomName(right.room));
  return [...floors]
    .sort(([left], [right]) => trueLast(left === "", right === "") || compareNames(left, right))
    .map(([key, rooms]) => ({
      key,
      title: key === "" && floors.size > 1 ? t("noFloor") : floorTitle(rooms[0], t),
      rooms: rooms.sort(byName),
    }));
}

/** Returns a title such as "Annex, Floor 2", or "" if the room has no building and no floor. */
export function floorTitle(
  room: Pick<RoomDocument, "floor" | "building"> | undefined,
  t: TFunction<"common">,
): string {
  return [room?.building, room?.floor && t("floor", { floor: room.floor })]
    .filter(Boolean)
    .join(", ");
}

/** A floor or a whole building that someone can choose. */
interface PlaceChoice {
  /** The value for the page's URL, as in `?floor=Annex/2` or `?floor=Annex/*`. */
  readonly value: string;
  readonly title: string;
  /** The parameters that select the same rooms in the API. */
  readonly place: { readonly floor?: string; readonly building?: string };
}

/** Returns a choice for each floor, and for each building that has several. */
export function listPlaces(floors: readonly Floor[]): readonly PlaceChoice[] {
  const buildings = Map.groupBy(floors, ({ rooms }) => rooms[0]?.building ?? "");
  return [...buildings].flatMap(([building, buildingFloors]): PlaceChoice[] => {
    const floorChoices = buildingFloors.map(({ key, title }) => ({
      value: key || NO_FLOOR,
      title,
      place: { floor: key },
    }));

    // Only offer a whole building if that differs both from a single floor and from the whole
    // office.
    if (building === "" || buildingFloors.length === 1 || buildings.size === 1) return floorChoices;
    return [{ value: `${building}/*`, title: building, place: { building } }, ...floorChoices];
  });
}

/** Returns a table filter with the choices of `listPlaces`. */
export function floorFilter<Row extends { readonly room: RoomDocument }>(
  floors: readonly Floor[],
  t: TFunction<"common">,
): RowFilter<Row> {
  // The rooms of a place are only looked up once its choice is used.
  const keysIn = oncePer((place: PlaceNames) => {
    const match = filterByPlace(
      place,
      floors.flatMap(({ rooms }) => rooms),
    );
    return new Set(match.type === "found" ? match.rooms.map(({ room }) => room) : []);
  });
  const options = listPlaces(floors).map(({ value, title, place }) => ({
    value,
    title,
    matches: ({ room }: Row) => keysIn(place).has(room.room),
  }));

  const allFloors = { value: "", title: t("allFloors"), matches: () => true };
  return { key: "floor", title: t("floors"), options: [allFloors, ...options] };
}
