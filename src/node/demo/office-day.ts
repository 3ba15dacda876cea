import {
  type SimulatedKind,
  SimulatedRoom,
} from "../../../firmware-bridge/src/sensors/simulated-office.ts";
import { SeededRandom } from "../../base/random.ts";
import type { Kind } from "../../base/readings/kind.ts";
import type { OutputKind } from "../../base/readings/output.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "../../base/time/time.ts";
import { habitAt, hourOf } from "./habits.ts";

/** The people of the demo. The first three are in the meeting. */
export const PEOPLE = [
  { name: "Ana", desk: "open-space" },
  { name: "Ben", desk: "open-space" },
  { name: "Chloé", desk: "lab" },
  { name: "Diego", desk: "reception" },
  { name: "Mei", desk: "open-space" },
] as const;
const MEETING_PEOPLE = 3;
/** A meeting began 40 minutes before the demo, so its room is stuffy from the start. */
const MEETING_MINUTES = 90;
const MEETING_EVERY_MINUTES = 120;
const MEETING_BEFORE_MINUTES = 40;
const COFFEE_MINUTES = 5;
/** Every 12 minutes, each of the two others goes out for 4. */
const WALK_EVERY_MINUTES = 12;
const WALK_MINUTES = 4;
const WALK_FIRST_MINUTES = 2;
/** Somebody is in at these hours. A demo that starts at another time moves its day. */
const BUSY_HOURS = { from: 10.5, to: 16.5 } as const;
const START_HOUR = 8;
const DAY_HOURS = 24;

/** Where the people of the demo are, from a day before its start on. Before, rooms have habits. */
export class OfficeDay {
  private readonly shiftMs: Millis;
  private latest: { readonly atMs: Millis; readonly places: readonly (string | undefined)[] };

  constructor(readonly startMs: Millis) {
    this.shiftMs = shiftHours(hourOf(new Date(startMs))) * HOUR_MS;
    this.latest = { atMs: startMs, places: this.placesAt(startMs) };
  }

  /** The time of day in the office, from 0 to 24. */
  hourAt(wallMs: Millis): number {
    return hourOf(this.dateAt(wallMs));
  }

  peopleIn(room: string, wallMs: Millis): number {
    if (this.isHabitual(wallMs)) return habitAt(room, new Date(wallMs))?.[3] ?? 0;
    return this.places(wallMs).filter((place) => place === room).length;
  }

  /** The meeting that runs at the start is number 0. */
  meeting(number: number): { readonly fromMs: Millis; readonly minutes: number } {
    const minutes = number * MEETING_EVERY_MINUTES - MEETING_BEFORE_MINUTES;
    return { fromMs: this.startMs + minutes * MINUTE_MS, minutes: MEETING_MINUTES };
  }

  isHabitual(wallMs: Millis): boolean {
    return wallMs < this.startMs - DAY_MS;
  }

  /** The room of each person; undefined for those who are out. */
  places(wallMs: Millis): readonly (string | undefined)[] {
    if (this.latest.atMs !== wallMs) {
      this.latest = { atMs: wallMs, places: this.placesAt(wallMs) };
    }
    return this.latest.places;
  }

  /** For how long each person had been at work when the demo started. */
  presentMs(): readonly Millis[] {
    const date = this.dateAt(this.startMs);
    return PEOPLE.map((_, person) =>
      Math.round((hourOf(date) - START_HOUR - hoursLate(date, person)) * HOUR_MS),
    );
  }

  private placesAt(wallMs: Millis): readonly (string | undefined)[] {
    const date = this.dateAt(wallMs);
    const hour = hourOf(date);
    const minutes = (wallMs - this.startMs) / MINUTE_MS;
    return PEOPLE.map(({ desk }, person) => {
      const late = hoursLate(date, person);
      if (hour < START_HOUR + late || hour > 17 + 2 * late) return undefined;
      return placeAtWork(person, minutes, hour) ?? desk;
    }).map((place) => (place === OUT ? undefined : place));
  }

  private dateAt(wallMs: Millis): Date {
    return new Date(this.isHabitual(wallMs) ? wallMs : wallMs + this.shiftMs);
  }
}

/** Not everybody arrives at the same minute each day. */
function hoursLate(date: Date, person: number): number {
  return ((date.getDate() * 7 + person * 5) % 9) / 10;
}

const OUT = "out";

/** Undefined: at the desk. `minutes` counts from the start of the demo. */
function placeAtWork(person: number, minutes: number, hour: number): string | undefined {
  if (person < MEETING_PEOPLE) {
    const inMeeting = modulo(minutes + MEETING_BEFORE_MINUTES, MEETING_EVERY_MINUTES);
    if (inMeeting < MEETING_MINUTES) return "meeting-room";
  } else {
    const first = WALK_FIRST_MINUTES + (person - MEETING_PEOPLE) * (WALK_EVERY_MINUTES / 2);
    if (modulo(minutes - first, WALK_EVERY_MINUTES) < WALK_MINUTES) return OUT;
  }
  const isAtLunch = hour > 12.5 && hour < 13;
  const isAtCoffee = modulo(Math.floor(minutes / COFFEE_MINUTES) * 7 + person * 3, 11) === 1;
  return isAtLunch || isAtCoffee ? "kitchen" : undefined;
}

const CLIMATE_KINDS = ["temperature", "humidity", "co2", "motion"] as const;

interface RoomPlan {
  readonly warmth: number;
  readonly co2PerPersonPpm: number;
  readonly kinds: readonly (SimulatedKind | "count" | "energy")[];
}

const ORDINARY: RoomPlan = { warmth: 0, co2PerPersonPpm: 120, kinds: CLIMATE_KINDS };
const ROOM_PLANS: ReadonlyMap<string, RoomPlan> = new Map([
  ["open-space", { warmth: 0.2, co2PerPersonPpm: 90, kinds: [...CLIMATE_KINDS, "sound"] }],
  // Three people in a small room with a closed window.
  ["meeting-room", { warmth: 0.2, co2PerPersonPpm: 230, kinds: [...CLIMATE_KINDS, "count"] }],
  ["kitchen", { warmth: 0.5, co2PerPersonPpm: 70, kinds: [...CLIMATE_KINDS, "sound", "energy"] }],
  ["lab", { ...ORDINARY, warmth: -0.8 }],
  ["reception", { warmth: -0.3, co2PerPersonPpm: 100, kinds: [...CLIMATE_KINDS, "sound"] }],
]);

/** The sensor that measures a kind. Its id is that of its room, a dash, and this word. */
const SENSORS: Partial<Record<Kind, string>> = {
  motion: "motion",
  sound: "noise",
  count: "door",
  energy: "plug",
};
const sensorOf = (kind: Kind) => SENSORS[kind] ?? "climate";

/** The coffee machine takes this much on standby, and this much more for each person. */
const PLUG_KW = { standby: 0.03, person: 0.15 };

export interface DemoReading {
  /** The id of its device. */
  readonly sensor: string;
  readonly kind: Kind;
  readonly value: number;
}

export class DemoRoom {
  private readonly plan: RoomPlan;
  private readonly air: SimulatedRoom;
  private atMs: Millis | undefined;
  private energyKwh = 0;

  constructor(
    private readonly day: OfficeDay,
    readonly name: string,
    seed: number,
  ) {
    this.plan = ROOM_PLANS.get(name) ?? ORDINARY;
    this.air = new SimulatedRoom(new SeededRandom(seed), this.plan);
  }

  /** Such as "climate" and "motion". */
  get sensors(): readonly string[] {
    return [...new Set(this.plan.kinds.map(sensorOf))];
  }

  /**
   * The values at this time, which must not be before that of the last call. `outputs`: what has
   * been on since then.
   */
  measure(wallMs: Millis, outputs?: readonly OutputKind[]): readonly DemoReading[] {
    const people = this.day.peopleIn(this.name, wallMs);
    const spanMs = wallMs - (this.atMs ?? wallMs);
    this.air.advance(spanMs, people, outputs);
    this.energyKwh += ((PLUG_KW.standby + people * PLUG_KW.person) * spanMs) / HOUR_MS;
    this.atMs = wallMs;
    const hour = this.day.hourAt(wallMs);
    const measured = (kind: RoomPlan["kinds"][number]) => {
      if (kind === "count") return people;
      if (kind === "energy") return this.energyKwh;
      // One reading stands for half an hour there, in which somebody moves for sure.
      if (kind === "motion" && this.day.isHabitual(wallMs)) return Math.sign(people);
      return this.air.measure(kind, hour);
    };
    return this.plan.kinds.map((kind) => ({
      sensor: `${this.name}-${sensorOf(kind)}`,
      kind,
      value: measured(kind),
    }));
  }
}

/** The smallest shift to a time at which the office is busy. */
function shiftHours(hour: number): number {
  const { from, to } = BUSY_HOURS;
  if (hour >= from && hour <= to) return 0;
  const [later, earlier] = [from - hour, to - hour].map((shift) => modulo(shift, DAY_HOURS));
  const back = (earlier ?? 0) - DAY_HOURS;
  return (later ?? 0) < -back ? (later ?? 0) : back;
}

function modulo(value: number, by: number): number {
  return ((value % by) + by) % by;
}
