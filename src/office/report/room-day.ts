// Turns the history of one room and one UTC day into flags for each minute. It reads nothing of
// the present: only series, and the terms of that day.

import type { Kind } from "#base/readings/kind";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { endOfDay } from "#base/time/week";
import { channelOf, deviceOfSensor } from "../devices/shared/device-id.ts";
import type { ChartSteps, StepFigure } from "../history/chart-steps.ts";
import type { Charts, Span } from "../history/charts.ts";
import type { SeriesName } from "../history/storage/segment.ts";
import { pastOccupancy } from "../rooms/occupancy.ts";
import { sideOf } from "../thermostats/comfort.ts";
import { type TemperaturePart, temperatureParts } from "./temperatures.ts";
import { OFFICE, ruleFrom, type Terms } from "./terms.ts";

/** Flags of a minute: a sensor could tell this. */
export const KNOWN = {
  use: 1,
  air: 2,
  temperature: 4,
  heating: 8,
  cooling: 16,
  booked: 32,
  energy: 64,
};
/** Flags of a minute: this was so. `working` is not stored: it belongs to the local day. */
export const WAS = {
  used: 1 << 7,
  empty: 1 << 8,
  badAir: 1 << 9,
  warm: 1 << 10,
  cold: 1 << 11,
  heating: 1 << 12,
  cooling: 1 << 13,
  booked: 1 << 14,
  working: 1 << 15,
};

export interface RoomDay {
  /** Consecutive minutes with the same flags. `end` counts from midnight and is exclusive. */
  readonly runs: readonly (readonly [end: number, flags: number])[];
  /** Watt-hours in each quarter of an hour. Empty without a meter. */
  readonly wh: readonly number[];
  readonly temperatures: readonly TemperaturePart[];
}

/** Days begin at a full quarter of an hour in all time zones. */
export const QUARTER_MINUTES = 15;
/** People who were counted in before midnight are still there for this long. */
export const BEFORE_MS = 4 * HOUR_MS;
/** The place of the day's first minute in `Minutes`. */
const MIDNIGHT = BEFORE_MS / MINUTE_MS;
/** A meter that rises faster than 30 kW was replaced. */
const KWH_PER_MINUTE_MAX = 0.5;
/** A meter that repeats its total may be this far behind. Before that, it stood still. */
const LAG_MINUTES_MAX = 60;

/** The terms that decide the flags of a room in a span. */
export function termsOfDay(terms: Terms, room: string, [dayMs, toMs]: Span) {
  const span = [dayMs - BEFORE_MS, toMs] as const;
  return {
    halfLife: terms.during("half-life", OFFICE, span),
    limits: terms.during("limits", room, span),
    sensors: terms.during("sensors", room, span),
  };
}

export interface DaySources {
  readonly charts: Pick<Charts, "steps" | "excluded">;
  readonly room: string;
  /** Those of the room. */
  readonly series: readonly SeriesName[];
  readonly terms: ReturnType<typeof termsOfDay>;
  /** Begins at midnight and ends at a full minute. */
  readonly span: Span;
  /** The office's time zone on that day. */
  readonly zone: string;
  /** Whether a minute, counted from midnight, is left out of `RoomDay.temperatures`. */
  skipsTemperature?(minute: number): boolean;
}

export async function roomDay(sources: DaySources): Promise<RoomDay> {
  const day = new DayMinutes(sources);
  await markUse(day);
  await markClimate(day);
  await markEquipment(day);
  const wh = await countEnergy(day);
  return { runs: day.runs(), wh, temperatures: await sumTemperatures(day) };
}

/**
 * Only the use, heating and cooling of a room, and its setpoint in °C for each minute (NaN: none).
 * The span may begin at any full minute, and the minutes count from there.
 */
export async function roomActivity(sources: DaySources) {
  const day = new DayMinutes(sources);
  await markUse(day);
  await markEquipment(day);
  // The mean of a minute with a change would be a target that never applied.
  const setpoints = (await day.ofRoom("setpoint", "max")).subarray(MIDNIGHT);
  return { runs: day.runs(), setpoints };
}

/** One value for each minute from `DayMinutes.fromMs` on. NaN where none is known. */
type Minutes = Float64Array;

/** The flags of a day while they are set, and its readings. Minutes count from `fromMs`. */
class DayMinutes {
  private readonly fromMs: Millis;
  private readonly toMs: Millis;
  private readonly flags: Uint16Array;
  /** By kind and first minute, so that several figures need only one read. */
  private readonly steps = new Map<string, ChartSteps>();

  constructor(readonly sources: DaySources) {
    this.fromMs = sources.span[0] - BEFORE_MS;
    this.toMs = sources.span[1];
    this.flags = new Uint16Array(this.minuteFrom(this.toMs));
  }

  /** The first minute that begins at this time or later. */
  minuteFrom(atMs: Millis): number {
    return Math.ceil((atMs - this.fromMs) / MINUTE_MS);
  }

  timeOf(minute: number): Millis {
    return this.fromMs + minute * MINUTE_MS;
  }

  mark(minute: number, flags: number): void {
    this.flags[minute] = (this.flags[minute] ?? 0) | flags;
  }

  /** Marks each minute of a span that has a value. */
  markAll(values: Minutes, span: Span, flagsOf: (value: number) => number): void {
    const end = this.minuteFrom(span[1]);
    for (let minute = this.minuteFrom(span[0]); minute < end; minute++) {
      const value = values[minute] ?? Number.NaN;
      if (!Number.isNaN(value)) this.mark(minute, flagsOf(value));
    }
  }

  /** The room's values, from the sensors that counted at each time. */
  async ofRoom(kind: Kind, figure: StepFigure): Promise<Minutes> {
    const { charts, room, terms } = this.sources;
    // The mean of an hour does not tell for how long people were there.
    const isUse = kind === "motion" || kind === "count";
    const tiers = isUse ? (["minute", "raw"] as const) : undefined;

    const values = new Float64Array(this.flags.length).fill(Number.NaN);
    for (const { span, value } of terms.sensors) {
      // Only occupancy depends on the hours before midnight.
      const first = Math.max(this.minuteFrom(span[0]), isUse ? 0 : MIDNIGHT);
      const fromMs = this.timeOf(first);
      const toMs = this.timeOf(this.minuteFrom(span[1]));
      if (fromMs >= toMs) continue;
      const query = { room, kind, fromMs, toMs, stepMs: MINUTE_MS, tiers };
      const key = `${kind} ${first}`;
      const steps = this.steps.get(key) ?? (await charts.steps(query, ruleFrom(value, kind)));
      this.steps.set(key, steps);
      values.set(steps.values(figure), first);
    }
    return values;
  }

  /**
   * Whether the people in the room were counted during a minute, other than by a door counter. Read
   * the counts with `ofRoom` first.
   */
  wasRecounted(minute: number): boolean {
    const term = this.sources.terms.sensors.findLast(({ span }) => span[0] <= this.timeOf(minute));
    if (term?.value.countedAt !== "room") return false;

    const first = this.minuteFrom(term.span[0]);
    return this.steps.get(`count ${first}`)?.hasReading(minute - first) === true;
  }

  /** The means of one sensor in this room, whichever Pi has reported them. */
  async ofSensor(sensor: string, kind: Kind): Promise<Minutes> {
    const { charts, room } = this.sources;
    const subject = {
      room,
      device: deviceOfSensor(sensor),
      channel: channelOf(sensor, kind),
      kind,
    };
    const query = { ...subject, fromMs: this.fromMs, toMs: this.toMs, stepMs: MINUTE_MS };
    return (await charts.steps(query)).values("mean");
  }

  /** The first minute of each excluded period of a sensor, and the first minute after it. */
  excludedEdges(sensor: string, kind: Kind): readonly number[] {
    const { charts, series } = this.sources;
    return series
      .filter((name) => name.sensor === sensor && name.kind === kind)
      .flatMap((name) => charts.excluded(name))
      .flatMap(([fromMs, toMs]) => [this.minuteFrom(fromMs + 1) - 1, this.minuteFrom(toMs)]);
  }

  sensorsOf(...kinds: readonly Kind[]): ReadonlySet<string> {
    const series = this.sources.series.filter(({ kind }) => kinds.includes(kind));
    return new Set(series.map(({ sensor }) => sensor).sort());
  }

  runs(): RoomDay["runs"] {
    return runsOf(this.flags.subarray(MIDNIGHT));
  }
}

/** Packs the flags of each minute from midnight on. */
export function runsOf(flags: Uint16Array): RoomDay["runs"] {
  const runs: [number, number][] = [];
  for (let end = 1; end <= flags.length; end++) {
    const one = flags[end - 1] ?? 0;
    if (end === flags.length || one !== flags[end]) runs.push([end, one]);
  }
  return runs;
}

function wholeAt(values: Minutes, minute: number): number | undefined {
  const value = values[minute] ?? Number.NaN;
  return Number.isNaN(value) ? undefined : Math.floor(value);
}

async function markUse(day: DayMinutes): Promise<void> {
  const motion = await day.ofRoom("motion", "max");
  const count = await day.ofRoom("count", "max");

  for (const { span, value: halfLifeMs } of day.sources.terms.halfLife) {
    const peopleAt = pastOccupancy(halfLifeMs);
    const first = day.minuteFrom(span[0]);
    const end = day.minuteFrom(span[1]);
    // Motion from before a change of the half-life still counts after it.
    for (let minute = 0; minute < end; minute++) {
      const atMs = day.timeOf(minute);
      const counted = wholeAt(count, minute);
      const recountedAtMs = counted !== undefined && day.wasRecounted(minute) ? atMs : undefined;
      const people = peopleAt(atMs, wholeAt(motion, minute), counted, recountedAtMs);
      if (people === undefined || minute < first) continue;
      day.mark(minute, KNOWN.use | (people === "taken" ? WAS.used : WAS.empty));
    }
  }

  const booked = await day.ofRoom("booked", "mean");
  day.markAll(booked, day.sources.span, (mean) => KNOWN.booked | (mean >= 0.5 ? WAS.booked : 0));
}

async function markClimate(day: DayMinutes): Promise<void> {
  const air = await day.ofRoom("co2", "mean");
  const temperatures = await day.ofRoom("temperature", "mean");

  for (const { span, value: limits } of day.sources.terms.limits) {
    day.markAll(
      air,
      span,
      (mean) => KNOWN.air | (sideOf(limits, "co2", mean) === "above" ? WAS.badAir : 0),
    );
    day.markAll(temperatures, span, (mean) => {
      const side = sideOf(limits, "temperature", mean);
      if (side === "above") return KNOWN.temperature | WAS.warm;
      return KNOWN.temperature | (side === "below" ? WAS.cold : 0);
    });
  }
}

async function markEquipment(day: DayMinutes): Promise<void> {
  for (const job of ["heating", "cooling"] as const) {
    for (const sensor of day.sensorsOf(job)) {
      const shares = await day.ofSensor(sensor, job);
      day.markAll(shares, day.sources.span, (mean) => KNOWN[job] | (mean >= 0.5 ? WAS[job] : 0));
    }
  }
}

async function sumTemperatures(day: DayMinutes): Promise<readonly TemperaturePart[]> {
  const { zone, span, skipsTemperature } = day.sources;
  const read = async (figure: StepFigure) => {
    const values = (await day.ofRoom("temperature", figure)).subarray(MIDNIGHT);
    if (skipsTemperature === undefined) return values;
    return values.map((value, minute) => (skipsTemperature(minute) ? Number.NaN : value));
  };
  const minutes = { min: await read("min"), mean: await read("mean"), max: await read("max") };
  return temperatureParts(minutes, day.minuteFrom(endOfDay(zone, span[0])) - MIDNIGHT);
}

/** Returns `RoomDay.wh`. A meter's total counts, or else its power. */
async function countEnergy(day: DayMinutes): Promise<readonly number[]> {
  const wh = Array<number>(DAY_MS / MINUTE_MS / QUARTER_MINUTES).fill(0);
  let hasMeter = false;
  const consume = (minute: number, more: number) => {
    const quarter = Math.floor((minute - MIDNIGHT) / QUARTER_MINUTES);
    wh[quarter] = (wh[quarter] ?? 0) + Math.max(0, more);
    day.mark(minute, KNOWN.energy);
    hasMeter = true;
  };

  for (const sensor of day.sensorsOf("energy", "power")) {
    const totals = await day.ofSensor(sensor, "energy");
    const watts = totals.every(Number.isNaN) ? await day.ofSensor(sensor, "power") : undefined;
    const values = watts ?? risesBetween(totals, day.excludedEdges(sensor, "energy"));
    for (let minute = MIDNIGHT; minute < values.length; minute++) {
      const value = values[minute] ?? Number.NaN;
      if (Number.isNaN(value)) continue;
      consume(minute, watts ? (value * MINUTE_MS) / HOUR_MS : 1_000 * value);
    }
  }
  return hasMeter ? wh.map((one) => +one.toFixed(1)) : [];
}

/** Counts anew from each edge, because the rise during an excluded period may be wrong too. */
function risesBetween(totals: Minutes, edges: readonly number[]): Minutes {
  const inside = edges.filter((minute) => minute > 0 && minute < totals.length);
  const starts = [0, ...inside].sort((one, other) => one - other);

  const values = new Float64Array(totals.length);
  for (const [at, start] of starts.entries()) {
    values.set(rises(totals.subarray(start, starts[at + 1])), start);
  }
  return values;
}

/** The kilowatt-hours by which a meter's total rose in each minute. */
function rises(totals: Minutes): Minutes {
  let knownMinute = totals.findIndex((total) => !Number.isNaN(total));
  let changedMinute = knownMinute;
  let last = totals[knownMinute] ?? 0;
  let peak = last;
  return totals.map((total, minute) => {
    if (Number.isNaN(total)) return total;
    // A total that falls was reset, and counts on from there, unless it comes back to its peak.
    const kwh = total - (total >= peak ? peak : last);
    const minutes = minute - Math.max(changedMinute, knownMinute - LAG_MINUTES_MAX);

    if (total !== last) changedMinute = minute;
    knownMinute = minute;
    last = total;
    peak = Math.max(peak, total);
    return kwh <= KWH_PER_MINUTE_MAX * minutes ? kwh : 0;
  });
}
