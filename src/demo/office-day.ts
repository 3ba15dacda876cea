// Simulates life in the demo's office. `OfficeDay` knows where each person is at any time, and
// `DemoRoom` turns that into the readings of one room.

import { SeededRandom } from "#base/random";
import type { ActuatorKind } from "#base/readings/actuator";
import type { Kind } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { nameOfRoomKey } from "#base/text/room-name";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { SimulatedRoom } from "#firmware-bridge/sensors/simulated-office";
import { hourOf, isAtWork, placesAt } from "./habits.ts";
import { COFFEE_POT, ORDINARY_AIR, type RoomPlan } from "./offices/plan.ts";
import { SMALL_OFFICE } from "./offices/small.ts";
import type { Wiring } from "./wiring.ts";

/** People only arrive, leave or change rooms on the minute. */
const STEP_MS = MINUTE_MS;
/** How long the doors are open before and after the demo's start. */
const AIRING_MS = { before: HOUR_MS, after: 10 * MINUTE_MS };
/** Overtime begins early enough for the lab to have warmed up when the demo starts. */
const OVERTIME_MS = { before: 2 * HOUR_MS, after: 4 * HOUR_MS };

/** A period that a person spent in the office. `untilMs` is undefined if they are still in. */
interface Stay {
  readonly sinceMs: Millis;
  readonly untilMs: Millis | undefined;
}

/** The weekly routine from habits.ts, adjusted so that some people are in when the demo starts. */
export class OfficeDay {
  /** Caches the last result of `places`. It starts with NaN, which matches no time. */
  private latest = { atMs: Number.NaN, places: placesAt(new Date(0)) };
  readonly startMs: Millis;
  readonly office;

  constructor(startMs: Millis, office = SMALL_OFFICE) {
    this.startMs = startMs;
    this.office = office;
  }

  peopleIn(room: string, wallMs: Millis): number {
    return this.places(wallMs).filter((place) => place === room).length;
  }

  /**
   * Returns the room that each person is in, or undefined for those who are away. Here and below, a
   * person is an index into `office.people`.
   */
  places(wallMs: Millis): readonly (string | undefined)[] {
    const atMs = wallMs - (wallMs % STEP_MS);
    if (this.latest.atMs !== atMs) {
      const usual = placesAt(new Date(atMs), this.office);
      const places = usual.map((place, person) => place ?? this.overtimeDesk(person, atMs));
      this.latest = { atMs, places };
    }
    return this.latest.places;
  }

  /** The doors are open around the start, so that the demo never begins with a stuffy room. */
  areDoorsOpen(wallMs: Millis): boolean {
    return this.isAroundStart(wallMs, AIRING_MS);
  }

  /** Returns a person's latest stay that began before `wallMs`. */
  lastStay(person: number, wallMs: Millis): Stay {
    const isIn = (atMs: Millis) =>
      isAtWork(this.office, person, new Date(atMs)) ||
      this.overtimeDesk(person, atMs) !== undefined;
    // Search backwards for the last minute in the office, and from there for the arrival.
    const seenMs = firstMinuteWithout((atMs) => !isIn(atMs), wallMs, -STEP_MS);
    return {
      sinceMs: firstMinuteWithout(isIn, seenMs, -STEP_MS) + STEP_MS,
      untilMs: isIn(wallMs) ? undefined : seenMs,
    };
  }

  /** Returns the room in which a person is working overtime at this time, if any. */
  private overtimeDesk(person: number, wallMs: Millis): string | undefined {
    const { desk, worksOvertime } = this.office.people[person] ?? {};
    return worksOvertime && this.isAroundStart(wallMs, OVERTIME_MS) ? desk : undefined;
  }

  private isAroundStart(wallMs: Millis, span: { before: Millis; after: Millis }): boolean {
    return wallMs >= this.startMs - span.before && wallMs < this.startMs + span.after;
  }
}

/**
 * Returns the first minute for which `condition` is false, searching from `wallMs` in steps of
 * `stepMs`. A negative step searches backwards.
 */
function firstMinuteWithout(condition: (atMs: Millis) => boolean, wallMs: Millis, stepMs: Millis) {
  let atMs = wallMs - (wallMs % STEP_MS);
  while (condition(atMs)) atMs += stepMs;
  return atMs;
}

/** The sensor that measures each kind. Its device's ID is the room's key, a dash and this word. */
const SENSORS: Partial<Record<Kind, string>> = {
  motion: "motion",
  sound: "noise",
  count: "door",
  contact: "door",
  energy: "plug",
  [COFFEE_POT]: "scale",
};
export const sensorOf = (kind: Kind) => SENSORS[kind] ?? "climate";

/** The coffee machine's power on standby, and its extra power for each person in the room. */
const PLUG_KW = { standby: 0.03, person: 0.15 };
/** The pot is refilled when it is empty. Each person in the room drinks this much per hour. */
const COFFEE_G = { full: 1_200, person: 400 };
/** The air pressure rises and falls with the weather. */
const WEATHER = { meanHpa: 1_014, swingHpa: 8, periodMs: 5 * DAY_MS };

type DemoKind = RoomPlan["kinds"][number] | "pressure" | "contact";

/** `sensor` is the ID of the device that took the reading. */
export type DemoReading = Pick<Reading, "sensor" | "kind" | "value">;

/** A simulated room, whose air responds to the people in it and to its actuators. */
export class DemoRoom {
  readonly plan: RoomPlan;
  /** The id of the device that measures each kind. */
  readonly sensors: ReadonlyMap<DemoKind, string>;
  /** The last measured temperature, in °C. */
  temperature = Number.NaN;
  private readonly air: SimulatedRoom;
  private atMs: Millis | undefined;
  private energyKwh = 0;
  private drunkG = 0;
  readonly day: OfficeDay;
  readonly name: string;
  readonly wiring: Wiring | undefined;

  /**
   * `name` is the room's key, and `wiring` describes the emulated sensor chips of its Pi. In a room
   * without `wiring`, all readings are pushed to the Pi's API.
   */
  constructor(day: OfficeDay, name: string, seed: number, wiring?: Wiring) {
    this.day = day;
    this.name = name;
    this.wiring = wiring;
    const planned = day.office.rooms.find(({ key }) => key === name);
    this.plan = planned ?? { ...ORDINARY_AIR, key: name, name: nameOfRoomKey(name) };
    this.air = new SimulatedRoom(new SeededRandom(seed), this.plan);

    const kinds: DemoKind[] = [...this.plan.kinds];
    if (wiring) kinds.push("pressure");
    if (wiring && this.plan.hasDoorContact) kinds.push("contact");
    const idOf = (kind: Kind) => wiring?.chipIdOf(kind) ?? `${name}-${sensorOf(kind)}`;
    this.sensors = new Map(kinds.map((kind) => [kind, idOf(kind)]));
  }

  /**
   * Advances the simulation to `wallMs`, and returns the readings. The time must not go backwards
   * between calls. `actuators` lists the kinds of actuator that have been on since the last call.
   */
  measure(wallMs: Millis, actuators: readonly ActuatorKind[] = []): readonly DemoReading[] {
    const people = this.day.peopleIn(this.name, wallMs);
    const spanMs = wallMs - (this.atMs ?? wallMs);
    const isAired = this.day.areDoorsOpen(wallMs) && !this.plan.isNeverAired;
    const door = isAired ? (["open-door"] as const) : [];

    this.air.advance(spanMs, people, [...actuators, ...door]);
    this.energyKwh += ((PLUG_KW.standby + people * PLUG_KW.person) * spanMs) / HOUR_MS;
    this.drunkG += (people * COFFEE_G.person * spanMs) / HOUR_MS;
    this.atMs = wallMs;

    const hour = hourOf(new Date(wallMs));
    const measured = (kind: DemoKind) => {
      if (kind === "pressure") return pressureAt(wallMs);
      // The door is open while someone is in the room. A closed contact has the value 1.
      if (kind === "contact") return people === 0 ? 1 : 0;
      if (kind === "count") return people;
      if (kind === "energy") return this.energyKwh;
      if (kind === COFFEE_POT) return Math.round(COFFEE_G.full - (this.drunkG % COFFEE_G.full));
      if (kind === "motion") return people > 0 ? 1 : 0;
      return this.air.measure(kind, hour);
    };

    const readings = [...this.sensors].map(([kind, sensor]) => ({
      sensor,
      kind,
      value: measured(kind),
    }));

    this.temperature = readings.find(({ kind }) => kind === "temperature")?.value ?? Number.NaN;
    return readings;
  }
}

function pressureAt(wallMs: Millis): number {
  return WEATHER.meanHpa + WEATHER.swingHpa * Math.sin((2 * Math.PI * wallMs) / WEATHER.periodMs);
}
