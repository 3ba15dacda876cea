import type { BookingsDocument } from "#office/calendars/schemas";
import type { PlanDocument, RoomDocument } from "#office/rooms/schemas";

/** Nobody walks to a room that is booked this soon. */
const FREE_MS_MIN = 10 * 60_000;
/** Width by height of a usual plan. Places are shares of these. */
const PLAN_RATIO = 1.6;
/** The distance where the plan or the names of floors don't tell it. */
const FAR = 1_000;

export interface FreeRoom {
  readonly room: RoomDocument;
  readonly calendar: BookingsDocument | undefined;
}

/**
 * The best of the `free` rooms for somebody at the door of another: the nearest floor, there a room
 * with a calendar, then the nearest on the plan. `nowMs` is a wall clock time.
 */
export function nearestRoom(
  from: RoomDocument,
  free: readonly FreeRoom[],
  places: PlanDocument["places"],
  nowMs: number,
): FreeRoom | undefined {
  const stairs = ({ room: { building, floor } }: FreeRoom) => {
    if (building !== from.building) return 2 * FAR;
    if (floor === from.floor) return 0;
    return Math.abs(Number(floor ?? Number.NaN) - Number(from.floor ?? Number.NaN)) || FAR;
  };
  const steps = (other: FreeRoom) => {
    const here = places[from.room];
    const there = places[other.room.room];
    if (!here || !there || stairs(other) > 0) return FAR;
    return Math.hypot((here.x - there.x) * PLAN_RATIO, here.y - there.y);
  };
  const staysFree = ({ calendar }: FreeRoom) =>
    !calendar?.bookings.some((booking) => Date.parse(booking.from) < nowMs + FREE_MS_MIN);
  return free
    .filter((one) => one.room.room !== from.room && staysFree(one))
    .sort(
      (left, right) =>
        stairs(left) - stairs(right) ||
        Number(!left.calendar) - Number(!right.calendar) ||
        steps(left) - steps(right) ||
        left.room.room.localeCompare(right.room.room),
    )[0];
}
