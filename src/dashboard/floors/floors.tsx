// Groups rooms by building and floor, for headings and table filters.

import type { TFunction } from "i18next";
import { groupBy } from "#base/group-by";
import type { RoomDocument } from "#office/rooms/schemas";
import { floorKey } from "#office/rooms/shared/floor-key";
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
  const floors = groupBy(allRooms, floorKey);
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

/** Returns a table filter for one floor, or for a whole building, as in `?floor=Annex/*`. */
export function floorFilter<Row extends { readonly room: RoomDocument }>(
  floors: readonly Floor[],
  t: TFunction<"common">,
): RowFilter<Row> {
  const buildings = groupBy(floors, ({ rooms }) => rooms[0]?.building ?? "");
  const options = [...buildings].flatMap(([building, buildingFloors]) => {
    const floorOptions = buildingFloors.map(({ key, title }) => ({
      value: key || NO_FLOOR,
      title,
      matches: ({ room }: Row) => floorKey(room) === key,
    }));

    // Only offer a whole building if that differs both from a single floor and from the whole
    // office.
    if (building === "" || buildingFloors.length === 1 || buildings.size === 1) return floorOptions;

    const matches = ({ room }: Row) => room.building === building;
    return [{ value: `${building}/*`, title: building, matches }, ...floorOptions];
  });

  const allFloors = { value: "", title: t("allFloors"), matches: () => true };
  return { key: "floor", title: t("floors"), options: [allFloors, ...options] };
}
