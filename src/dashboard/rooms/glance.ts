import { KINDS } from "../../base/readings/kind.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import type { ThermostatDocument } from "../../office/thermostats/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import type { Texts } from "../texts/english.ts";
import { airQuality, roomName } from "../texts/format.ts";
import { appliedTarget } from "../thermostats/badge.tsx";
import { presenceOf } from "./presence.ts";

/** A room with a target is too warm or too cold this far from it. A guess. */
const OFF_TARGET_C = 2;

type Trouble = "stuffy" | "warm" | "cold" | "silent";

/** One part of the line that answers "how is the office" first. */
interface GlancePart {
  readonly tone: "trouble" | "fine" | "plain";
  readonly text: string;
}

/** For example "Meeting room is stuffy", "3 rooms free" and "5 people in". */
export function glanceParts(office: LiveOffice, texts: Texts): readonly GlancePart[] {
  const rooms = [...office.rooms.values()];
  const measured = rooms.filter(({ readings }) => Object.keys(readings).length > 0);
  if (measured.length === 0) return [];
  const troubleIn = (room: RoomDocument) => troubleOf(room, office.thermostats.get(room.room));
  const troubles = (["stuffy", "warm", "cold", "silent"] as const).flatMap((trouble) => {
    const [first, ...others] = measured.filter((room) => troubleIn(room) === trouble);
    if (first === undefined) return [];
    const text =
      others.length === 0
        ? texts.troubles[trouble].one(roomName(first.room))
        : texts.troubles[trouble].many(others.length + 1);
    return [{ tone: "trouble", text } as const];
  });
  const failing = [...office.outputs.values()].find(({ problem }) => problem);
  if (failing) troubles.push({ tone: "trouble", text: texts.checkDevice(failing.name) });
  return [
    ...(troubles.length > 0 ? troubles : [{ tone: "fine", text: texts.allFine } as const]),
    ...counts(rooms, office, texts).map((text) => ({ tone: "plain", text }) as const),
  ];
}

/** How many rooms are free and how many people are in, as far as anybody knows. */
function counts(
  rooms: readonly RoomDocument[],
  office: LiveOffice,
  texts: Texts,
): readonly string[] {
  const states = rooms.map((one) => presenceOf(one, office.bookings.get(one.room), texts)?.state);
  const free = states.filter((state) => state === "free").length;
  const people = [...office.people.values()];
  const inside = people.filter((person) => person.in).length;
  // Somebody without a registered phone may be in a room that is taken.
  const isAnybodySeen = rooms.some(({ occupancy }) => occupancy.occupied === true);
  const areAllAway = people.length > 0 && people.every((person) => person.in === false);
  const isPeopleKnown = inside > 0 || (areAllAway && !isAnybodySeen);
  return [
    ...(free > 0 || states.includes("taken") || states.includes("booked")
      ? [texts.roomsFree(free)]
      : []),
    ...(isPeopleKnown ? [texts.peopleIn(inside)] : []),
  ];
}

/** Whether all readings of a room are old. */
export function isSilent({ readings }: RoomDocument): boolean {
  const all = Object.values(readings);
  return all.length > 0 && all.every(({ stale }) => stale);
}

/** The worst problem of a room. */
export function troubleOf(
  room: RoomDocument,
  thermostat?: ThermostatDocument,
): Trouble | undefined {
  if (isSilent(room)) return "silent";
  const { co2, temperature } = room.readings;
  if (co2 !== undefined && !co2.stale && airQuality(Number(co2.value)) !== "fine") return "stuffy";
  if (typeof temperature?.value !== "number" || temperature.stale) return undefined;
  const target =
    thermostat?.preset === "saving" ? thermostat.saving : appliedTarget(room, thermostat);
  // A room that saves, or warms up after it, may be anywhere between the two temperatures.
  const isSaving = thermostat?.preset === "saving" || thermostat?.state === "early";
  const aims = isSaving ? [thermostat.saving, thermostat.usual] : [Number(target)];
  const comfort =
    typeof target === "number"
      ? { low: Math.min(...aims) - OFF_TARGET_C, high: Math.max(...aims) + OFF_TARGET_C }
      : KINDS.temperature.comfort;
  if (comfort === undefined) return undefined;
  if (temperature.value > comfort.high) return "warm";
  return temperature.value < comfort.low ? "cold" : undefined;
}
