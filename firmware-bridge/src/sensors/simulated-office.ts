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
/** The rise with one person and normal ventilation. */
const CO2_PER_PERSON_PPM = 160;
const CO2_LAG_MS = 12 * MINUTE_MS;
const HEAT_PER_PERSON_DEGC = 0.3;
const HEAT_LAG_MS = 25 * MINUTE_MS;
/** How long people stay, and how long a seat stays empty in a busy hour. Both are means. */
const STAY_MS = 7 * MINUTE_MS;
const ABSENCE_MS = 5 * MINUTE_MS;
/** A second, short day, so that people also come at night. */
const SHORT_DAY_MS = 20 * MINUTE_MS;
const SHORT_DAY_SHARE = 0.35;
/** The longest step of the simulation, and the number of steps in one call. */
const STEP_MS_MAX = 30 * SECOND_MS;
const STEPS_COUNT_MAX = 240;

interface RoomTraits {
  /** How much warmer it is than other rooms. */
  readonly warmth: number;
  /** The rise of CO2 with one person. More in a small room with bad ventilation. */
  readonly co2PerPersonPpm: number;
}

type Influence = ActuatorKind | "open-door";

/** These change a simulated room by this many °C in the end. */
const INFLUENCES_DEGC: Partial<Record<Influence, number>> = {
  heating: 8,
  cooling: -5,
};
/** The walls and the furniture have to follow too. */
const INFLUENCE_LAG_MS = 2 * HOUR_MS;
/** These leave this share of the CO2 that people add. */
const CO2_SHARES: Partial<Record<Influence, number>> = { ventilation: 0.4, "open-door": 0.18 };

/** The air, light and noise of a room, which depend on the people in it. */
export class SimulatedRoom {
  private people = 0;
  private co2 = CO2_OUTSIDE_PPM;
  private heat = 0;
  private influence = 0;
  private drift = 0;

  constructor(
    private readonly random: Random,
    private readonly traits: RoomTraits,
  ) {}

  /** These people have been in the room for this long, under these influences. */
  advance(spanMs: Millis, people: number, influences: readonly Influence[] = []): void {
    this.people = people;
    const share = Math.min(1, ...influences.map((one) => CO2_SHARES[one] ?? 1));
    const steady = CO2_OUTSIDE_PPM + people * share * this.traits.co2PerPersonPpm;
    this.co2 += (steady - this.co2) * (1 - Math.exp(-spanMs / CO2_LAG_MS));
    const pull = influences.reduce((sum, one) => sum + (INFLUENCES_DEGC[one] ?? 0), 0);
    this.influence += (pull - this.influence) * (1 - Math.exp(-spanMs / INFLUENCE_LAG_MS));
    const warm = people * HEAT_PER_PERSON_DEGC;
    this.heat += (warm - this.heat) * (1 - Math.exp(-spanMs / HEAT_LAG_MS));
    const hours = spanMs / HOUR_MS;
    this.drift += -this.drift * Math.min(1, hours) + 0.5 * Math.sqrt(hours) * this.noise();
    this.drift = Math.max(-2, Math.min(2, this.drift));
  }

  /** The value of a sensor, with noise. `hour` is the local time from 0 to 24. */
  measure(kind: SimulatedKind, hour: number): number {
    const noise = this.noise();
    const busy = this.people > 0;
    switch (kind) {
      case "temperature":
        return limited(this.temperature(hour) + 0.04 * noise, 10, 40, 2);
      case "humidity": {
        const humidity = 44 - 1.8 * (this.temperature(hour) - 21.5) + 0.6 * this.people;
        return limited(humidity + 3 * this.drift + 0.2 * noise, 5, 95, 1);
      }
      case "co2":
        return limited(this.co2 + 6 * noise, 400, 5_000, 0);
      case "sound": {
        const talk = busy ? 14 + 4 * Math.log2(this.people) + 3 * noise : noise;
        return limited(33 + talk, 25, 95, 1);
      }
      case "light": {
        const lamps = busy ? 320 : 0;
        return limited((350 * daylight(hour) + lamps + 2) * (1 + 0.02 * noise), 0, 5_000, 0);
      }
      case "motion":
        // People don't move all the time.
        return busy && this.random.next() < 1 - 0.4 ** this.people ? 1 : 0;
      case "leak":
        return 0;
    }
  }

  private temperature(hour: number): number {
    const day = 1.2 * Math.sin(((hour - 9) / 24) * 2 * Math.PI);
    return 21.5 + this.traits.warmth + day + this.heat + this.influence + 0.3 * this.drift;
  }

  /** Close to a normal distribution, from -3 to 3 (Irwin-Hall). */
  private noise(): number {
    let sum = 0;
    for (let draw = 0; draw < 3; draw++) sum += jittered(this.random, 1, 1) - 1;
    return sum;
  }
}

/** A room in which people come and go at random. */
export class SimulatedOffice {
  private people = 0;
  private readonly room: SimulatedRoom;
  /** The short days of rooms begin at different times. */
  private readonly phase: number;

  constructor(private readonly random: Random) {
    const warmth = 1.5 * (2 * random.next() - 1);
    this.room = new SimulatedRoom(random, { warmth, co2PerPersonPpm: CO2_PER_PERSON_PPM });
    this.phase = random.next();
  }

  /** `hour` is the local time from 0 to 24, `elapsedMs` the time since start. */
  advance(spanMs: Millis, hour: number, elapsedMs: Millis): void {
    const count = Math.min(STEPS_COUNT_MAX, Math.ceil(spanMs / STEP_MS_MAX));
    for (let step = 0; step < count; step++) this.step(spanMs / count, hour, elapsedMs);
  }

  measure(kind: SimulatedKind, hour: number): number {
    return this.room.measure(kind, hour);
  }

  private step(spanMs: Millis, hour: number, elapsedMs: Millis): void {
    const active = this.activity(hour, elapsedMs);
    const arrives = 1 - Math.exp((-spanMs / ABSENCE_MS) * active);
    const leaves = 1 - Math.exp((-spanMs / STAY_MS) * (1.5 - active));
    let change = 0;
    for (let seat = 0; seat < SEATS; seat++) {
      const taken = seat < this.people;
      if (this.random.next() < (taken ? leaves : arrives)) change += taken ? -1 : 1;
    }
    this.people += change;
    this.room.advance(spanMs, this.people);
  }

  /** How busy the room is, from 0 to 1. */
  private activity(hour: number, elapsedMs: Millis): number {
    const turn = elapsedMs / SHORT_DAY_MS + this.phase;
    const short = (1 + Math.sin(turn * 2 * Math.PI)) / 2;
    const long = officeHours(hour);
    return Math.max(SHORT_DAY_SHARE * short, long * (0.4 + 0.6 * short)) + 0.02;
  }
}

/** 0 at night and 1 in office hours, with soft edges and a lunch break. */
function officeHours(hour: number): number {
  const edge = (at: number) => 1 / (1 + Math.exp(-(hour - at) * 3));
  const lunch = 0.5 * Math.exp(-((hour - 12.5) ** 2) / 0.2);
  return Math.max(0, edge(8.5) - edge(18) - lunch);
}

function daylight(hour: number): number {
  return Math.max(0, Math.sin(((hour - 6) / 12) * Math.PI));
}

function limited(value: number, min: number, max: number, digits: number): number {
  return rounded(Math.min(max, Math.max(min, value)), digits);
}
