import * as v from "valibot";
import type { Millis } from "#base/time/time";
import { PRESETS, type Preset, THERMOSTAT_MODES } from "#config/shared/thermostat-modes";
import { finite } from "#feature/fields";
import type { ThermostatState } from "./shared/states.ts";

/** The settings of a room's thermostat. Temperatures are in °C. */
export const thermostatPolicySchema = v.strictObject({
  mode: v.picklist(THERMOSTAT_MODES),
  /** In the mode cool, this is the comfort temperature for cooling. */
  comfort: finite,
  /** For the other modes. Undefined: cooling follows `comfort`. */
  comfortCooling: v.optional(finite),
  eco: finite,
  ecoCooling: finite,
  /** Undefined: the room has no heating. */
  frost: v.optional(finite),
  /** How much earlier it starts for each degree that is missing, and at most. */
  earlyStartMs: finite,
  earlyStartMsMax: finite,
  /** How far standby moves the setpoints. It is undefined if standby is off. */
  standbyOffset: v.optional(finite),
});
export type ThermostatPolicy = v.InferOutput<typeof thermostatPolicySchema>;

/** Everything else that a setpoint depends on, besides the temperature. */
export const thermostatFactsSchema = v.strictObject({
  /** A person's choice for the rest of the day. */
  today: v.optional(v.union([finite, v.picklist(PRESETS)])),
  /** The time until working hours begin: 0 during them. Undefined: no Pi knows the time. */
  workInMs: v.optional(finite),
  /** The early start has begun. It then lasts, although fewer degrees are missing. */
  isEarly: v.boolean(),
  isOccupied: v.boolean(),
  /**
   * The time until the next booking of an empty room, or 0 during a booking. It is undefined unless
   * the room is known to be empty and its bookings are known, so any doubt prevents standby.
   */
  unusedForMs: v.optional(finite),
  isWindowOpen: v.boolean(),
});
export type ThermostatFacts = v.InferOutput<typeof thermostatFactsSchema>;

/** The temperatures to heat and to cool to, in °C. Undefined: it does not heat, or not cool. */
export interface Aim {
  readonly state: ThermostatState;
  readonly heatTo?: number | undefined;
  readonly coolTo?: number | undefined;
}

/** Heating against frost ends this far above its limit. */
const FROST_MARGIN = 1;
/** In the mode auto, cooling aims this much higher, so that it never undoes heating. */
const AUTO_GAP = 1.2;

/**
 * Decides the setpoints of a room, in the order of `THERMOSTAT_STATES`. `temperature` is undefined
 * without a fresh value.
 */
export function aimOf(
  policy: ThermostatPolicy,
  facts: ThermostatFacts,
  room: { readonly temperature: number | undefined; readonly isHeating: boolean },
): Aim {
  const { mode, frost = -Infinity } = policy;
  const { today, workInMs } = facts;
  const { temperature = Number.NaN, isHeating } = room;
  if (temperature < frost + (isHeating ? FROST_MARGIN : 0)) {
    return { state: "frost", heatTo: frost + FROST_MARGIN };
  }
  if (mode === "off") return { state: "off" };
  if (facts.isWindowOpen) return { state: "window" };
  if (today !== undefined) return aimAt(policy, "today", today);
  if (workInMs === 0) return aimDuringWork(policy, facts);
  if (facts.isOccupied) return aimAt(policy, "occupied", "comfort");
  if (workInMs === undefined) return aimAt(policy, "no-clock", "eco");
  const earlyMs = facts.isEarly ? policy.earlyStartMsMax : earlyStartMs(policy, room.temperature);
  return workInMs <= earlyMs ? aimAt(policy, "early", "comfort") : aimAt(policy, "eco", "eco");
}

function aimDuringWork(policy: ThermostatPolicy, facts: ThermostatFacts): Aim {
  if (policy.standbyOffset === undefined) return aimAt(policy, "working", "comfort");
  if (facts.isOccupied) return aimAt(policy, "occupied", "comfort");
  if (facts.unusedForMs === undefined) return aimAt(policy, "working", "comfort");
  if (facts.unusedForMs <= recoveryMs(policy)) return aimAt(policy, "booked", "comfort");
  return aimAt(policy, "standby", "standby");
}

/**
 * How long before a booking standby ends. This doesn't depend on the room's temperature, so that a
 * room that is warming up can't fall back into standby.
 */
export function recoveryMs(policy: ThermostatPolicy): Millis {
  return Math.min(policy.earlyStartMsMax, (policy.standbyOffset ?? 0) * policy.earlyStartMs);
}

/** How long before working hours a room with this temperature has to begin. */
export function earlyStartMs(policy: ThermostatPolicy, temperature: number | undefined): Millis {
  if (temperature === undefined) return 0;
  const { heatTo = -Infinity, coolTo = Infinity } = aimAt(policy, "early", "comfort");
  const missing = Math.max(0, heatTo - temperature, temperature - coolTo);
  return Math.min(policy.earlyStartMsMax, missing * policy.earlyStartMs);
}

/** The setpoint to show. Of the two in the mode auto, it is the one that the room is nearer to. */
export function nearerSetpoint({ heatTo, coolTo }: Aim, temperature = Number.NaN) {
  if (heatTo === undefined || coolTo === undefined) return heatTo ?? coolTo;
  return temperature > (heatTo + coolTo) / 2 ? coolTo : heatTo;
}

/** The eco temperature to show. In the mode auto, a warm room has the one for cooling. */
export function ecoOf(policy: ThermostatPolicy, temperature = Number.NaN): number {
  const { heatTo, coolTo } = aimAt(policy, "eco", "eco");
  const { coolTo: warm = Infinity } = aimAt(policy, "working", "comfort");
  const isCooled = policy.frost === undefined || (policy.mode === "auto" && temperature > warm);
  return (isCooled ? coolTo : heatTo) ?? coolTo ?? policy.eco;
}

/**
 * The setpoints for a target. Eco never asks for more than the comfort temperature does, and
 * standby always lies between the two.
 */
function aimAt(
  policy: ThermostatPolicy,
  state: ThermostatState,
  target: number | Preset | "standby",
): Aim {
  const { mode, comfort, comfortCooling = comfort, eco, ecoCooling } = policy;
  const { frost = -Infinity, standbyOffset = 0 } = policy;
  const gap = mode === "auto" ? AUTO_GAP : 0;
  const warm = Math.max(comfortCooling, comfort + gap);
  const lowered = Math.max(
    Math.round(100 * (comfort - standbyOffset)) / 100,
    eco,
    frost + FROST_MARGIN,
  );
  const raised = Math.min(warm + standbyOffset, ecoCooling);
  const presets = {
    comfort: [comfort, warm],
    standby: [Math.min(lowered, comfort), Math.max(raised, warm)],
    eco: [Math.min(eco, comfort), Math.max(ecoCooling, warm)],
  } as const;
  const [heatTo, wanted] = typeof target === "number" ? [target, target + gap] : presets[target];

  // Cooling must not undo the heating against frost either.
  const coolTo = Math.max(wanted, frost + FROST_MARGIN + AUTO_GAP);
  return {
    state,
    heatTo: mode === "cool" ? undefined : heatTo,
    coolTo: mode === "heat" ? undefined : Number(coolTo.toFixed(2)),
  };
}
