// Estimates whether a room is occupied, from its motion sensors and people counters.
//
// Neither source is certain, because people sit still and counters miss them leaving. So each piece
// of evidence fades over time, and together they give a likelihood. The same rule is used for the
// current state and for the history.

import type { NodeId } from "#base/id";
import { HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import type { Replica } from "#mesh/protocol/replica/replica";
import { silentNodes } from "../nodes/contact.ts";
import { nodeName } from "../nodes/node-views.ts";
import { isImageName } from "../nodes/shared/distinct-name.ts";
import { roomReading } from "./build-views.ts";
import type { RoomRules } from "./combining-rules.ts";
import type { DoorFold } from "./doors.ts";
import type { OccupancyView, ReadingView } from "./views.ts";

/** Half-life of the count while nobody moves, passes a door, or is counted again. */
const COUNTED_HALF_LIFE_MS = 4 * HOUR_MS;
/**
 * A motion sensor may report motion for a while after the last person left: most hold their output
 * for up to a minute.
 */
const MOTION_LAG_MS = 2 * MINUTE_MS;
/** A room counts as occupied if the likelihood is at least this high. */
const OCCUPIED_LIKELIHOOD_MIN = 0.5;

const NO_NODES: ReadonlySet<NodeId> = new Set();

/** The sensors' evidence of people in a room. */
export interface Evidence {
  /** Time since the last motion. Undefined if none was ever seen. */
  readonly movedMs: Millis | undefined;
  /**
   * The number of people in the room. Undefined without a counter, or if a door's Pi is offline.
   */
  readonly count: number | undefined;
  /** Time since somebody last went through a door, or since the people were last counted. */
  readonly passedMs: Millis;
}

/**
 * Returns the probability that someone is in a room, from 0 to 1.
 *
 * The weight of the last motion halves with each half-life. The weight of a positive count fades
 * too, but more slowly. Either is enough to make the room occupied. If the count is 0, motion
 * around the last passage is attributed to the person who left, so only later motion counts.
 */
export function likelihoodOf({ movedMs, count, passedMs }: Evidence, halfLifeMs: Millis): number {
  // Both values are ages. If the last person left 10 minutes ago, motion from 9 minutes ago is
  // ignored, because the sensor lags. Motion from 7 minutes ago counts.
  const isFromLeaving = count === 0 && (movedMs ?? Infinity) + MOTION_LAG_MS >= passedMs;
  const motionLikelihood = movedMs === undefined || isFromLeaving ? 0 : faded(movedMs, halfLifeMs);

  const sinceLastSignMs = Math.min(passedMs, movedMs ?? Infinity);
  const countLikelihood =
    count === undefined || count <= 0 ? 0 : faded(sinceLastSignMs, COUNTED_HALF_LIFE_MS);

  // The room is only empty if both pieces of evidence are wrong.
  return 1 - (1 - motionLikelihood) * (1 - countLikelihood);
}

export function stateOf(likelihood: number): "taken" | "empty" {
  return likelihood >= OCCUPIED_LIKELIHOOD_MIN ? "taken" : "empty";
}

/**
 * Returns a function that tells whether a room was "taken" or "empty" during one step (time slot)
 * of its history. Call it for each step in order, with the step's highest motion value and its
 * count of people. It returns undefined for a step that has neither.
 *
 * `recountedAtMs` is when a sensor that sees the whole room, such as a camera, last reported. Leave
 * it out for a door counter, which repeats its total even if it has missed someone leaving.
 */
export function pastOccupancy(halfLifeMs: Millis) {
  let movedAtMs = -Infinity;
  let passedAtMs = -Infinity;
  let lastCount = 0;
  return (atMs: Millis, motion: number | undefined, count?: number, recountedAtMs = -Infinity) => {
    if (motion === undefined && count === undefined) return undefined;
    // Only 1 means new motion. A fraction merely repeats the mean of an earlier step.
    if (motion === 1) movedAtMs = atMs;
    if (count !== undefined && count !== lastCount) passedAtMs = atMs;
    lastCount = count ?? lastCount;
    if (lastCount > 0) passedAtMs = Math.max(passedAtMs, recountedAtMs);

    // Add 1 ms, so that a step that begins just as the room becomes free doesn't count as use.
    const evidence = { movedMs: atMs + 1 - movedAtMs, count, passedMs: atMs + 1 - passedAtMs };
    return stateOf(likelihoodOf(evidence, halfLifeMs));
  };
}

interface OccupancyOptions {
  readonly room: string;
  /**
   * The combined count of the room's door counters, if it has any. `net` is people in minus people
   * out, `quietMs` is the time since the last passage, and `origins` are the counters' Pis.
   */
  readonly fold: DoorFold | undefined;
  readonly halfLifeMs: Millis;
  readonly nowMs: Millis;
  readonly rules: RoomRules;
}

/**
 * Returns the number of people in a room and the likelihood that it is occupied, based on its
 * `readings`. Returns undefined if the room has neither a motion sensor nor a counter.
 */
export function occupancyIn(
  replica: Replica,
  self: NodeId,
  readings: readonly ReadingView[],
  { room, fold, halfLifeMs, nowMs, rules }: OccupancyOptions,
): OccupancyView | undefined {
  const reported = readings.filter(detectsPeople);
  if (reported.length === 0 && fold === undefined) return undefined;

  // A head count comes from a sensor that sees the whole room, such as a camera.
  const headCounts = reported.filter(({ kind, stale }) => kind === "count" && !stale);
  const headCount = roomReading(headCounts, rules(room, "count"));
  const lost = fold === undefined ? NO_NODES : lostNodes(replica, self, nowMs);
  return estimateOccupancy(reported, fold, headCount, lost, halfLifeMs);
}

function estimateOccupancy(
  reported: readonly ReadingView[],
  fold: DoorFold | undefined,
  headCount: ReadingView | undefined,
  lost: ReadonlySet<NodeId>,
  halfLifeMs: Millis,
): OccupancyView {
  const motions = reported.filter(({ kind, stale }) => kind === "motion" && !stale);
  const counted = fold === undefined ? headCount && Number(headCount.value) : fold.net;
  const count = counted === undefined ? undefined : Math.max(0, Math.round(counted));
  const areDoorsOnline = fold === undefined || fold.origins.every((id) => !lost.has(id));

  const sources = [...motions.map(({ node }) => node), ...(fold?.origins ?? [])];
  if (fold === undefined && headCount !== undefined) sources.push(headCount.node);
  const basis = { count, sources: [...new Set(sources)] };

  // Without a working motion sensor or a reliable count, the state stays unknown.
  if (motions.length === 0 && (count === undefined || !areDoorsOnline)) return basis;

  const passedMs = fold?.quietMs ?? headCount?.ageMs ?? Infinity;
  const movedMs = timeSinceMotion(motions);
  const evidence = { movedMs, passedMs, count: areDoorsOnline ? count : undefined };
  const likelihood = likelihoodOf(evidence, halfLifeMs);
  const state = stateOf(likelihood);
  const moving = motions.some(({ value }) => value === true) && { isMoving: true as const };
  return { ...basis, ...moving, state, likelihood, movedMs, passedMs: finite(passedMs) };
}

/** Returns the time since any of these sensors last detected motion, or undefined if unknown. */
export function timeSinceMotion(motions: readonly ReadingView[]): Millis | undefined {
  const ages = motions.flatMap(({ value, ageMs, stillMs, heldMs = 0 }) => {
    // A radar reports once, and then stays on while somebody sits still.
    if (value === true) return [0];

    // `stillMs` is how long there had been no motion when the reading was last confirmed. That
    // confirmation was `ageMs - heldMs` ago.
    return stillMs === undefined ? [] : [ageMs - heldMs + stillMs];
  });
  return ages.length === 0 ? undefined : Math.min(...ages);
}

/**
 * Returns the Pis that have been offline for so long that their values don't count ("silent"), and
 * that haven't been replaced. A Pi counts as replaced if one that isn't silent has the same name.
 */
export function lostNodes(replica: Replica, self: NodeId, nowMs: Millis): ReadonlySet<NodeId> {
  const silent = new Set(silentNodes(replica, self, nowMs));
  if (silent.size === 0) return NO_NODES;

  const names = [...replica.origins()]
    .filter(({ origin }) => !silent.has(origin))
    .map(({ origin }) => nodeName(replica, origin))
    // A default host name from an SD card image doesn't identify a Pi.
    .filter((name) => !isImageName(name));
  const isLost = (id: NodeId) => !names.includes(nodeName(replica, id));
  return new Set([...silent].filter(isLost));
}

/** `isRuledOut` means that the sensor is set not to count for its room. */
function detectsPeople({ kind, isRuledOut }: ReadingView): boolean {
  return !isRuledOut && (kind === "motion" || kind === "count");
}

function faded(ageMs: Millis, halfLifeMs: Millis): number {
  return 2 ** (-ageMs / halfLifeMs);
}

function finite(spanMs: Millis): Millis | undefined {
  return Number.isFinite(spanMs) ? spanMs : undefined;
}
