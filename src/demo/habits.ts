// The weekly routine of the people in the demo, in this computer's time zone. The sensors, phones,
// calendars and simulated history are all derived from it, so that they agree with each other.

import type { Millis } from "#base/time/time";

/** For example, `["12345", 8.5, 17]` is Monday to Friday, from 08:30 to 17:00. Sunday is 0. */
type Hours = readonly [days: string, from: number, to: number];

export interface Person {
  readonly name: string;
  readonly desk: string;
  /** The person's usual hours in the office. They shift by a few minutes from day to day. */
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
  /** The attendees. Some meetings have none, so that the report has unused bookings to find. */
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

const LUNCH = { from: 12.5, to: 13.25 };
/** Coffee breaks last for `hours`. People go in `turns` groups, which start `apart` hours apart. */
const COFFEE = { starts: [8.5, 10.25, 16], hours: 0.2, apart: 0.1, turns: 5 };

/** Returns the room that each person is in at this time, or undefined for those who are away. */
export function placesAt(date: Date, week = SMALL_WEEK): readonly (string | undefined)[] {
  const hour = hourOf(date);
  const meetings = week.meetings.filter(({ hours }) => isWithin(hours, date, 0));

  return week.people.map(({ name, desk, breakRoom = "kitchen", isOnShift }, personIndex) => {
    if (!isAtWork(week, personIndex, date)) return undefined;
    if (isOnShift) return desk;

    const meeting = meetings.find(({ people }) => people.includes(name));
    if (meeting !== undefined) return meeting.room;

    const coffeeHour = hour - (personIndex % COFFEE.turns) * COFFEE.apart;
    const isAtCoffee = COFFEE.starts.some(
      (start) => coffeeHour >= start && coffeeHour < start + COFFEE.hours,
    );
    return isAtCoffee || (hour >= LUNCH.from && hour < LUNCH.to) ? breakRoom : desk;
  });
}

/** Whether the person with this index is in the office. */
export function isAtWork({ people }: WeekPlan, personIndex: number, date: Date): boolean {
  const { stays = [], isOnShift } = people[personIndex] ?? {};
  // A delay of 0 to 20 minutes that looks random, but only depends on the day and the person.
  const hoursLate = isOnShift ? 0 : ((date.getDate() * 7 + personIndex * 5) % 9) / 24;
  return stays.some((stay) => isWithin(stay, date, hoursLate));
}

/** Returns the first of these meetings that is taking place at this time, if any. */
export function meetingAt(date: Date, meetings: readonly Meeting[] = MEETINGS) {
  return meetings.find(({ hours }) => isWithin(hours, date, 0));
}

function isWithin([days, from, to]: Hours, date: Date, hoursLate: number): boolean {
  const hour = hourOf(date) - hoursLate;
  return hour >= from && hour < to && days.includes(`${date.getDay()}`);
}

/**
 * Returns the days on which the reception's history has a gap, as if its Pi had been unplugged.
 * They are Thursday of last week and two days of last month, in the format of `toDateString`.
 */
export function unpluggedDays(startMs: Millis): readonly string[] {
  const start = new Date(startMs);
  const year = start.getFullYear();
  const month = start.getMonth();
  const daysSinceMonday = (start.getDay() + 6) % 7;
  const monday = start.getDate() - daysSinceMonday;
  const lastThursday = new Date(year, month, monday - 4);
  const days = [11, 12].map((day) => new Date(year, month - 1, day));
  return [...days, lastThursday].map((day) => day.toDateString());
}

export function isWorkday(date: Date): boolean {
  // Monday is 1, and Friday is 5.
  return date.getDay() >= 1 && date.getDay() <= 5;
}

/** Returns the local time of day in hours, from 0 to 24. */
export function hourOf(date: Date): number {
  return date.getHours() + date.getMinutes() / 60;
}
