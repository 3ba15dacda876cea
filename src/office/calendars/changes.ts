import type { Change } from "#base/change";

/** Sets the address of a room's iCalendar feed. Without an address, the room has no calendar. */
export function calendarChange(room: string, address: string | undefined): Change {
  return { key: `calendar/${room}`, value: address };
}
