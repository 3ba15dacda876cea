// The people and meetings of the large demo office, which adds to those of the small office.

import { roomKey } from "#base/text/room-name";
import { MEETINGS, type Meeting, PEOPLE, type Person, type WeekPlan } from "../habits.ts";

/** The people at each room's desks. */
const TEAMS = {
  Sales: ["Amara", "Jonas", "Lucía"],
  "Customer success": ["Priya", "Tom"],
  Facilities: ["Marek"],
  "Design studio": ["Ingrid", "Kofi"],
  "Platform team": ["Hiro", "Nadia", "Oscar"],
  "Mobile team": ["Elif", "Rui"],
  "Data team": ["Sofia", "Wei"],
  Product: ["Hannah"],
  "IT desk": ["Yusuf"],
  Finance: ["Greta", "Paulo"],
  Legal: ["Fatima"],
  "People team": ["Noah"],
  Marketing: ["Isla", "Mateo"],
  "Director's office": ["Vera"],
  Research: ["Arjun", "Zoe"],
};

/**
 * These rooms are staffed around the clock, so that the demo has occupied rooms with problems at
 * any hour. `from` is the hour at which a shift begins.
 */
const SHIFTS = [
  { from: 0, "Security desk": ["Viktor"], "Support centre": ["Leila", "Sam"] },
  { from: 8, "Security desk": ["Grace"], "Support centre": ["Emil", "Tara"] },
  { from: 16, "Security desk": ["Omar"], "Support centre": ["Bianca", "Kenji"] },
];
const SHIFT_HOURS = 8;

/** The rooms with a calendar, and the people who meet there. No one is listed for two rooms. */
export const MEETING_ROOMS = {
  Lisbon: TEAMS.Sales,
  Porto: TEAMS["Customer success"],
  Madrid: ["Marek", "Yusuf"],
  Oslo: TEAMS["Platform team"],
  Helsinki: [...TEAMS["Mobile team"], ...TEAMS["Design studio"]],
  Boardroom: [...TEAMS.Finance, "Vera", "Fatima"],
  Kyoto: TEAMS.Marketing,
  Nairobi: TEAMS.Research,
};
const TITLES = ["Team meeting", "Roadmap", "Customer call", "Retrospective", "Quarterly figures"];

/** The rooms without a calendar in which someone makes calls. They're listed three per floor. */
export const BOOTHS = {
  "Interview room": "Noah",
  "Visitor booth": "Diego",
  "Reading room": "Marek",
  "Focus room": "Sofia",
  "North booth": "Wei",
  "South booth": "Hannah",
  "Quiet room": "Zoe",
  "East booth": "Isla",
  "West booth": "Greta",
};
const CALL_STARTS = [10, 13.5, 16];

// The code below uses each index to cycle through a few choices, so that the routines vary.
// Times are in hours, such as 7.75 for 07:45. Days are digits, as in "12345" for Monday to Friday.
const dayWorkers = Object.entries(TEAMS)
  .flatMap(([room, names]) => names.map((name) => ({ name, desk: roomKey(room) })))
  .map((person, index): Person => {
    const from = 7.75 + (index % 4) * 0.5;
    const days = ["12345", "1234", "12345", "2345", "1245"][index % 5] ?? "";
    const breakRoom = ["coffee-corner", "roof-lounge", "pantry", "winter-garden"][index % 4] ?? "";
    return { ...person, breakRoom, stays: [[days, from, from + 8.5]] };
  });

const shiftWorkers = SHIFTS.flatMap(({ from, ...rooms }) =>
  Object.entries(rooms).flatMap(([room, names]) =>
    names.map((name): Person => {
      const stays = [["0123456", from, from + SHIFT_HOURS]] as const;
      return { name, desk: roomKey(room), stays, isOnShift: true };
    }),
  ),
);

// Each meeting room has a morning and an afternoon meeting, of 90 minutes each.
const bookings = Object.entries(MEETING_ROOMS).flatMap(([name, people], index) =>
  [9.5 + (index % 3) * 0.5, 14 + (index % 2) * 0.5].map((from, turn): Meeting => {
    const days = ["12345", "135", "1234", "245"][(index + turn) % 4] ?? "";
    const title = TITLES[(index + 2 * turn) % TITLES.length] ?? "";
    return { title, room: roomKey(name), hours: [days, from, from + 1.5], people };
  }),
);

// The booths of one floor are never in use at the same time, so each floor always has a free room.
const calls = Object.entries(BOOTHS).map(([name, person], index): Meeting => {
  const from = CALL_STARTS[index % CALL_STARTS.length] ?? 0;
  const hours = ["12345", from, from + 0.75] as const;
  return { title: "Call", room: roomKey(name), hours, people: [person] };
});

export const LARGE_WEEK: WeekPlan = {
  people: [...PEOPLE, ...dayWorkers, ...shiftWorkers],
  meetings: [...MEETINGS, ...bookings, ...calls],
};
