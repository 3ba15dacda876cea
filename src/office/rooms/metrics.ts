// The Prometheus metrics for readings, rooms and targets.

import { oncePer } from "#base/once-per";
import type { CustomMeasurement } from "#base/readings/custom-kind";
import { counter, gauge, type Metric } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import { channelOf, deviceOfSensor } from "../devices/shared/device-id.ts";
import { currentRoomValue, currentValue } from "./shared/current-value.ts";
import type { ReadingView, RoomView, TargetView } from "./views.ts";

/**
 * Returns gauges for each reading's value and age, and for whether it is simulated. The value of a
 * stale reading is left out.
 */
export function readingMetrics(reported: readonly ReadingView[]): readonly Metric[] {
  // Prometheus rejects duplicate series, but two Pis can publish the same sensor key if it belongs
  // to no device. The map keeps the last reading of each series, so sorting the stale ones first
  // lets a fresh reading win.
  const sorted = reported.toSorted((left, right) => Number(right.stale) - Number(left.stale));
  const readings = [...new Map(sorted.map((reading) => [seriesOf(reading), reading])).values()];
  const samples = (
    views: readonly ReadingView[],
    read: (view: ReadingView) => number | undefined,
  ) => views.flatMap((reading) => sampleOf(labelsOf(reading), read(reading)));

  const values = samples(readings, currentValue);
  const ages = samples(readings, ({ ageMs }) => Math.round(ageMs) / SECOND_MS);
  const simulated = readings.filter((reading) => reading.simulated);
  return [
    gauge(
      "watercooler_reading",
      "The current reading of each sensor in the office, in the standard unit for its kind.",
      values,
    ),
    gauge(
      "watercooler_reading_age_seconds",
      "The age of each reading in seconds, according to this Pi's clock.",
      ages,
    ),
    gauge(
      "watercooler_reading_simulated",
      "Set to 1 for each reading that comes from the `simulated` platform.",
      samples(simulated, () => 1),
    ),
  ];
}

/** Returns a gauge with each room's values, which may be combined from several sensors. */
export function roomMetric(
  rooms: readonly RoomView[],
  isShown: (reading: ReadingView) => boolean,
): Metric {
  const help = "The combined value of each room's sensors, in the standard unit for its kind.";
  const samples = rooms.flatMap((room) =>
    room.readings
      .filter(isShown)
      .flatMap((reading) => sampleOf(roomLabelsOf(reading), currentRoomValue(room, reading.kind))),
  );
  return gauge("watercooler_room_value", help, samples);
}

/** Returns a gauge that gives the names and units for the keys in the label `kind`. */
export function measurementMetric(measurements: readonly CustomMeasurement[]): Metric {
  return gauge(
    "watercooler_measurement_info",
    "Set to 1 for each of your own measurements, with its name and its unit as labels.",
    measurements.map(({ kind, name, unit }) => ({ labels: { kind, name, unit }, value: 1 })),
  );
}

function sampleOf(labels: Record<string, string>, value: number | undefined): Metric["samples"] {
  return value === undefined ? [] : [{ labels, value }];
}

/** Returns a gauge with the current targets. They belong to no Pi, so every Pi reports them all. */
export function targetMetric(targets: readonly TargetView[]): Metric {
  const samples = targets.map(({ room, kind, value }) => ({
    labels: { room, kind },
    value: Number(value),
  }));
  return gauge(
    "watercooler_target",
    "The target of each room, in the standard unit for its kind.",
    samples,
  );
}

export function computationsMetric(count: number): Metric {
  const help =
    "Number of times that this Pi has computed a room's state for a client, an actuator or a " +
    "notification.";
  return counter("watercooler_room_computations_total", help, count);
}

/** The labels are cached, because Prometheus scrapes the same readings again and again. */
const labelsOf = oncePer(({ room, kind, sensorKey }: ReadingView) => ({
  room,
  kind,
  // Names and Pis are left out, so that a series continues after a rename or a failover.
  device: deviceOfSensor(sensorKey),
  channel: channelOf(sensorKey, kind),
}));
const seriesOf = oncePer(
  ({ room, kind, sensorKey }: ReadingView) => `${room} ${kind} ${sensorKey}`,
);

const roomLabelsOf = oncePer(({ room, kind }: ReadingView) => ({ room, kind }));
