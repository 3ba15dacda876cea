// Finds the rooms that have readings of the office's own measurements, without computing any room.

import { isCustomKind } from "#base/readings/custom-kind";
import type { Rooms } from "./office-rooms.ts";

export function findMeasuringRooms(rooms: Rooms): ReadonlySet<string> {
  const keys = rooms.known().map(({ room }) => room);
  return new Set(keys.filter((room) => rooms.kindsIn(room).values().some(isCustomKind)));
}
