// The table of room bookings. The `calendars` feature writes it, but it is defined here because the
// `rooms` feature reads it too: a room exists as soon as it has bookings.
//
// In a field such as `text(1, 16)`, the first argument is the field's number in the encoded record,
// and the second is its maximum length or value.

import { many, nested, optional, record, text, uint } from "#base/bytes/tlv";
import { DIAGNOSIS_BYTES_MAX } from "#base/problems/diagnoses";
import { diagnosisField } from "#base/problems/diagnosis-schema";
import { WALL_MS_MAX } from "#base/time/time";
import { nameKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { BOOKINGS_MAX, TITLE_BYTES_MAX } from "./views.ts";

const booking = record({
  fromMs: uint(1, WALL_MS_MAX),
  toMs: uint(2, WALL_MS_MAX),
  title: optional(text(3, TITLE_BYTES_MAX)),
});

/** Each period is longer than a day, so a row's eight days can't overlap more than this many. */
const PERIODS_MAX = 10;

/** The bookings that have an unknown time zone or can't be read, and when they may take place. */
const unplacedBookings = record({
  zone: optional(text(1, TITLE_BYTES_MAX)),
  periods: many(nested(2, booking), PERIODS_MAX),
  day: optional(text(3, 10)),
});

const bookingsRecord = record({
  /** A hash of the calendar feed's URL. Rows that came from a different URL are ignored. */
  feed: text(1, 16),
  bookings: many(nested(2, booking), BOOKINGS_MAX),
  /** The time at which the bookings were fetched, or 0 before the first successful fetch. */
  updatedMs: uint(3, WALL_MS_MAX),
  /** The time up to which the bookings are complete, or 0 before the first successful fetch. */
  untilMs: uint(4, WALL_MS_MAX),
  /** Why the last attempt failed. */
  problem: optional(text(5, DIAGNOSIS_BYTES_MAX)),
  /** The codes for translating `problem`. */
  diagnosis: diagnosisField(6),
  unplaced: optional(nested(7, unplacedBookings)),
});
export type BookingsRecord = Parameters<typeof bookingsRecord.encode>[0];

/** The bookings from a Pi's last successful fetch of each room's calendar feed. */
export const bookingsTable = singleWriterTable({
  name: "bookings",
  key: nameKey,
  record: bookingsRecord,
  // A change updates these live lists in open dashboards.
  lists: ["rooms", "bookings"],
});
