// The filter with which people find a room that is large enough.

import type { TFunction } from "i18next";
import type { RowFilter } from "../table/columns.ts";
import type { RoomRow } from "./room-rows.ts";

/**
 * Offers each size that a room has, and the size in the page's address. Returns no filter if no
 * room has a number of seats.
 */
export function seatsFilters(
  rows: readonly RoomRow[],
  chosen: string | null,
  t: TFunction<"common">,
): RowFilter<RoomRow>[] {
  const linked = /^[1-9]\d{0,3}$/.test(chosen ?? "") ? [Number(chosen)] : [];
  const sizes = [...new Set([...rows.flatMap(({ room }) => room.seats ?? []), ...linked])];
  if (sizes.length === 0) return [];

  const options = sizes
    .sort((left, right) => left - right)
    .map((seats) => ({
      value: String(seats),
      title: t("roomList.seatsFrom", { seats }),
      matches: ({ room }: RoomRow) => (room.seats ?? 0) >= seats,
    }));
  const any = { value: "any", title: t("roomList.anySeats"), matches: () => true };
  return [{ key: "seats", title: t("roomList.seats"), options: [any, ...options] }];
}
