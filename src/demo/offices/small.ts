// The default demo office, which has five rooms and five people.
//
// A room's `warmth` is how many °C warmer it is than an average room, and its `place` is its
// position on the floor plan. `plan.ts` describes the other fields.

import { SECOND_MS } from "#base/time/time";
import { MEETINGS, PEOPLE } from "../habits.ts";
import { CLIMATE_KINDS, COFFEE_POT, type OfficePlan, ORDINARY_AIR } from "./plan.ts";
import { FLOOR_PLANS, PLACES } from "./small-floors.ts";

/** The heater that `heater-plug.ts` simulates. */
export const HEATER = { id: "heater", room: "lab" };
/** The air conditioner that `air-conditioner.ts` simulates. */
export const AIR_CONDITIONER = { id: "air-conditioner", room: "open-space" };
/** A MAC address from the range that is reserved for documentation (RFC 7042). */
export const WINDOW_MAC = "00:00:5e:00:53:a0";

export const SMALL_OFFICE: OfficePlan = {
  people: PEOPLE,
  meetings: MEETINGS,
  pictures: FLOOR_PLANS,
  hosts: [],
  readingMs: 5 * SECOND_MS,
  ecoDegC: 16,
  // The simulated history begins on the first day of the previous month.
  pastFrom: (start) => new Date(start.getFullYear(), start.getMonth() - 1),
  rooms: [
    {
      key: "open-space",
      name: "Open space",
      place: PLACES["open-space"],
      // This room has no heater, so it has to stay near its comfort temperature at night by itself.
      warmth: 1.4,
      co2PerPersonPpm: 110,
      kinds: [...CLIMATE_KINDS, "sound"],
      actuator: { id: AIR_CONDITIONER.id, kind: "cooling", comfort: 23 },
    },
    {
      key: "meeting-room",
      name: "Meeting room",
      place: PLACES["meeting-room"],
      warmth: 0.2,
      // The room is small. With four people, its fan is not enough.
      co2PerPersonPpm: 450,
      kinds: [...CLIMATE_KINDS, "count"],
      isBookable: true,
      seats: 8,
      hasCalendar: true,
      actuator: { id: "fan", kind: "ventilation", switchName: "Fan" },
    },
    {
      key: "kitchen",
      name: "Kitchen",
      place: PLACES.kitchen,
      warmth: 0.5,
      co2PerPersonPpm: 70,
      kinds: [...CLIMATE_KINDS, "sound", "energy", COFFEE_POT],
      window: { id: "window", name: "Window", mac: WINDOW_MAC, battery: 86 },
    },
    {
      ...ORDINARY_AIR,
      key: "lab",
      name: "Lab",
      place: PLACES.lab,
      // The lab is too cold without its heater, so raising the target has an effect at any hour.
      warmth: -3,
      isBookable: true,
      seats: 4,
      // The thermostat has just been turned up, so the heater is running when the demo starts.
      actuator: { id: HEATER.id, kind: "heating", comfort: 22.5, formerComfort: 21 },
    },
    {
      key: "reception",
      name: "Reception",
      place: PLACES.reception,
      warmth: -0.3,
      co2PerPersonPpm: 100,
      hasDoorContact: true,
      kinds: [...CLIMATE_KINDS, "sound"],
    },
  ],
};
