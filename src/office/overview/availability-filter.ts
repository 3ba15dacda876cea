// The query parameters with which people find a room that is free and large enough.

import * as v from "valibot";
import { optionalField } from "#feature/fields";
import type { ListFilter } from "#feature/operation";
import { ROOM_STATES } from "../rooms/room-state.ts";
import type { RoomDocument } from "../rooms/schemas.ts";

export const availabilityFilter: ListFilter<RoomDocument> = {
  parameters: {
    state: optionalField(v.picklist(ROOM_STATES), "Only include rooms in this state."),
    seats: optionalField(
      v.pipe(
        v.string(),
        v.regex(/^[1-9]\d{0,3}$/, "Use a number of seats, such as 6."),
        v.examples(["6"]),
      ),
      "Only include rooms that have at least this many seats.",
    ),
  },
  apply: (rooms, { state, seats = 0 }) =>
    rooms.filter(
      (room) => (state === undefined || room.state === state) && (room.seats ?? 0) >= Number(seats),
    ),
};
