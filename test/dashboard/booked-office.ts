import { fault } from "#base/problems/fault";
import { HOUR_MS } from "#base/time/time";
import type { BookingsDocument } from "#office/calendars/schemas";
import type { FullRoomView } from "#office/rooms/views";
import { FakeOffice, reading } from "../support/api-fake-office.ts";
import { roomProblem } from "./fake-problems.ts";

export const LONG_NAME = "Sala de reuniões da administração e dos convidados especiais";
export const LONG_TITLE =
  "Quarterly planning with sales, marketing, finance and the people from Porto";

interface BookedRoom {
  readonly floor: string;
  readonly name?: string;
  /** Missing: the room has no sensors. */
  readonly sensor?: "taken" | "empty" | "offline";
  /** Missing: the room has no calendar. */
  readonly now?: BookingsDocument["now"];
  /** The start and the end of each booking, as hours of the office's day. */
  readonly hours?: readonly (readonly [number, number])[];
  readonly problem?: string;
}

// Each booking that begins at 10:00 is the present one.
const ROOMS: Readonly<Record<string, BookedRoom>> = {
  lisbon: {
    floor: "1",
    sensor: "taken",
    now: "booked",
    hours: [
      [10, 12],
      [12, 13],
      [15, 16],
    ],
  },
  porto: { floor: "1", sensor: "empty", now: "not-booked", hours: [[14, 15]] },
  braga: { floor: "1", sensor: "empty", now: "nobody-came", hours: [[10, 12]] },
  evora: { floor: "1", sensor: "taken", now: "not-booked", hours: [[33, 34]] },
  kitchen: { floor: "1", sensor: "empty" },
  long: {
    floor: "2",
    name: LONG_NAME,
    sensor: "taken",
    now: "booked",
    hours: [
      [10, 12],
      [13, 14],
      [14, 15],
      [16, 17],
    ],
  },
  "only-calendar": { floor: "2", now: "booked", hours: [[10, 36]] },
  "only-motion": { floor: "3", sensor: "empty" },
  "sensor-offline": { floor: "2", sensor: "offline", now: "not-booked" },
  "calendar-offline": {
    floor: "2",
    sensor: "empty",
    now: "unknown",
    problem: "it does not answer",
  },
  cupboard: { floor: "2" },
};

/** An office with a room in each state. Its time zone is one in which it is 10 o'clock. */
export class BookedOffice extends FakeOffice {
  private readonly tenMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;

  override zone = () => {
    const behind = ((new Date(this.tenMs).getUTCHours() - 10 + 36) % 24) - 12;
    return `Etc/GMT${behind < 0 ? "" : "+"}${behind}`;
  };

  constructor() {
    super();
    this.problemList = Object.entries(ROOMS).flatMap(([room, { sensor }]) => {
      if (sensor === "offline") return roomProblem(room, fault("room-silent"));
      return sensor === "taken" ? roomProblem(room, fault("room-stuffy", { ppm: 1_040 })) : [];
    });
    const at = (hour: number) => new Date(this.tenMs + (hour - 10) * HOUR_MS).toISOString();
    this.bookingList = Object.entries(ROOMS).flatMap(([room, { now, hours = [], problem }]) => {
      const title = room === "long" ? LONG_TITLE : "Design review";
      const bookings = hours.map(([from, to]) => ({ from: at(from), to: at(to), title }));
      return now ? { room, now, bookings, updated_at: at(9), ...(problem && { problem }) } : [];
    });
  }

  override rooms(): readonly FullRoomView[] {
    return Object.entries(ROOMS).map(([room, { floor, name, sensor, now: calendar }]) => {
      const stale = sensor === "offline";
      const motion = sensor === "taken";
      const readings = [
        reading({ room, stale, kind: "temperature" }),
        reading({ room, stale, kind: "co2", value: motion ? 1_040 : 520 }),
        reading({ room, stale, kind: "motion", value: motion }),
      ];
      const state = sensor && sensor !== "offline" && { state: sensor };
      const sensed = sensor && { occupancy: { count: undefined, sources: [], ...state } };
      const view = { room, name, floor, motion, ...sensed, count: undefined, targets: [] };
      const facts = { advice: [], calendar, followedTargets: [] };
      return { ...view, ...facts, bookable: room !== "kitchen", readings: sensor ? readings : [] };
    });
  }
}
