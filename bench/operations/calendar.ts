// A meeting room's calendar, for the operations that read one.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

const MEETINGS = 8;

function describeMeeting(index: number): string[] {
  const hour = 10 + index;
  return [
    "BEGIN:VEVENT",
    `UID:meeting-${index}`,
    `DTSTART:20260105T${hour}0000Z`,
    `DTEND:20260105T${hour}4500Z`,
    "RRULE:FREQ=DAILY",
    "END:VEVENT",
  ];
}

/** Serves a feed with daily meetings until the benchmark ends, and returns its address. */
export async function serveCalendar(): Promise<string> {
  const meetings = Array.from({ length: MEETINGS }, (_, index) => describeMeeting(index));
  const feed = ["BEGIN:VCALENDAR", "VERSION:2.0", ...meetings.flat(), "END:VCALENDAR"].join("\r\n");

  const server = createServer((_, response) => response.end(feed));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/room.ics`;
}
