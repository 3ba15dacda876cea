// Turns the history of one room and one UTC day into flags for each minute. It reads nothing of
// the present: only series, and the terms of that day.

import type { Kind } from "../../base/readings/kind.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "../../base/time/time.ts";
import { channelOf, deviceOfSensor } from "../devices/changes.ts";
import type { ChartPoint, Charts, Span } from "../history/charts.ts";
import type { SeriesName } from "../history/storage/segment.ts";
import { pastOccupancy } from "../rooms/occupancy.ts";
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
}

/** Days begin at a full quarter of an hour in all time zones. */
export const QUARTER_MINUTES = 15;
/** People who were counted in before midnight are still there for this long. */
const BEFORE_MS = 4 * HOUR_MS;
/** A meter that rises faster than 30 kW was replaced. A guess. */
const KWH_PER_MINUTE_MAX = 0.5;
/** A meter that repeats its total may be this far behind. Before that, it stood still. A guess. */
const LAG_MS_MAX = HOUR_MS;

/** The terms that decide the flags of a room in a span. */
export function termsOfDay(terms: Terms, room: string, [dayMs, toMs]: Span) {
  const span = [dayMs - BEFORE_MS, toMs] as const;
  return {
    halfLife: terms.during("half-life", OFFICE, span),
    limits: terms.during("limits", room, span),
    sensors: terms.during("sensors", room, span),
  };
}

interface DaySources {
  readonly charts: Charts;
  readonly room: string;
  /** Those of the room. */
  readonly series: readonly SeriesName[];
  readonly terms: ReturnType<typeof termsOfDay>;
  /** Begins at midnight and ends at a full minute. */
  readonly span: Span;
}

export async function roomDay(sources: DaySources): Promise<RoomDay> {
  const day = new DayMinutes(sources);
  await markUse(day);
  await markClimate(day);
  await markEquipment(day);
  const wh = await countEnergy(day);
  return { runs: day.runs(), wh };
}

/** The flags of a day while they are set, and its readings by minutes. */
class DayMinutes {
  readonly fromMs: Millis;
  readonly toMs: Millis;
  private readonly flags: Uint16Array;

  constructor(readonly sources: DaySources) {
    this.fromMs = sources.span[0] - BEFORE_MS;
    this.toMs = sources.span[1];
    this.flags = new Uint16Array(this.minuteOf(this.toMs));
  }

  /** Negative before midnight. */
  minuteOf(atMs: Millis): number {
    return (atMs - this.sources.span[0]) / MINUTE_MS;
  }

  mark(atMs: Millis, flags: number): void {
    const minute = this.minuteOf(atMs);
    if (minute >= 0) this.flags[minute] = (this.flags[minute] ?? 0) | flags;
  }

  /** The room's values, from the sensors that counted at each time. */
  async ofRoom(kind: Kind): Promise<readonly ChartPoint[]> {
    const { charts, room, terms } = this.sources;
    // The mean of an hour does not tell for how long people were there.
    const isUse = kind === "motion" || kind === "count";
    const tiers = isUse ? (["minute", "raw"] as const) : undefined;

    const points: ChartPoint[] = [];
    for (const { span, value } of terms.sensors) {
      const fromMs = nextMinute(span[0]);
      const toMs = nextMinute(span[1]);
      const query = { room, kind, fromMs, toMs, stepMs: MINUTE_MS, tiers };
      if (fromMs < toMs) points.push(...(await charts.draw(query, ruleFrom(value, kind))));
    }
    return points;
  }

  /** The values of one sensor in this room, whichever Pi has reported them. */
  ofSensor(sensor: string, kind: Kind): Promise<readonly ChartPoint[]> {
    const { charts, room } = this.sources;
    const subject = {
      room,
      device: deviceOfSensor(sensor),
      channel: channelOf(sensor, kind),
      kind,
    };
    return charts.draw({ ...subject, fromMs: this.fromMs, toMs: this.toMs, stepMs: MINUTE_MS });
  }

  sensorsOf(...kinds: readonly Kind[]): ReadonlySet<string> {
    const series = this.sources.series.filter(({ kind }) => kinds.includes(kind));
    return new Set(series.map(({ sensor }) => sensor).sort());
  }

  runs(): RoomDay["runs"] {
    const runs: [number, number][] = [];
    for (const [minute, one] of this.flags.entries()) {
      if (one !== this.flags[minute + 1]) runs.push([minute + 1, one]);
    }
    return runs;
  }
}

function nextMinute(atMs: Millis): Millis {
  return Math.ceil(atMs / MINUTE_MS) * MINUTE_MS;
}

function holds([fromMs, toMs]: Span, atMs: Millis): boolean {
  return fromMs <= atMs && atMs < toMs;
}

async function markUse(day: DayMinutes): Promise<void> {
  const highest = async (kind: Kind) =>
    new Map((await day.ofRoom(kind)).map(({ atMs, max }) => [atMs, Math.floor(max)]));
  const motion = await highest("motion");
  const count = await highest("count");

  for (const { span, value: halfLifeMs } of day.sources.terms.halfLife) {
    const peopleAt = pastOccupancy(halfLifeMs);
    // Motion from before a change of the half-life still counts after it.
    for (let atMs = day.fromMs; atMs < span[1]; atMs += MINUTE_MS) {
      const people = peopleAt(atMs, motion.get(atMs), count.get(atMs));
      if (people === undefined || !holds(span, atMs)) continue;
      day.mark(atMs, KNOWN.use | (people === "taken" ? WAS.used : WAS.empty));
    }
  }

  for (const { atMs, mean } of await day.ofRoom("booked")) {
    day.mark(atMs, KNOWN.booked | (mean >= 0.5 ? WAS.booked : 0));
  }
}

async function markClimate(day: DayMinutes): Promise<void> {
  const air = await day.ofRoom("co2");
  const temperatures = await day.ofRoom("temperature");

  for (const { span, value: limits } of day.sources.terms.limits) {
    const isInSpan = ({ atMs }: ChartPoint) => holds(span, atMs);
    for (const { atMs, mean } of air.filter(isInSpan)) {
      day.mark(atMs, KNOWN.air | (mean > limits.co2_ppm ? WAS.badAir : 0));
    }
    for (const { atMs, mean } of temperatures.filter(isInSpan)) {
      day.mark(atMs, KNOWN.temperature);
      if (mean > limits.too_warm_degc) day.mark(atMs, WAS.warm);
      else if (mean < limits.too_cold_degc) day.mark(atMs, WAS.cold);
    }
  }
}

async function markEquipment(day: DayMinutes): Promise<void> {
  for (const job of ["heating", "cooling"] as const) {
    for (const sensor of day.sensorsOf(job)) {
      for (const { atMs, mean } of await day.ofSensor(sensor, job)) {
        day.mark(atMs, KNOWN[job] | (mean >= 0.5 ? WAS[job] : 0));
      }
    }
  }
}

/** Returns `RoomDay.wh`. A meter's total counts, or else its power. */
async function countEnergy(day: DayMinutes): Promise<readonly number[]> {
  const wh = Array<number>(DAY_MS / MINUTE_MS / QUARTER_MINUTES).fill(0);
  let hasMeter = false;
  const consume = (atMs: Millis, more: number) => {
    const quarter = Math.floor(day.minuteOf(atMs) / QUARTER_MINUTES);
    if (quarter < 0) return;
    wh[quarter] = (wh[quarter] ?? 0) + Math.max(0, more);
    day.mark(atMs, KNOWN.energy);
    hasMeter = true;
  };

  for (const sensor of day.sensorsOf("energy", "power")) {
    const totals = await day.ofSensor(sensor, "energy");
    for (const [atMs, kwh] of rises(totals)) consume(atMs, 1_000 * kwh);
    if (totals.length > 0) continue;

    for (const { atMs, mean } of await day.ofSensor(sensor, "power")) {
      consume(atMs, (mean * MINUTE_MS) / HOUR_MS);
    }
  }
  return hasMeter ? wh.map((one) => +one.toFixed(1)) : [];
}

/** The kilowatt-hours by which a meter's total rose in each minute. */
function* rises(totals: readonly ChartPoint[]): Generator<readonly [Millis, number]> {
  let last = totals[0];
  let peak = last?.mean ?? 0;
  for (const [at, point] of totals.entries()) {
    // A total that falls was reset, and counts on from there, unless it comes back to its peak.
    const kwh = point.mean - (point.mean >= peak ? peak : (last ?? point).mean);
    const sinceMs = Math.max((last ?? point).atMs, (totals[at - 1] ?? point).atMs - LAG_MS_MAX);
    const minutes = (point.atMs - sinceMs) / MINUTE_MS;
    yield [point.atMs, kwh <= KWH_PER_MINUTE_MAX * minutes ? kwh : 0];

    if (point.mean !== last?.mean) last = point;
    peak = Math.max(peak, point.mean);
  }
}
