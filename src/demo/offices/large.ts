// The demo office for `--large`. It extends the small office to 60 rooms on three floors, with 40
// people.

import { roomKey } from "#base/text/room-name";
import { SECOND_MS } from "#base/time/time";
import { drawFloor, FLOORS, middleOf } from "./large-floors.ts";
import { BOOTHS, LARGE_WEEK, MEETING_ROOMS } from "./large-week.ts";
import { type HostPlan, type OfficePlan, ORDINARY_AIR, type RoomPlan } from "./plan.ts";
import { SMALL_OFFICE } from "./small.ts";

/** The problems that the office shows on purpose, besides its low batteries. */
const STAGED: Readonly<Record<string, Partial<RoomPlan>>> = {
  "Server room": { warmth: 6.5 },
  "Security desk": { warmth: -5 },
  "Support centre": { co2PerPersonPpm: 440, isNeverAired: true },
};

/** These rooms are so cool that their heaters also run every night. */
const HEATED = [
  ...["Showroom", "Lisbon", "Porto", "Sales", "Facilities", "Workshop"],
  ...["Design studio", "Oslo", "Platform team", "Mobile team", "Data team", "Library"],
  ...["Finance", "Legal", "Marketing", "Boardroom", "Director's office", "Winter garden"],
];

/** The rooms with a window contact, and its battery level in percent. Four batteries are low. */
const WINDOWS = Object.entries({
  Lisbon: 9,
  Sales: 72,
  Workshop: 95,
  "Design studio": 12,
  Oslo: 64,
  Library: 5,
  Finance: 81,
  Boardroom: 10,
  Marketing: 47,
});

/** A complete report of last week needs up to two weeks of history. */
const PAST_DAYS = 14;

/**
 * Plans a room. Its index on the floor only serves to vary the numbers. The comfort temperature is
 * 21 or 21.5 °C, the extra warmth is -0.3 to 0.6 °C, and each person adds 65 to 80 ppm of CO₂.
 */
function planRoom(name: string, index: number): RoomPlan {
  const key = roomKey(name);
  const hasCalendar = name in MEETING_ROOMS;
  const heater = {
    id: `${key}-heater`,
    switchName: `${name} heater`,
    comfort: 21 + (index % 2) / 2,
  };
  return {
    ...ORDINARY_AIR,
    key,
    name,
    warmth: ((index * 7) % 10) / 10 - 0.3,
    co2PerPersonPpm: 65 + (index % 4) * 5,
    hasCalendar,
    isBookable: hasCalendar || name in BOOTHS,
    ...(hasCalendar && { seats: 4 + (index % 3) * 4 }),
    ...(name in BOOTHS && { seats: 1 }),
    ...(HEATED.includes(name) && { warmth: -2.5, actuator: { ...heater, kind: "heating" } }),
    ...windowOf(name),
    ...STAGED[name],
  };
}

function windowOf(name: string): Pick<RoomPlan, "window"> {
  const index = WINDOWS.findIndex(([room]) => room === name);
  const [, battery] = WINDOWS[index] ?? [];
  if (battery === undefined) return {};

  const mac = `00:00:5e:00:53:f${index}`;
  return { window: { id: `${roomKey(name)}-window`, name: `${name} window`, mac, battery } };
}

const rooms = Object.entries(FLOORS).flatMap(([floor, names]) =>
  names.map((name, index) => {
    const plan = SMALL_OFFICE.rooms.find((room) => room.name === name) ?? planRoom(name, index);
    return { ...plan, place: { floor, ...middleOf(index) } };
  }),
);

const LAPTOPS = [
  ["macbook", "Apple, Inc."],
  ["thinkpad", "Lenovo"],
  ["latitude", "Dell Inc."],
] as const;
const laptops = LARGE_WEEK.people.map(({ name }, owner): HostPlan => {
  const [model, maker] = LAPTOPS[owner % LAPTOPS.length] ?? LAPTOPS[0];
  return { name: `${roomKey(name)}-${model}`, maker, owner };
});

// These helpers create hosts with names such as "printer-floor-2" and "screen-lisbon".
const named = (maker: string, names: readonly string[]) => names.map((name) => ({ name, maker }));
const onEachFloor = (...stems: readonly string[]) =>
  stems.flatMap((stem) => Object.keys(FLOORS).map((floor) => `${stem}-floor-${floor}`));
const inMeetingRooms = (stem: string) =>
  Object.keys(MEETING_ROOMS).map((room) => `${stem}-${roomKey(room)}`);

export const LARGE_OFFICE: OfficePlan = {
  ...LARGE_WEEK,
  // The small office's rooms come first, so that the Pis are in the same rooms in both offices.
  rooms: [
    ...SMALL_OFFICE.rooms.flatMap(({ key }) => rooms.filter((room) => room.key === key)),
    ...rooms.filter((room) => !SMALL_OFFICE.rooms.some(({ key }) => key === room.key)),
  ],
  pictures: Object.fromEntries(
    Object.entries(FLOORS).map(([floor, names]) => [floor, drawFloor(names)]),
  ),
  hosts: [
    ...laptops,
    ...named("Ubiquiti Inc", onEachFloor("wifi-north", "wifi-south", "wifi-east", "switch")),
    ...named("HP Inc.", onEachFloor("printer", "scanner")),
    ...named("Axis Communications AB", onEachFloor("camera", "door-lock")),
    ...named("Samsung Electronics Co.,Ltd", inMeetingRooms("screen")),
    ...named("Logitech", inMeetingRooms("webcam")),
    ...named("Yealink", inMeetingRooms("phone")),
    ...named("Dell Inc.", ["build-server", "file-server", "backup-server", "test-server"]),
    ...named("Sonos, Inc.", ["speaker-gym", "speaker-roof-lounge", "speaker-showroom"]),
  ],
  readingMs: 30 * SECOND_MS,
  ecoDegC: 19.5,
  pastFrom: (start) => new Date(start.getFullYear(), start.getMonth(), start.getDate() - PAST_DAYS),
};
