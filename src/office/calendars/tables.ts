// The replicated table that assigns calendar feeds to rooms.

import { keyOfParts, nameKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { feedAddress } from "./schemas.ts";

/** The address of each room's feed. It is private, because it lets anyone read the calendar. */
export const calendarTable = lwwMap({
  name: "calendar",
  key: keyOfParts({ room: nameKey }),
  schema: feedAddress,
  isPrivate: () => true,
  example: { key: { room: "lab" }, value: "https://calendar.example/lab.ics" },
  lists: ["rooms", "bookings"],
});
