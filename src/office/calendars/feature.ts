// Provides the bookings of rooms, from the iCalendar feeds that administrators have added.
//
// One Pi fetches each feed, and shares the bookings for the next week in a replicated row whenever
// they change. Every Pi compares them with the room's sensors, to notice when nobody has come. If a
// feed fails, its last good bookings are kept. A row's list is complete until its `untilMs`, and
// `isCovered` checks that it still covers the present.
//
// If the fetching Pi goes offline, its bookings remain, and another Pi takes over after 5 to 20 s.

import * as v from "valibot";
import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, englishOf, withCodes } from "#base/problems/diagnosis";
import { fault } from "#base/problems/fault";
import { type Problem, problemOf } from "#base/problems/problem";
import { refusal } from "#base/problems/refusals";
import { HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { timeOnDay } from "#base/time/week";
import type { Feature, FeatureContext } from "#feature/feature";
import { instant, roomParameter } from "#feature/fields";
import { listOperations } from "#feature/list-operations";
import { liveList } from "#feature/live-list";
import { operation, Refused } from "#feature/operation";
import { placeFilter } from "#feature/place-filter";
import { nodesFeature } from "../nodes/feature.ts";
import { type BookingsRecord, bookingsTable } from "../rooms/bookings.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { knownRoom } from "../rooms/room-of-request.ts";
import type { CalendarNow, OccupancyView, RoomView } from "../rooms/views.ts";
import { settingsFeature } from "../settings/feature.ts";
import { officeWeek } from "../settings/week.ts";
import type { Booking } from "./feed/messages.ts";
import { FeedFetcher, isCovered, isDuring } from "./fetcher.ts";
import { CALENDAR_REFERENCES } from "./references.ts";
import * as schemas from "./schemas.ts";
import { calendarTable } from "./tables.ts";

/** How late people can be before their booking counts as unused. */
const LATE_MS = 10 * MINUTE_MS;
/**
 * For bookings longer than this, the room is only warmed for the first `WARMED_START_MS`. After
 * that, it stays warm if people are in it.
 */
const WARMED_MS_MAX = 10 * HOUR_MS;
const WARMED_START_MS = 2 * HOUR_MS;

const roomParams = v.object({ room: roomParameter });

export const calendarsFeature: Feature<Calendars> = {
  tag: "Calendars",
  tables: [calendarTable, bookingsTable],
  references: CALENDAR_REFERENCES,
  schemas,
  operations: [
    ...listOperations({
      path: "/v1/bookings",
      summary: "List the bookings of all rooms that have a calendar",
      schema: schemas.bookingsSchema,
      filters: [placeFilter],
      item: {
        summary: "Get a room's bookings",
        field: "room",
        example: "meeting-room",
        resolve: (text, { use }) => knownRoom(text, use(roomsFeature)),
      },
      read: (_, calendars: Calendars) => calendars.list(),
    }),
    operation({
      at: "PUT /v1/calendars/{room}",
      summary: "Set the address of a room's iCalendar feed",
      needs: "admin",
      params: roomParams,
      body: schemas.feedBody,
      answers: {
        204: "The calendar was set. Its address is never included in a response.",
        404: "The room doesn't exist.",
      },
      run: ({ params, body, caller, context }) => {
        const room = knownRoom(params.room, context.use(roomsFeature));
        return caller.change([calendarTable.change({ room }, body.address)]);
      },
    }),
    operation({
      at: "DELETE /v1/calendars/{room}",
      summary: "Remove a room's calendar",
      needs: "admin",
      params: roomParams,
      answers: { 204: "The room no longer has a calendar.", 404: "The room doesn't exist." },
      run: ({ params, caller, context }) => {
        const room = knownRoom(params.room, context.use(roomsFeature));
        return caller.change([calendarTable.change({ room }, undefined)]);
      },
    }),
    operation({
      at: "POST /v1/calendars/preview",
      summary: "Test an iCalendar feed and count its bookings, without saving it",
      needs: "admin",
      body: schemas.feedBody,
      returns: schemas.feedCheckSchema,
      answers: { 422: "The feed couldn't be read." },
      run: async ({ body: { address }, caller }, { fetcher }: Calendars) => {
        caller.record("calendar-check");
        const answer = await fetcher.readFeed({ ...fetcher.query(), address });
        if (!answer.ok) {
          throw new Refused(422, refusal("calendar-unreadable", { reason: answer.error }));
        }
        const { count = 0, skipped = 0, markedFree = 0 } = answer.value ?? {};
        return { bookings: count, skipped, marked_free: markedFree };
      },
    }),
  ],
  live: [
    liveList({
      name: "bookings",
      schema: schemas.bookingsSchema,
      read: (calendars: Calendars) => calendars.list(),
      keyOf: ({ room }) => room,
    }),
  ],
  problems: (calendars) => calendars.problems(),
  create: (context) => new Calendars(context),
};

export class Calendars {
  readonly fetcher: FeedFetcher;

  constructor(private readonly context: FeatureContext) {
    this.fetcher = context.run(new FeedFetcher(context));
  }

  /** Returns whether a room is booked now, or undefined if it has no calendar. */
  stateOf({ room, occupancy }: RoomView): CalendarNow | undefined {
    const hasCalendar = this.fetcher.calendars(this.context.replica).has(room);
    return hasCalendar ? this.decideCurrentState(room, occupancy) : undefined;
  }

  /** Returns a document for each room that has a calendar, sorted by room. */
  list(): readonly schemas.BookingsDocument[] {
    const { use, replica } = this.context;
    const rooms = [...this.fetcher.calendars(replica).keys()];
    if (rooms.length === 0) return [];

    const nowMs = use(nodesFeature).time.nowMs();
    const { titles } = use(settingsFeature).now.calendars;
    const views = use(roomsFeature).only(rooms);
    const occupancies = new Map(views.map(({ room, occupancy }) => [room, occupancy]));

    return rooms.map((room) => {
      const row = this.fetcher.rowOf(room)?.value;
      const { bookings = [], updatedMs = 0, untilMs = 0, unplaced } = row ?? {};
      const coming = bookings.filter(({ toMs }) => toMs > nowMs);
      const unknown = unplaced?.periods.filter(({ toMs }) => toMs > nowMs) ?? [];
      const problem = row && findProblem(row, nowMs);
      return {
        room,
        now: this.decideCurrentState(room, occupancies.get(room)),
        bookings: coming.map(({ fromMs, toMs, title }) => ({
          ...describePeriod({ fromMs, toMs }),
          ...(titles && title && { title }),
        })),
        ...(unknown.length > 0 && { unknown_periods: unknown.map(describePeriod) }),
        updated_at: isCovered(untilMs, nowMs) ? instant(updatedMs) : null,
        ...(problem && { problem: englishOf(problem) }),
      };
    });
  }

  /** Returns a problem for each calendar that no Pi can read in full. */
  problems(): readonly Problem[] {
    const { replica, use } = this.context;
    return [...this.fetcher.calendars(replica).keys()].flatMap((room) => {
      const row = this.fetcher.rowOf(room)?.value;
      const reason = row && findProblem(row, use(nodesFeature).time.nowMs());
      if (reason === undefined) return [];

      const name = use(roomsFeature).nameOf(room);
      const subject = { kind: "calendar", id: room, name } as const;
      return problemOf(fault("calendar-failing", { reason }), { subject, room });
    });
  }

  /**
   * Decides whether a room is booked now. While a feed is failing, its old bookings still count,
   * but the time between them is "unknown", because someone may have booked it since. So is the
   * time around a booking that has an unknown time zone or can't be read.
   */
  private decideCurrentState(room: string, occupancy: OccupancyView | undefined): CalendarNow {
    const nowMs = this.context.use(nodesFeature).time.nowMs();
    const { bookings = [], untilMs = 0, unplaced, problem } = this.fetcher.rowOf(room)?.value ?? {};
    if (!isCovered(untilMs, nowMs)) return "unknown";

    const current = bookings.findLast((booking) => isDuring(booking, nowMs));
    if (current) return hasNobodyCome(current, occupancy, nowMs) ? "nobody-came" : "booked";

    const mayBeBooked = problem || unplaced?.periods.some((period) => isDuring(period, nowMs));
    return mayBeBooked ? "unknown" : "not-booked";
  }

  /**
   * Returns the start of a room's current or next booking in Unix time, or Infinity if there is
   * none. Returns undefined if the room's calendar can't be read.
   */
  nextBookingMs(room: string, nowMs: Millis): Millis | undefined {
    if (!this.fetcher.calendars(this.context.replica).has(room)) return Infinity;
    if (this.decideCurrentState(room, undefined) === "unknown") return undefined;

    const { bookings = [] } = this.fetcher.rowOf(room)?.value ?? {};
    return bookings.find(({ toMs }) => toMs > nowMs)?.fromMs ?? Infinity;
  }

  /**
   * Returns the spans in which bookings require a room to be warm, in order. All-day bookings are
   * left out, because they don't say when people will arrive.
   */
  warmedSpans(room: string): readonly Booking[] {
    return (this.fetcher.rowOf(room)?.value.bookings ?? []).flatMap(({ fromMs, toMs }) => {
      if (toMs - fromMs <= WARMED_MS_MAX) return { fromMs, toMs };

      // A long booking that starts at midnight counts as an all-day booking.
      const isAllDay = timeOnDay(officeWeek(this.context.replica).zone, fromMs, 0) === fromMs;
      return isAllDay ? [] : { fromMs, toMs: fromMs + WARMED_START_MS };
    });
  }
}

/** Returns why some of a room's current or future bookings may be missing. */
function findProblem(row: BookingsRecord, nowMs: Millis): Diagnosis | undefined {
  const { problem, diagnosis, unplaced } = row;
  // `problem` is the reason in English, and `diagnosis` has the codes for translating it.
  if (problem) return withCodes(problem, diagnosis);
  if (!unplaced?.periods.some(({ toMs }) => toMs > nowMs)) return undefined;

  const { zone, day } = unplaced;
  if (zone !== undefined) return diagnose("calendar-unknown-zone", { zone });
  if (day !== undefined) return diagnose("calendar-invalid-event", { day });
  return diagnose("calendar-undated-event");
}

function describePeriod({ fromMs, toMs }: Booking) {
  return { from: instant(fromMs), to: instant(toMs) };
}

/** Whether the room is empty, and has had no activity since `LATE_MS` into the booking. */
function hasNobodyCome(
  { fromMs }: Booking,
  occupancy: OccupancyView | undefined,
  nowMs: Millis,
): boolean {
  // `movedMs` and `passedMs` are the times since the last motion, and since someone passed a door.
  const { state, movedMs = Infinity, passedMs = Infinity } = occupancy ?? {};
  // Ignore motion in the first minutes, which may come from the previous meeting. For a booking at
  // 10:00, nobody has come if the last activity was before 10:10.
  const overdueMs = nowMs - fromMs - LATE_MS;
  return state === "empty" && overdueMs >= 0 && Math.min(movedMs, passedMs) > overdueMs;
}
