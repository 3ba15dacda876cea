// The week of the demo's office, by this machine's clock. Sensors, phones, the calendar and the
// made-up past all follow it, so that they agree.

import type { Millis } from "#base/time/time";

/** `days` are digits, with Monday as 1. `from` and `to` are local hours. */
type Hours = readonly [days: string, from: number, to: number];

export interface Person {
  readonly name: string;
  readonly desk: string;
  /** The times in the office. Each day differs from them by some minutes. */
  readonly stays: readonly Hours[];
  /** The room for coffee and lunch. By default, the kitchen. */
  readonly breakRoom?: string;
  /** People on a shift are never late, and stay at their desks. */
  readonly isOnShift?: true;
  /** This person is in the office when the demo starts, whatever the time is. */
  readonly worksOvertime?: true;
}

export const PEOPLE: readonly Person[] = [
  {
    name: "Ana",
    desk: "open-space",
    worksOvertime: true,
    stays: [
      ["1234", 8.25, 17.5],
      ["5", 8.25, 15],
    ],
  },
  { name: "Ben", desk: "open-space", stays: [["1234", 9, 18.5]] },
  { name: "Chloé", desk: "lab", worksOvertime: true, stays: [["12345", 8.25, 17.5]] },
  {
    name: "Diego",
    desk: "reception",
    stays: [
      ["12345", 7.5, 11],
      ["12345", 11.75, 16.5],
    ],
  },
  {
    name: "Mei",
    desk: "open-space",
    stays: [
      ["12345", 9, 12.25],
      ["1234", 13.25, 20],
      ["5", 13.25, 18.25],
    ],
  },
];

export interface Meeting {
  readonly room: string;
  readonly title: string;
  readonly hours: Hours;
  /** Nobody comes to some meetings, so that the report has something to find. */
  readonly people: readonly string[];
}

export interface WeekPlan {
  readonly people: readonly Person[];
  readonly meetings: readonly Meeting[];
}

const TEAM = ["Ana", "Ben", "Chloé", "Mei"];
const BOOKINGS: readonly Omit<Meeting, "room">[] = [
  { title: "Planning", hours: ["1", 9.5, 11.5], people: TEAM },
  { title: "Workshop", hours: ["2", 10, 12], people: TEAM },
  { title: "Stand-up", hours: ["345", 9.5, 10], people: ["Ana", "Chloé", "Mei"] },
  { title: "Interview", hours: ["35", 11, 12], people: ["Ana", "Chloé"] },
  { title: "Budget", hours: ["4", 10.5, 12], people: [] },
  { title: "Call with a customer", hours: ["13", 15, 16], people: ["Ana", "Ben"] },
  { title: "Design review", hours: ["24", 14, 15.5], people: TEAM },
  { title: "Weekly review", hours: ["5", 15, 16.5], people: [] },
];
export const MEETINGS = BOOKINGS.map((booking) => ({ ...booking, room: "meeting-room" }));
const SMALL_WEEK: WeekPlan = { people: PEOPLE, meetings: MEETINGS };

/** People start their coffee one after the other. */
const LUNCH = { from: 12.5, to: 13.25 };
const COFFEE = { starts: [8.5, 10.25, 16], hours: 0.2, apart: 0.1, turns: 5 };

/** The room of each person; undefined for those who are out. */
export function placesAt(date: Date, week = SMALL_WEEK): readonly (string | undefined)[] {
  const hour = hourOf(date);
  const meetings = week.meetings.filter(({ hours }) => isWithin(hours, date, 0));

  return week.people.map(({ name, desk, breakRoom = "kitchen", isOnShift }, number) => {
    if (!isAtWork(week, number, date)) return undefined;
    if (isOnShift) return desk;

    const meeting = meetings.find(({ people }) => people.includes(name));
    if (meeting !== undefined) return meeting.room;

    const coffeeHour = hour - (number % COFFEE.turns) * COFFEE.apart;
    const isAtCoffee = COFFEE.starts.some(
      (start) => coffeeHour >= start && coffeeHour < start + COFFEE.hours,
    );
    return isAtCoffee || (hour >= LUNCH.from && hour < LUNCH.to) ? breakRoom : desk;
  });
}

/** Whether the person with this index is in the office. */
export function isAtWork({ people }: WeekPlan, number: number, date: Date): boolean {
  const { stays = [], isOnShift } = people[number] ?? {};
  const hoursLate = isOnShift ? 0 : ((date.getDate() * 7 + number * 5) % 9) / 24;
  return stays.some((stay) => isWithin(stay, date, hoursLate));
}

/** The first of these meetings that takes place at this time. */
export function meetingAt(date: Date, meetings: readonly Meeting[] = MEETINGS) {
  return meetings.find(({ hours }) => isWithin(hours, date, 0));
}

function isWithin([days, from, to]: Hours, date: Date, hoursLate: number): boolean {
  const hour = hourOf(date) - hoursLate;
  return hour >= from && hour < to && days.includes(`${date.getDay()}`);
}

/** The reception's Pi was unplugged on Thursday of last week, and on two days of last month. */
export function unpluggedDays(startMs: Millis): readonly string[] {
  const start = new Date(startMs);
  const year = start.getFullYear();
  const month = start.getMonth();
  const monday = start.getDate() - ((start.getDay() + 6) % 7);
  const days = [11, 12].map((day) => new Date(year, month - 1, day));
  return [...days, new Date(year, month, monday - 4)].map((day) => day.toDateString());
}

export function isWorkday(date: Date): boolean {
  return date.getDay() % 6 > 0;
}

/** The local time of day, from 0 to 24. */
export function hourOf(date: Date): number {
  return date.getHours() + date.getMinutes() / 60;
}
