import { SeededRandom } from "#base/random";
import type { Kind } from "#base/readings/kind";
import type { OutputKind } from "#base/readings/output";
import { HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { type SimulatedKind, SimulatedRoom } from "#firmware-bridge/sensors/simulated-office";
import { hourOf, placesAt } from "./habits.ts";

/** People come, go and change rooms at full minutes. */
const STEP_MS = MINUTE_MS;
const AIRING_MS = { before: HOUR_MS, after: 10 * MINUTE_MS };

/** A time in which a person was in the office. Without `untilMs`, she still is. */
interface Stay {
  readonly sinceMs: Millis;
  readonly untilMs: Millis | undefined;
}

/** The office's week around the start of the demo. */
export class OfficeDay {
  private latest = { atMs: Number.NaN, places: placesAt(new Date(0)) };

  constructor(readonly startMs: Millis) {}

  peopleIn(room: string, wallMs: Millis): number {
    return this.places(wallMs).filter((place) => place === room).length;
  }

  /** The room of each person; undefined for those who are out. */
  places(wallMs: Millis): readonly (string | undefined)[] {
    if (this.latest.atMs !== wallMs) {
      this.latest = { atMs: wallMs, places: placesAt(new Date(wallMs)) };
    }
    return this.latest.places;
  }

  /** The doors are open around the start, so that the demo never begins with a stuffy room. */
  areDoorsOpen(wallMs: Millis): boolean {
    return wallMs >= this.startMs - AIRING_MS.before && wallMs < this.startMs + AIRING_MS.after;
  }

  /** The latest stay of one of `PEOPLE` that began before `wallMs`. */
  lastStay(person: number, wallMs: Millis): Stay {
    const isIn = (atMs: Millis) => this.places(atMs)[person] !== undefined;
    const seenMs = firstMinuteWithout((atMs) => !isIn(atMs), wallMs, -STEP_MS);
    return {
      sinceMs: firstMinuteWithout(isIn, seenMs, -STEP_MS) + STEP_MS,
      untilMs: isIn(wallMs) ? undefined : seenMs,
    };
  }
}

/** Goes from the minute of `wallMs` in steps, which may be negative, until `holds` is false. */
function firstMinuteWithout(holds: (atMs: Millis) => boolean, wallMs: Millis, stepMs: Millis) {
  let atMs = wallMs - (wallMs % STEP_MS);
  while (holds(atMs)) atMs += stepMs;
  return atMs;
}

const CLIMATE_KINDS = ["temperature", "humidity", "co2", "motion"] as const;

interface RoomPlan {
  readonly warmth: number;
  readonly co2PerPersonPpm: number;
  readonly kinds: readonly (SimulatedKind | "count" | "energy")[];
}

const ORDINARY: RoomPlan = { warmth: 0, co2PerPersonPpm: 120, kinds: CLIMATE_KINDS };
const ROOM_PLANS: ReadonlyMap<string, RoomPlan> = new Map([
  // It has no heater, and must stay near its usual temperature at night.
  ["open-space", { warmth: 1.4, co2PerPersonPpm: 110, kinds: [...CLIMATE_KINDS, "sound"] }],
  // The room is small. With four people, its fan is not enough.
  ["meeting-room", { warmth: 0.2, co2PerPersonPpm: 450, kinds: [...CLIMATE_KINDS, "count"] }],
  ["kitchen", { warmth: 0.5, co2PerPersonPpm: 70, kinds: [...CLIMATE_KINDS, "sound", "energy"] }],
  // Only its heater makes it warm enough, so a higher target has an effect at any hour.
  ["lab", { ...ORDINARY, warmth: -3 }],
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
  measure(wallMs: Millis, outputs: readonly OutputKind[] = []): readonly DemoReading[] {
    const people = this.day.peopleIn(this.name, wallMs);
    const spanMs = wallMs - (this.atMs ?? wallMs);
    const door = this.day.areDoorsOpen(wallMs) ? (["open-door"] as const) : [];
    this.air.advance(spanMs, people, [...outputs, ...door]);
    this.energyKwh += ((PLUG_KW.standby + people * PLUG_KW.person) * spanMs) / HOUR_MS;
    this.atMs = wallMs;
    const hour = hourOf(new Date(wallMs));
    const measured = (kind: RoomPlan["kinds"][number]) => {
      if (kind === "count") return people;
      if (kind === "energy") return this.energyKwh;
      if (kind === "motion") return Math.sign(people);
      return this.air.measure(kind, hour);
    };
    return this.plan.kinds.map((kind) => ({
      sensor: `${this.name}-${sensorOf(kind)}`,
      kind,
      value: measured(kind),
    }));
  }
}
