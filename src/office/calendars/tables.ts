// The replicated table that assigns calendar feeds to rooms.

import { keyOfParts, nameKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { feedAddress } from "./schemas.ts";

/**
 * The address of each room's feed. Any Pi can change it, and the last writer wins (LWW).
 *
 * The address lets anyone read the calendar, so `isPrivate` makes all Pis wipe replaced addresses
 * from their files. `lists` names the API's live lists that a change updates.
 */
export const calendarTable = lwwMap({
  name: "calendar",
  key: keyOfParts({ room: nameKey }),
  schema: feedAddress,
  isPrivate: () => true,
  example: { key: { room: "lab" }, value: "https://calendar.example/lab.ics" },
  lists: ["rooms", "bookings"],
});
