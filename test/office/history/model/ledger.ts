// Remembers every reading of a generated history, and recognises readings in charts.
//
// Each reading has its own value, and an hour has only a few readings. The mean, minimum and maximum
// of an hourly point therefore reveal which readings it contains.

import { groupBy } from "#base/group-by";
import { DAY_MS, HOUR_MS, type Millis } from "#base/time/time";
import type { ChartPoint, HistoryQuery } from "#office/history/charts";

/** Recognising the readings of an hour takes two to the power of this many attempts. */
const READINGS_PER_HOUR_MAX = 6;
/** A wrong clock puts readings far from the others. Those get a chart of their own. */
const CHART_GAP_MS_MAX = 20 * DAY_MS;

export interface Reading {
  readonly sensor: string;
  readonly atMs: Millis;
  readonly value: number;
}

export const startOfHour = (atMs: Millis) => Math.floor(atMs / HOUR_MS) * HOUR_MS;

export class Ledger {
  readonly readings: Reading[] = [];
  private readonly byHour = new Map<string, readonly Reading[]>();

  /** Returns the value for the next reading, in °C. The values repeat after 3,001 readings. */
  nextValue(): number {
    return (500 + ((this.readings.length * 1_237) % 3_001)) / 100;
  }

  hasRoomFor(sensor: string, atMs: Millis): boolean {
    return this.inHour(sensor, atMs).length < READINGS_PER_HOUR_MAX;
  }

  add(sensor: string, atMs: Millis): Reading {
    const reading = { sensor, atMs, value: this.nextValue() };
    this.readings.push(reading);
    this.byHour.set(`${sensor} ${startOfHour(atMs)}`, [...this.inHour(sensor, atMs), reading]);
    return reading;
  }

  inHour(sensor: string, atMs: Millis): readonly Reading[] {
    return this.byHour.get(`${sensor} ${startOfHour(atMs)}`) ?? [];
  }

  /** Counts the readings of a set that a sensor has taken in the same hour as this one. */
  countInHour({ sensor, atMs }: Reading, readings: ReadonlySet<Reading>): number {
    return this.inHour(sensor, atMs).filter((reading) => readings.has(reading)).length;
  }

  /** Returns hourly charts that together cover all readings, each for one sensor. */
  listCharts(): (HistoryQuery & { device: string })[] {
    const charts = [];
    for (const [device, readings] of groupBy(this.readings, ({ sensor }) => sensor)) {
      let chart: { fromMs: Millis; toMs: Millis } | undefined;
      const periods = [];
      for (const hourMs of readings.map(({ atMs }) => startOfHour(atMs)).sort((a, b) => a - b)) {
        if (chart === undefined || hourMs > chart.toMs + CHART_GAP_MS_MAX) {
          chart = { fromMs: hourMs, toMs: hourMs };
          periods.push(chart);
        }
        chart.toMs = hourMs + HOUR_MS;
      }

      const subject = { device, kind: "temperature", stepMs: HOUR_MS } as const;
      charts.push(...periods.map((period) => ({ ...subject, ...period })));
    }
    return charts;
  }

  /** Returns the readings that a sensor's hourly points contain. */
  recognise(sensor: string, points: readonly ChartPoint[]): Reading[] {
    return points.flatMap((point) => findSubset(this.inHour(sensor, point.atMs), point));
  }
}

function findSubset(hour: readonly Reading[], { mean, min, max }: ChartPoint): Reading[] {
  for (let bits = 2 ** hour.length - 1; bits > 0; bits--) {
    const subset = hour.filter((_, index) => bits & (1 << index));
    const values = subset.map(({ value }) => value);
    const sum = values.reduce((total, value) => total + value);
    const errors = [
      sum / values.length - mean,
      Math.min(...values) - min,
      Math.max(...values) - max,
    ];
    if (errors.every((error) => Math.abs(error) < 1e-6)) return subset;
  }
  return [];
}
