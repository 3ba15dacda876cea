import type { TFunction } from "i18next";
import type { BookingsDocument } from "#office/calendars/schemas";
import type { RoomDocument } from "#office/rooms/schemas";

/** The state of a room in words. Undefined if it has no calendar, motion sensor or counter. */
export function presenceText(room: RoomDocument, t: TFunction<"common">): string | undefined {
  const { state, state_reason: reason, occupancy } = room;
  const { count } = occupancy;
  if (reason === "no-source") return undefined;
  if (reason === "sensor-offline" && count !== null) return t("lastCounted", { count });
  // A booking holds even if no one has arrived, so the room is still called booked.
  if (reason !== null && reason !== "nobody-came") return t(`presences.${reason}`);
  return state === "in-use" && count ? t("peopleHere", { count }) : t(`presences.${state}`);
}

/** The CSS class of a room's state. The class `empty` is taken by views without content. */
export function stateClass({ state }: RoomDocument): string {
  return state === "empty" ? "shared" : state;
}

/** Whether the room may have bookings that no Pi knows. */
export function isOutdated({ updated_at, problem }: BookingsDocument): boolean {
  return updated_at === null || problem !== undefined;
}

/** The end of the present booking and of those that follow without a break. */
export function bookedUntil({ now, bookings }: BookingsDocument): string | undefined {
  let until = now === "booked" || now === "nobody-came" ? bookings[0]?.to : undefined;
  // All times are in UTC, so their texts have the same order.
  for (const { from, to } of bookings) if (until && from <= until && to > until) until = to;
  return until;
}
