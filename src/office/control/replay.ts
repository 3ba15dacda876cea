// Previews a rule or a thermostat by replaying a room's history through `decide`. This lets an
// administrator see what a change would have done before saving it.

import type { Switched } from "#base/readings/actuator";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { localTime, workingPeriod } from "#base/time/week";
import type { FeatureContext } from "#feature/feature";
import { instant, seconds } from "#feature/fields";
import { Refused } from "#feature/operation";
import { channelOf, deviceOfSensor } from "../devices/shared/device-id.ts";
import type { Subject } from "../history/charts.ts";
import { historyFeature } from "../history/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { pastOccupancy } from "../rooms/occupancy.ts";
import { settingsFeature } from "../settings/feature.ts";
import { type PeriodQuery, parseSpan } from "../settings/period.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { decide } from "./decide.ts";
import type { ActuatorPolicy } from "./inputs.ts";
import { needsTime, type Standing } from "./rules.ts";
import type { RulePreviewDocument } from "./schemas.ts";
import type { Reason } from "./shared/actuator-reason.ts";

/** The maximum number of points in a preview's chart. */
const POINTS_MAX = 1_100;
const SPAN_MS_MAX = 365 * DAY_MS;
const DEFAULT_SPAN_MS = 30 * DAY_MS;

/** A preview ignores safety limits, because a room can have several devices with different ones. */
const UNBOUNDED = {
  safe: "off",
  maxRunTimeMs: Number.POSITIVE_INFINITY,
  minRunTimeMs: 0,
  minOffTimeMs: 0,
} as const;

const MISSING_DATA_REASONS: readonly Reason["type"][] = ["no-reading", "no-occupancy"];

/**
 * Applies a rule or a thermostat to a period of a room's readings, at the finest stored
 * resolution. It uses the same code that switches actuators. Past targets and working hours aren't
 * stored, so the current ones are used. Bookings are ignored.
 */
export async function replay(
  context: FeatureContext,
  room: string,
  query: PeriodQuery,
  proposal: Pick<ActuatorPolicy, "rules" | "kind" | "thermostat">,
): Promise<RulePreviewDocument> {
  const { use, clock } = context;
  const requested = parseSpan(query, context, DEFAULT_SPAN_MS);
  const endMs = Math.min(requested.toMs, clock.wallMs());
  const forMs = endMs - requested.fromMs;
  if (forMs < HOUR_MS || forMs > SPAN_MS_MAX) {
    throw new Refused(400, "Choose a past period that lasts between 1 hour and 365 days.");
  }

  const policy: ActuatorPolicy = { ...UNBOUNDED, ...proposal };
  const kind = proposal.thermostat ? "temperature" : proposal.rules[0]?.kind;
  const rooms = use(roomsFeature);
  const targets = rooms.get(room)?.targets ?? [];
  const { halfLifeMs } = use(settingsFeature).now.occupancy;
  const week = use(thermostatsFeature).weekOf(room);
  const needsHour = proposal.rules.some(needsTime);

  // Choose the length of a chart point, in whole minutes or, for a long period, in whole hours.
  const unitMs = forMs > 30 * DAY_MS ? HOUR_MS : MINUTE_MS;
  const pointMs = Math.ceil(forMs / POINTS_MAX / unitMs) * unitMs;
  const toMs = Math.floor(endMs / MINUTE_MS) * MINUTE_MS;
  const fromMs = Math.floor((toMs - forMs) / unitMs) * unitMs;

  const chart: RulePreviewDocument["points"][number][] = [];
  const totals = { onMs: 0, starts: 0, emptyMs: 0, unknownMs: 0, hasMotion: false };
  let chartPoint = { atMs: fromMs, onMs: 0, sum: 0, count: 0 };

  // List the series to read from the history. Each step's `points` have the same order: motion, the
  // measured value, and then, for a thermostat, each window contact that counts for the room.
  const subjects: Subject[] = [{ room, kind: "motion" }, ...(kind ? [{ room, kind }] : [])];
  for (const { sensorKey: key, kind, room: place, mountedOn, isRuledOut } of rooms.readings()) {
    if (!proposal.thermostat || place !== room || mountedOn !== "window" || isRuledOut) continue;
    subjects.push({ device: deviceOfSensor(key), channel: channelOf(key, kind), kind });
  }

  // A period is one stretch of working hours, or the time between two of them.
  const periodAt = (atMs: Millis) => ({ ...workingPeriod(week, atMs), isEarly: false });
  let period = periodAt(fromMs);
  let state: Switched = "off";
  // For each rule, how long the value has been beyond its limit, or null if it isn't.
  let standings: readonly (Standing | null)[] = [];
  const occupancyAt = pastOccupancy(halfLifeMs);

  const history = use(historyFeature);
  const complete = await history.prepareToRead([fromMs, toMs]);
  for await (const steps of history.finest(subjects, [fromMs, toMs])) {
    for (const { atMs, stepMs, points } of steps) {
      const motion = points[0]?.max;
      const value = points[1]?.mean;
      const occupancyState = occupancyAt(atMs, motion);
      const isKnown = kind !== undefined && value !== undefined;
      if (atMs >= (period.untilMs ?? toMs)) period = periodAt(atMs);

      const decision = decide(policy, {
        readings: isKnown ? [{ kind, value, ageMs: 0, stale: false, sensor: "" }] : [],
        targets,
        state,
        lastedMs: stepMs,
        standings: standings.map(
          (standing) => standing && { ...standing, lastedMs: standing.lastedMs + stepMs },
        ),
        time: needsHour
          ? { ...localTime(week.zone, atMs), isWorking: period.isWorking }
          : undefined,
        occupancy: occupancyState && { state: occupancyState },
        thermostat: {
          workInMs: period.isWorking ? 0 : (period.untilMs ?? Infinity) - atMs,
          isEarly: period.isEarly,
          isOccupied: occupancyState === "taken",
          unusedForMs: occupancyState === "empty" ? Infinity : undefined,
          // A contact reports 1 while closed, so a mean below 0.5 means that it was mostly open.
          isWindowOpen: points.slice(2).some((contact) => contact && contact.mean < 0.5),
        },
      });
      // A thermostat can start early, so that the room is ready for work. Once it has, that lasts
      // until working hours begin.
      period.isEarly ||= decision.reason.type === "thermostat" && decision.reason.aim === "early";

      if (decision.state === "on") {
        totals.onMs += stepMs;
        chartPoint.onMs += stepMs;
        if (state === "off") totals.starts += 1;
        if (occupancyState === "empty") totals.emptyMs += stepMs;
      }
      if (MISSING_DATA_REASONS.includes(decision.reason.type)) totals.unknownMs += stepMs;
      totals.hasMotion ||= occupancyState !== undefined;
      ({ state, standings } = decision);

      chartPoint.sum += value ?? 0;
      if (isKnown) chartPoint.count += 1;

      // Several steps of the history are combined into one point of the chart.
      if (atMs + stepMs < Math.min(chartPoint.atMs + pointMs, toMs)) continue;
      const mean = chartPoint.count === 0 ? null : +(chartPoint.sum / chartPoint.count).toFixed(2);
      const share = +(chartPoint.onMs / pointMs).toFixed(2);
      // If the preview depends on a reading, its chart begins at the first value.
      if (chart.length > 0 || mean !== null || !kind)
        chart.push([instant(chartPoint.atMs), mean, share]);
      chartPoint = { atMs: atMs + stepMs, onMs: 0, sum: 0, count: 0 };
    }
  }

  return {
    room,
    kind: kind ?? null,
    from: instant(fromMs),
    to: instant(toMs),
    step_s: seconds(pointMs),
    complete,
    on_s: seconds(totals.onMs),
    starts: totals.starts,
    empty_s: totals.hasMotion ? seconds(totals.emptyMs) : null,
    unknown_s: seconds(totals.unknownMs),
    points: chart,
  };
}
