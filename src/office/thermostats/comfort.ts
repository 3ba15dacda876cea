// The one range of comfort. Problems, advice, answers and the report all judge a room by it, and
// the page draws the problems.

import { KINDS, type Kind } from "#base/readings/kind";
import { CLOCK_SET_S, SECOND_MS } from "#base/time/time";
import { workingPeriod } from "#base/time/week";
import type { Rule } from "#config/shared/rule";
import { roomsFeature } from "../rooms/feature.ts";
import { equipmentByRoom } from "../rooms/targets/equipment.ts";
import type { RoomView } from "../rooms/views.ts";
import { settingsFeature } from "../settings/feature.ts";
import { isDoing } from "./actuator-state.ts";
import { aimOf } from "./aim.ts";
import type { Thermostats } from "./thermostats.ts";

/** A working thermostat keeps its room this close to the setpoint. */
const SWING_DEGC = 1.5;
const ANY_VALUE = { low: -Infinity, high: Infinity };

export interface ComfortLimits {
  readonly co2_ppm: number;
  readonly too_warm_degc: number;
  readonly too_cold_degc: number;
}

export interface Comfort {
  readonly limits: ComfortLimits;
  /** The limits apply while the room is in use, and in its working hours. */
  readonly applies: boolean;
}

interface Aims {
  /** The setpoints that people chose, in °C. */
  readonly temperatures: readonly number[];
  readonly co2?: number | undefined;
}

/**
 * The limits of the strictest advice among `rules`, or else the usual ones. A setpoint only widens
 * the usual range, so choosing one never makes a room too warm or too cold.
 */
export function limitsOf(rules: readonly Rule[], { temperatures, co2 }: Aims): ComfortLimits {
  // Advice with `needs` follows the limits, so it can't set them.
  const advice = rules.filter((rule) => rule.say && !rule.needs && rule.while !== "empty");
  const advised = (kind: Kind, side: "above" | "below", targets: readonly number[]) => {
    const limits = advice.flatMap((rule) => {
      if (rule.kind !== kind) return [];
      const distance = side === "above" ? rule.aboveTarget : rule.belowTarget;
      if (distance === undefined || targets.length === 0) return rule[side] ?? [];
      const byTarget =
        side === "above" ? Math.max(...targets) + distance : Math.min(...targets) - distance;
      return [rule[side] ?? byTarget, byTarget];
    });
    if (limits.length === 0) return undefined;
    return side === "above" ? Math.min(...limits) : Math.max(...limits);
  };

  const { low, high } = usualRange("temperature");
  const warm = Math.max(high, Math.max(...temperatures) + SWING_DEGC);
  const cold = Math.min(low, Math.min(...temperatures) - SWING_DEGC);
  return {
    co2_ppm: advised("co2", "above", co2 ? [co2] : []) ?? co2 ?? usualRange("co2").high,
    too_warm_degc: +(advised("temperature", "above", temperatures) ?? warm).toFixed(2),
    too_cold_degc: +(advised("temperature", "below", temperatures) ?? cold).toFixed(2),
  };
}

/** The limits of a room now. An unknown room has those of the office. */
export function limitsIn(thermostats: Thermostats, room: string): ComfortLimits {
  const { use } = thermostats.context;
  const rules = use(roomsFeature)
    .rules()
    .filter((rule) => (rule.room ?? room) === room);
  const co2 = use(roomsFeature).targets.get(room, "co2");
  return limitsOf(rules, {
    temperatures: setpointsIn(thermostats, room),
    co2: co2 && Number(co2.value),
  });
}

export function comfortIn(
  thermostats: Thermostats,
  view: Pick<RoomView, "room" | "occupancy">,
): Comfort {
  const nowMs = thermostats.nowMs();
  const hasClock = nowMs >= CLOCK_SET_S * SECOND_MS;
  return {
    limits: limitsIn(thermostats, view.room),
    // Most rooms are within their limits, and then nobody needs the work of reading the week.
    get applies() {
      if (view.occupancy?.state === "taken") return true;
      return hasClock && workingPeriod(thermostats.weekOf(view.room), nowMs).isWorking;
    },
  };
}

/** The side of its range on which a value lies. Undefined within it. CO2 "below" is fresh air. */
export function sideOf(limits: ComfortLimits, kind: Kind, value: number) {
  const { low, high } = rangeOf(limits, kind);
  if (value > high) return "above";
  return value < low ? "below" : undefined;
}

/** The problem that a value is while the limits apply. */
export function discomfortOf(limits: ComfortLimits, kind: Kind, value: number) {
  const side = sideOf(limits, kind, value);
  if (kind === "co2" && side === "above") return "room-stuffy";
  if (kind !== "temperature" || side === undefined) return undefined;
  return side === "above" ? "room-warm" : "room-cold";
}

/** Whether a room is too warm, is not known to be empty, and has no cooling that is turned on. */
export function needsCooling(thermostats: Thermostats, view: RoomView): boolean {
  const { room, readings, occupancy } = view;
  const mode = thermostats.policyOf(room)?.mode;
  const coolers = equipmentByRoom(thermostats.context.replica).get(room)?.cooling ?? [];
  const isCooled =
    mode === "cool" ||
    mode === "auto" ||
    coolers.some((one) => isDoing(thermostats.context, one, "cooling"));
  if (isCooled || occupancy?.state === "empty") return false;

  const comfort = comfortIn(thermostats, view);
  const degC = Number(readings.find(({ kind, stale }) => kind === "temperature" && !stale)?.value);
  return sideOf(comfort.limits, "temperature", degC) === "above" && comfort.applies;
}

/** The range outside which a chart marks values. Undefined for a kind that has none. */
export function comfortRange(limits: ComfortLimits, kind: Kind) {
  if (kind === "co2") return { low: null, high: limits.co2_ppm };
  return kind === "temperature" || kind === "humidity" ? rangeOf(limits, kind) : undefined;
}

function usualRange(kind: Kind) {
  return KINDS[kind].comfort ?? ANY_VALUE;
}

function rangeOf(limits: ComfortLimits, kind: Kind) {
  if (kind === "temperature") return { low: limits.too_cold_degc, high: limits.too_warm_degc };
  return kind === "co2" ? { low: limits.co2_ppm, high: limits.co2_ppm } : usualRange(kind);
}

/** The setpoints of today's working hours. Without a thermostat that is on, the room's target. */
function setpointsIn(thermostats: Thermostats, room: string): readonly number[] {
  const { use } = thermostats.context;
  const policy = thermostats.policyOf(room);
  if (policy === undefined || policy.mode === "off") {
    const target = use(roomsFeature).targets.get(room, "temperature");
    return [Number(target?.value ?? use(settingsFeature).now.thermostat.comfort)];
  }

  const today = thermostats.choices.todayOf(room);
  const facts = { today, workInMs: 0, isEarly: false, isOccupied: true, isWindowOpen: false };
  const { heatTo, coolTo } = aimOf(policy, facts, { temperature: undefined, isHeating: false });
  return [heatTo ?? [], coolTo ?? []].flat();
}
