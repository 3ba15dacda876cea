import * as v from "valibot";
import { described, list, optionalField, time, wholeNumber, word } from "#feature/fields";
import { CALENDAR_STATES } from "../rooms/views.ts";

/** The bookings of a room that has a calendar. */
export const bookingsSchema = v.object({
  room: v.string(),
  now: described(
    word(CALENDAR_STATES),
    "Whether it is booked at present. Whether it is free is the `state` of the room.",
  ),
  bookings: described(
    list(v.object({ from: time, to: time, title: v.exactOptional(v.string()) })),
    "The present ones and those of the next week, sorted by their start.",
  ),
  updated_at: described(
    v.nullable(time),
    "When the bookings last changed, at least daily. null: they are unknown.",
  ),
  problem: optionalField(v.string(), "Why they may be out of date."),
});
export type BookingsDocument = v.InferOutput<typeof bookingsSchema>;

const ADDRESS_RULE = "the address of a calendar begins with https:// or webcal://";
/** Its message never repeats the address. */
export const feedAddress = v.pipe(
  v.string(ADDRESS_RULE),
  v.maxLength(2_000, "the address of a calendar has at most 2,000 characters"),
  v.check((text) => /^(?:https?|webcals?):\/\/\S+$/i.test(text), ADDRESS_RULE),
);

export const feedBody = v.pipe(
  v.strictObject({ address: described(feedAddress, "It begins with https:// or webcal://.") }),
  v.examples([{ address: "https://calendar.example/room.ics" }]),
);

export const feedCheckSchema = v.object({
  bookings: described(wholeNumber, "Today and in the next seven days."),
  skipped: described(wholeNumber, "Events that can't be read."),
});
export type FeedCheckDocument = v.InferOutput<typeof feedCheckSchema>;
