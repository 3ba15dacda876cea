import { groupBy } from "../../base/group-by.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import type { Received } from "../connection/office.ts";
import { SecondaryButton } from "../shell/controls.tsx";
import type { Texts } from "../texts/english.ts";
import { compareNames, roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

type Room = Received<RoomDocument>;

/** The rooms of one floor. Without floors, all rooms, and no title. */
export interface Floor {
  /** See `floorKey`. */
  readonly key: string;
  readonly title: string;
  readonly rooms: readonly Room[];
}

/** Names a room's floor in addresses and plans: `FLOOR`, `BUILDING/FLOOR`, or "" for none. */
export function floorKey({ floor, building }: RoomDocument): string {
  return building ? `${building}/${floor ?? ""}` : (floor ?? "");
}

/** All rooms by building, floor and name. Rooms without a floor come last. */
export function floorsOf(all: Iterable<Room>, texts: Texts): readonly Floor[] {
  const floors = groupBy(all, floorKey);
  const byName = (left: Room, right: Room) =>
    compareNames(roomName(left.room), roomName(right.room));
  return [...floors]
    .sort(
      ([left], [right]) => Number(left === "") - Number(right === "") || compareNames(left, right),
    )
    .map(([key, rooms]) => ({
      key,
      title: key === "" && floors.size > 1 ? texts.noFloor : floorTitle(rooms[0], texts),
      rooms: rooms.sort(byName),
    }));
}

/** For example "Annex, Floor 2". Empty for a room without building and floor. */
export function floorTitle(
  room: Pick<RoomDocument, "floor" | "building"> | undefined,
  texts: Texts,
): string {
  return [room?.building, room?.floor && texts.floor(room.floor)].filter(Boolean).join(", ");
}

interface Props {
  readonly floors: readonly Floor[];
  /** The key of the floor that is shown, in a view that shows only one. */
  readonly shown?: string;
  onChoose(key: string): void;
}

/** Buttons that lead to each floor, if there are several. */
export function FloorLinks({ floors, shown, onChoose }: Props) {
  const { texts } = useLocale();
  if (floors.length < 2) return null;
  return (
    <nav class="floors" aria-label={texts.floors}>
      {floors.map(({ key, title }) => (
        <SecondaryButton key={key} aria-current={key === shown} onClick={() => onChoose(key)}>
          {title}
        </SecondaryButton>
      ))}
    </nav>
  );
}
