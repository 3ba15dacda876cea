import { keyOfParts, nameKey } from "#mesh/tables/keys";
import { register } from "#mesh/tables/register";
import { feedAddress } from "./schemas.ts";

/** The address of each room's feed. Everybody who has it can read the calendar: none is shown. */
export const calendarTable = register({
  name: "calendar",
  key: keyOfParts({ room: nameKey }),
  schema: feedAddress,
  isPrivate: () => true,
  example: { key: { room: "lab" }, value: "https://calendar.example/lab.ics" },
  lists: ["rooms", "bookings"],
});
