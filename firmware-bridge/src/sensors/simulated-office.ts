// A simple model of a room that produces believable readings without hardware. `SimulatedRoom`
// derives the air, light and noise from the number of people, and `SimulatedOffice` makes people
// come and go. The `simulated` platform reports the results.
//
// The numbers in the formulas are only meant to make the readings look plausible.

import type { Random } from "#base/random";
import { jittered } from "#base/random";
import type { ActuatorKind } from "#base/readings/actuator";
import type { Millis } from "#base/time/time";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { rounded } from "./filters/filter-stages.ts";

export const SIMULATED_KINDS = [
  "temperature",
  "humidity",
  "co2",
  "sound",
  "light",
  "motion",
  "leak",
] as const;
export type SimulatedKind = (typeof SIMULATED_KINDS)[number];
export const SIMULATED_KINDS_DEFAULT: readonly SimulatedKind[] = [
  "temperature",
  "humidity",
  "co2",
  "motion",
];

// The properties of the room. All are guesses, close to a meeting room of 40 m3.
const SEATS = 6;
const CO2_OUTSIDE_PPM = 420;
/** How much one person raises the CO2 level with normal ventilation. */
const CO2_PER_PERSON_PPM = 160;
const CO2_LAG_MS = 12 * MINUTE_MS;
const HEAT_PER_PERSON_DEGC = 0.3;
const HEAT_LAG_MS = 25 * MINUTE_MS;
/** The average time that a person stays, and that a seat stays empty during a busy hour. */
const STAY_MS = 7 * MINUTE_MS;
const ABSENCE_MS = 5 * MINUTE_MS;
/** A short activity cycle on top of the daily one, so that there is activity at night too. */
const SHORT_CYCLE_MS = 20 * MINUTE_MS;
const NIGHT_ACTIVITY_MAX = 0.35;
const BASE_ACTIVITY = 0.02;
/** Steps are at most this long, unless one call would then need more than `STEPS_COUNT_MAX`. */
const PREFERRED_STEP_MS = 30 * SECOND_MS;
const STEPS_COUNT_MAX = 240;

interface RoomTraits {
  /** How much warmer the room is than an average room, in °C. */
  readonly warmth: number;
  /** How much one person raises the CO2 level. It is higher in a small, badly ventilated room. */
  readonly co2PerPersonPpm: number;
}

/** A running actuator or an open door, either of which can change the air in the room. */
type Influence = ActuatorKind | "open-door";

/** How much each influence changes the temperature if it lasts long enough. */
const INFLUENCES_DEGC: Partial<Record<Influence, number>> = {
  heating: 8,
  cooling: -5,
};
/** Heating and cooling are slow, because the walls and furniture change temperature too. */
const INFLUENCE_LAG_MS = 2 * HOUR_MS;
/** The fraction of people's CO2 that remains in the room under each influence. */
const CO2_SHARES: Partial<Record<Influence, number>> = { ventilation: 0.4, "open-door": 0.18 };

/** The air, light and noise of a room, which depend on the people in it. */
export class SimulatedRoom {
  private people = 0;
  private co2 = CO2_OUTSIDE_PPM;
  private bodyHeatDegC = 0;
  /** How much heating and cooling have changed the temperature, in °C. */
  private influenceDegC = 0;
  /** A slow random variation from -2 to 2, which affects the temperature and the humidity. */
  private drift = 0;
  private readonly random: Random;
  private readonly traits: RoomTraits;

  constructor(random: Random, traits: RoomTraits) {
    this.random = random;
    this.traits = traits;
  }

  /** Simulates `spanMs` of time, during which each value moves towards its steady state. */
  advance(spanMs: Millis, people: number, influences: readonly Influence[] = []): void {
    this.people = people;

    const share = Math.min(1, ...influences.map((influence) => CO2_SHARES[influence] ?? 1));
    const steadyCo2 = CO2_OUTSIDE_PPM + people * share * this.traits.co2PerPersonPpm;
    this.co2 += (steadyCo2 - this.co2) * (1 - Math.exp(-spanMs / CO2_LAG_MS));

    const steadyInfluence = influences.reduce(
      (sum, influence) => sum + (INFLUENCES_DEGC[influence] ?? 0),
      0,
    );
    this.influenceDegC +=
      (steadyInfluence - this.influenceDegC) * (1 - Math.exp(-spanMs / INFLUENCE_LAG_MS));

    const steadyHeat = people * HEAT_PER_PERSON_DEGC;
    this.bodyHeatDegC += (steadyHeat - this.bodyHeatDegC) * (1 - Math.exp(-spanMs / HEAT_LAG_MS));

    // The drift is a random walk that is pulled back towards zero.
    const hours = spanMs / HOUR_MS;
    this.drift += -this.drift * Math.min(1, hours) + 0.5 * Math.sqrt(hours) * this.noise();
    this.drift = Math.max(-2, Math.min(2, this.drift));
  }

  /** Returns a noisy reading. `hour` is the local time, from 0 to 24. */
  measure(kind: SimulatedKind, hour: number): number {
    const noise = this.noise();
    const isOccupied = this.people > 0;
    switch (kind) {
      case "temperature":
        return clampAndRound(this.temperature(hour) + 0.04 * noise, 10, 40, 2);
      case "humidity": {
        const humidity = 44 - 1.8 * (this.temperature(hour) - 21.5) + 0.6 * this.people;
        return clampAndRound(humidity + 3 * this.drift + 0.2 * noise, 5, 95, 1);
      }
      case "co2":
        return clampAndRound(this.co2 + 6 * noise, 400, 5_000, 0);
      case "sound": {
        const talk = isOccupied ? 14 + 4 * Math.log2(this.people) + 3 * noise : noise;
        return clampAndRound(33 + talk, 25, 95, 1);
      }
      case "light": {
        const lamps = isOccupied ? 320 : 0;
        return clampAndRound((350 * daylight(hour) + lamps + 2) * (1 + 0.02 * noise), 0, 5_000, 0);
      }
      case "motion":
        // People don't move all the time.
        return isOccupied && this.random.next() < 1 - 0.4 ** this.people ? 1 : 0;
      case "leak":
        return 0;
    }
  }

  private temperature(hour: number): number {
    const dailySwingDegC = 1.2 * Math.sin(((hour - 9) / 24) * 2 * Math.PI);
    return (
      21.5 +
      this.traits.warmth +
      dailySwingDegC +
      this.bodyHeatDegC +
      this.influenceDegC +
      0.3 * this.drift
    );
  }

  /** Returns a roughly normally distributed number from -3 to 3 (Irwin-Hall distribution). */
  private noise(): number {
    let sum = 0;
    // Add up three uniform random numbers from -1 to 1.
    for (let draw = 0; draw < 3; draw++) sum += jittered(this.random, 1, 1) - 1;
    return sum;
  }
}

/** A room in which people come and go at random. */
export class SimulatedOffice {
  private people = 0;
  private readonly room: SimulatedRoom;
  /** Shifts the short activity cycle, so that rooms aren't all busy at the same time. */
  private readonly phase: number;
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
    const warmth = 1.5 * (2 * random.next() - 1);
    this.room = new SimulatedRoom(random, { warmth, co2PerPersonPpm: CO2_PER_PERSON_PPM });
    this.phase = random.next();
  }

  /** Simulates `spanMs` of time. `hour` is local (0 to 24), and `elapsedMs` is monotonic time. */
  advance(spanMs: Millis, hour: number, elapsedMs: Millis): void {
    const count = Math.min(STEPS_COUNT_MAX, Math.ceil(spanMs / PREFERRED_STEP_MS));
    for (let step = 0; step < count; step++) this.step(spanMs / count, hour, elapsedMs);
  }

  measure(kind: SimulatedKind, hour: number): number {
    return this.room.measure(kind, hour);
  }

  private step(spanMs: Millis, hour: number, elapsedMs: Millis): void {
    const active = this.activity(hour, elapsedMs);
    const arrivalChance = 1 - Math.exp((-spanMs / ABSENCE_MS) * active);
    const departureChance = 1 - Math.exp((-spanMs / STAY_MS) * (1.5 - active));

    let change = 0;
    for (let seat = 0; seat < SEATS; seat++) {
      const taken = seat < this.people;
      if (this.random.next() < (taken ? departureChance : arrivalChance)) change += taken ? -1 : 1;
    }
    this.people += change;
    this.room.advance(spanMs, this.people);
  }

  /** How busy the room is, from `BASE_ACTIVITY` to `1 + BASE_ACTIVITY`. */
  private activity(hour: number, elapsedMs: Millis): number {
    const turn = elapsedMs / SHORT_CYCLE_MS + this.phase;
    const shortCycle = (1 + Math.sin(turn * 2 * Math.PI)) / 2;
    const dailyCycle = officeHours(hour);
    const cyclic = Math.max(NIGHT_ACTIVITY_MAX * shortCycle, dailyCycle * (0.4 + 0.6 * shortCycle));
    return cyclic + BASE_ACTIVITY;
  }
}

/** Returns 0 at night and 1 during office hours, with smooth transitions and a dip for lunch. */
function officeHours(hour: number): number {
  const edge = (edgeHour: number) => 1 / (1 + Math.exp(-(hour - edgeHour) * 3));
  const lunch = 0.5 * Math.exp(-((hour - 12.5) ** 2) / 0.2);
  return Math.max(0, edge(8.5) - edge(18) - lunch);
}

function daylight(hour: number): number {
  return Math.max(0, Math.sin(((hour - 6) / 12) * Math.PI));
}

function clampAndRound(value: number, min: number, max: number, digits: number): number {
  return rounded(Math.min(max, Math.max(min, value)), digits);
}
