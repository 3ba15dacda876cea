import { groupBy } from "../../base/group-by.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import type { Received } from "../connection/office.ts";
import { SecondaryButton } from "../shell/controls.tsx";
import type { Texts } from "../texts/english.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

type Room = Received<RoomDocument>;

/** The rooms of one floor. Without floors, all rooms, and no title. */
export interface Floor {
  readonly title: string;
  readonly rooms: readonly Room[];
}

/** All rooms by building, floor and name. Rooms without a floor come last. */
export function floorsOf(all: Iterable<Room>, texts: Texts): readonly Floor[] {
  const floors = groupBy(all, ({ document: { floor, building } }) =>
    [building, floor && texts.floor(floor)].filter(Boolean).join(", "),
  );
  const byName = (left: Room, right: Room) =>
    compare(roomName(left.document.room), roomName(right.document.room));
  return [...floors]
    .sort(([left], [right]) => Number(left === "") - Number(right === "") || compare(left, right))
    .map(([title, rooms]) => ({
      title: title === "" && floors.size > 1 ? texts.noFloor : title,
      rooms: rooms.sort(byName),
    }));
}

/** "Floor 2" comes before "Floor 10". Comparing 300 names is 20 times slower without a collator. */
const { compare } = new Intl.Collator(undefined, { numeric: true });

/** Buttons that lead to each floor, if there are several. */
export function FloorLinks({ floors }: { floors: readonly Floor[] }) {
  const { texts } = useLocale();
  if (floors.length < 2) return null;
  return (
    <nav class="floors" aria-label={texts.floors}>
      {floors.map(({ title }) => (
        <SecondaryButton
          key={title}
          onClick={() => document.getElementById(floorId(title))?.scrollIntoView()}
        >
          {title}
        </SecondaryButton>
      ))}
    </nav>
  );
}

export function floorId(title: string): string {
  return `floor ${title}`;
}
