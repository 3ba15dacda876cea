// Finds the chart that shows the readings behind a rule's alert.

import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import { PERIODS } from "#base/time/period-lengths";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { channelOf, deviceOfSensor } from "#office/devices/shared/device-id";
import { withQuery } from "../browser/address.ts";
import { nodeNowMs } from "../browser/node-clock.ts";
import { deviceHref, roomHref } from "../browser/route.ts";

/** A chart begins at least this long before its alert, to show what led to it. */
const BEFORE_MS = 30 * MINUTE_MS;
/** A chart ends this long after its alert, to show the recovery. */
const AFTER_MS = 10 * MINUTE_MS;

/** A current alert, or a resolved one. */
export type TimedAlert = Problem & { readonly started_at: string; readonly resolved_at?: string };

export interface SensorChannel {
  readonly device: string;
  readonly channel: string;
}

/** Returns the sensor behind an alert, unless its rule checks the value of the whole room. */
export function findSensor({ type, figures }: Problem): SensorChannel | undefined {
  // `figures` holds the alert's details. For one sensor, `figures.rule` has the form "RULE:SENSOR".
  const key = String(figures.sensor);
  if (type !== "rule" || !String(figures.rule).endsWith(`:${key}`)) return undefined;

  return { device: deviceOfSensor(key), channel: channelOf(key, String(figures.kind)) };
}

/**
 * Links a rule's alert to the shortest chart that covers it. An alert of one sensor leads to that
 * sensor's chart, because the room's median could hide it. Other alerts have no chart.
 */
export function findChartHref(alert: TimedAlert): string | undefined {
  const { room, figures, started_at: start, resolved_at: end } = alert;
  if (!isOfType(alert, "rule")) return undefined;

  const endMs = end === undefined ? nodeNowMs() : Date.parse(end) + AFTER_MS;
  const neededS = (endMs - Date.parse(start) + BEFORE_MS) / SECOND_MS;
  // `PERIODS` is ordered from shortest to longest.
  const [period = "year"] =
    Object.entries(PERIODS).find(([, length]) => length.spanS >= neededS) ?? [];
  // An empty `until` is left out of the URL, so the chart of a current alert ends now.
  const until = end === undefined ? "" : new Date(endMs - (endMs % MINUTE_MS)).toISOString();

  const sensor = findSensor(alert);
  const path = sensor ? deviceHref(sensor.device) : roomHref(room);
  return withQuery(path, { chart: sensor?.channel ?? String(figures.kind), period, until });
}
