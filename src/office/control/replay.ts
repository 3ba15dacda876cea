import type { Switched } from "../../base/readings/output.ts";
import type { Reason } from "../../base/readings/output-reason.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "../../base/time/time.ts";
import type { FeatureContext } from "../../feature/feature.ts";
import { instant, seconds } from "../../feature/fields.ts";
import { historyFeature } from "../history/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { likelihoodOf, stateOf } from "../rooms/occupancy.ts";
import { settingsFeature } from "../settings/feature.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { type Condition, decide, type OutputPolicy } from "./decide.ts";
import { needsTime, ruleTime, type Standing } from "./rules.ts";
import type { RuleTrialDocument } from "./schemas.ts";

/** The most points of a trial's chart. */
const POINTS_MAX = 1_100;

/** A trial is of a rule, and not of a device with its bounds. */
const UNBOUNDED = {
  safe: "off",
  longestRunMs: Number.POSITIVE_INFINITY,
  shortestRunMs: 0,
  shortestPauseMs: 0,
} as const;

const UNKNOWN: readonly Reason["type"][] = ["no-reading", "no-occupancy"];

/** Applies a rule to the finest stored readings, with the same code that switches outputs. */
export async function replay(
  { use, clock }: FeatureContext,
  room: string,
  forMs: Millis,
  rule: Condition,
): Promise<RuleTrialDocument> {
  const { kind } = rule;
  const policy: OutputPolicy = { ...UNBOUNDED, rules: [rule] };
  // Past targets are not stored, so the present ones count.
  const all = use(roomsFeature).list();
  const targets = all.find((one) => one.room === room)?.targets ?? [];
  const { halfLifeMs } = use(settingsFeature).now.occupancy;
  const week = use(thermostatsFeature).weekOf(room);
  const unitMs = forMs > 30 * DAY_MS ? HOUR_MS : MINUTE_MS;
  const pointMs = Math.ceil(forMs / POINTS_MAX / unitMs) * unitMs;
  const toMs = Math.floor(clock.wallMs() / MINUTE_MS) * MINUTE_MS;
  const fromMs = Math.floor((toMs - forMs) / unitMs) * unitMs;
  const chart: RuleTrialDocument["points"][number][] = [];
  const totals = { onMs: 0, starts: 0, emptyMs: 0, unknownMs: 0, hasMotion: false };
  let point = { atMs: fromMs, onMs: 0, sum: 0, count: 0 };
  const subjects = (["motion", kind] as const).flatMap((one) => (one ? { room, kind: one } : []));
  let state: Switched = "off";
  let standings: readonly (Standing | null)[] = [];
  let movedAtMs = -Infinity;
  for await (const steps of use(historyFeature).finest(subjects, [fromMs, toMs])) {
    for (const { atMs, stepMs, points } of steps) {
      const [motion, value] = [points[0]?.max, points[1]?.mean];
      if (motion) movedAtMs = atMs;
      const evidence = { movedMs: atMs - movedAtMs, count: undefined, passedMs: Infinity };
      const people = motion === undefined ? undefined : stateOf(likelihoodOf(evidence, halfLifeMs));
      const isKnown = kind !== undefined && value !== undefined;
      const decision = decide(policy, {
        readings: isKnown ? [{ kind, value, ageMs: 0, stale: false, sensor: "" }] : [],
        targets,
        state,
        lastedMs: stepMs,
        standings: standings.map((one) => one && { ...one, lastedMs: one.lastedMs + stepMs }),
        time: needsTime(rule) ? ruleTime(week, atMs) : undefined,
        occupancy: people && { state: people },
      });
      if (decision.state === "on") {
        totals.onMs += stepMs;
        point.onMs += stepMs;
        if (state === "off") totals.starts += 1;
        if (people === "empty") totals.emptyMs += stepMs;
      }
      if (UNKNOWN.includes(decision.reason.type)) totals.unknownMs += stepMs;
      totals.hasMotion ||= people !== undefined;
      ({ state, standings } = decision);
      point.sum += value ?? 0;
      point.count += Number(isKnown);
      if (atMs + stepMs < Math.min(point.atMs + pointMs, toMs)) continue;
      const mean = point.count === 0 ? null : +(point.sum / point.count).toFixed(2);
      chart.push([instant(point.atMs), mean, +(point.onMs / pointMs).toFixed(2)]);
      point = { atMs: atMs + stepMs, onMs: 0, sum: 0, count: 0 };
    }
  }
  return {
    room,
    kind: kind ?? null,
    from: instant(fromMs),
    to: instant(toMs),
    step_s: seconds(pointMs),
    on_s: seconds(totals.onMs),
    starts: totals.starts,
    empty_s: totals.hasMotion ? seconds(totals.emptyMs) : null,
    unknown_s: seconds(totals.unknownMs),
    points: chart,
  };
}
