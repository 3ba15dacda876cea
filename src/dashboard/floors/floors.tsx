import type { TFunction } from "i18next";
import { groupBy } from "#base/group-by";
import type { RoomDocument } from "#office/rooms/schemas";
import { floorKey } from "#office/rooms/shared/floor-key";
import type { Received } from "../connection/office.ts";
import { type Option, Select, SmallButton } from "../parts/controls.tsx";
import { compareNames, roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

/** The buttons for floors fit into one line of a phone up to this many letters. */
const BUTTON_LETTERS_MAX = 32;

type Room = Received<RoomDocument>;

/** The rooms of one floor. Without floors, all rooms, and no title. */
export interface Floor {
  /** See `floorKey`. */
  readonly key: string;
  readonly title: string;
  readonly rooms: readonly Room[];
}

/** All rooms by building, floor and name. Rooms without a floor come last. */
export function floorsOf(all: Iterable<Room>, t: TFunction<"common">): readonly Floor[] {
  const floors = groupBy(all, floorKey);
  const byName = (left: Room, right: Room) =>
    compareNames(roomName(left.room), roomName(right.room));
  return [...floors]
    .sort(
      ([left], [right]) => Number(left === "") - Number(right === "") || compareNames(left, right),
    )
    .map(([key, rooms]) => ({
      key,
      title: key === "" && floors.size > 1 ? t("noFloor") : floorTitle(rooms[0], t),
      rooms: rooms.sort(byName),
    }));
}

/** For example "Annex, Floor 2". Empty for a room without building and floor. */
export function floorTitle(
  room: Pick<RoomDocument, "floor" | "building"> | undefined,
  t: TFunction<"common">,
): string {
  return [room?.building, room?.floor && t("floor", { floor: room.floor })]
    .filter(Boolean)
    .join(", ");
}

interface Props {
  /** The keys of floors with their titles. */
  readonly options: readonly Option[];
  readonly shown: string;
  choose(key: string): void;
}

/** Chooses a floor in one line: by buttons if they fit, and else from a list. */
export function FloorChoice({ options, shown, choose }: Props) {
  const t = useTexts("common");
  if (options.length < 2) return null;

  const letters = options.reduce((sum, [, title]) => sum + title.length, 0);
  if (letters > BUTTON_LETTERS_MAX) {
    const list = { options, value: shown, choose };
    return <Select class="floors" aria-label={t("floors")} {...list} />;
  }
  return (
    <nav class="floors" aria-label={t("floors")}>
      {options.map(([key, title]) => (
        <SmallButton key={key} aria-current={key === shown} onClick={() => choose(key)}>
          {title}
        </SmallButton>
      ))}
    </nav>
  );
}
