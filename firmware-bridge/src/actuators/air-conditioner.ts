// The driver for air conditioners, which the MQTT and ESPHome platforms share. Each platform
// provides a `ClimateLink` that transports the values, and this file interprets them.
//
// The air conditioner, or "unit", appears as a climate entity in the style of Home Assistant. Its
// "job" is what we ask it to do, which is either cooling or heating.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { ClimateJob, ValveDriver, ValveStatus } from "./driver.ts";
import {
  allowedSetpoint,
  nearestSetpoint,
  reportedSetpoint,
  type SetpointScale,
} from "./setpoint-scale.ts";

const JOBS = ["cooling", "heating"] as const;
const MODE_FOR = { cooling: "cool", heating: "heat" } as const;
/**
 * Classifies the modes that a unit reports. In a "regulating" mode, the unit follows its setpoint.
 * A "wrong" mode is one that our next command has to change.
 */
const MODES = new Map<string | undefined, ValveStatus["mode"]>([
  ["off", "off"],
  ["cool", "regulating"],
  ["heat", "regulating"],
  ["auto", "wrong"],
  ["heat_cool", "wrong"],
  ["dry", "wrong"],
  ["fan_only", "wrong"],
]);
/**
 * The actions that a unit can report, as Home Assistant and Zigbee2MQTT name them. Drying counts as
 * cooling, because a unit dries the air by cooling it.
 */
const ACTIONS = {
  cooling: ["cooling", "cool", "drying"],
  heating: ["heating", "heat", "preheating", "defrosting"],
  none: ["off", "idle", "fan", "fan_only"],
};
/**
 * The smallest gap between the heating and cooling setpoints, in °C. A thermostat may reject a
 * narrower one. This is the largest gap that a Zigbee thermostat can demand.
 */
const RANGE_MIN = 2.5;
/** If a unit stays at a whole degree for this many commands, we stop sending it fractions. */
const ROUNDINGS_MAX = 3;

export interface UnitCommand {
  readonly mode?: "off" | "cool" | "heat";
  /** The setpoints in the device's temperature unit, in the order in which they must be sent. */
  readonly setpoints: readonly (readonly [ClimateJob, number])[];
}

/**
 * The state that a climate entity last reported. Temperatures are in °C, and modes and actions have
 * their Home Assistant names.
 */
export interface ClimateEntity {
  readonly modes: readonly string[];
  readonly scale: SetpointScale;
  /** Whether heating and cooling have separate setpoints, instead of sharing one. */
  readonly hasRange: boolean;
  readonly mode: string | undefined;
  readonly action: string | undefined;
  readonly setpoints: Readonly<Record<ClimateJob, number | undefined>>;
  readonly status: Pick<ValveStatus, "temperature" | "isByProgram" | "battery" | "warning">;
  send(command: UnitCommand): Promise<void>;
}

export interface ClimateLink {
  /** Returns the entity without changing it. Rejects if the device is unreachable. */
  reach(): Promise<ClimateEntity>;
  close(): void;
}

/**
 * Creates the driver, which has the same interface as that of a radiator valve. The unit only heats
 * if it has a heating mode and `may_heat` is set.
 */
export function airConditioner(
  { may_heat }: { readonly may_heat?: boolean },
  link: ClimateLink,
): ValveDriver {
  const jobsOf = ({ modes }: ClimateEntity): readonly ClimateJob[] =>
    may_heat && modes.includes("heat") ? JOBS : ["cooling"];

  // Many adapter boards advertise finer steps than their unit accepts. If we ask for 22.5 °C and
  // the unit reports 22, the command would be repeated forever, and the unit beeps each time. So we
  // count such commands, and then switch to whole degrees.
  let roundedCommandCount = 0;
  const reach = async (): Promise<ClimateEntity> => {
    const entity = await link.reach();
    const hasFractionalSetpoint = (activeSetpoint(entity) ?? 0) % 1 !== 0;
    if (hasFractionalSetpoint) roundedCommandCount = 0;
    return roundedCommandCount < ROUNDINGS_MAX
      ? entity
      : { ...entity, scale: { ...entity.scale, step: 1 } };
  };

  return {
    async read() {
      const entity = await reach();
      return statusOf(entity, jobsOf(entity));
    },
    async set(degC, job = "cooling") {
      const entity = await reach();
      if (!jobsOf(entity).includes(job)) {
        throw new DiagnosisError(diagnose("unit-cannot-heat"));
      }
      await entity.send(buildCommand(entity, job, degC));
      if (isRounded(entity, degC)) roundedCommandCount++;
    },
    turnOff: async () => (await link.reach()).send({ mode: "off", setpoints: [] }),
    close: async () => link.close(),
  };
}

/** Returns the setpoint of the current mode in °C, or undefined unless the mode is cool or heat. */
function activeSetpoint({ mode, setpoints }: ClimateEntity): number | undefined {
  const job = JOBS.find((candidate) => MODE_FOR[candidate] === mode);
  return job && reportedSetpoint(setpoints[job]);
}

/**
 * Whether we are asking for a fraction while the unit's setpoint is within a degree of it. If that
 * keeps happening, the unit is rounding our commands.
 */
function isRounded(entity: ClimateEntity, degC: number): boolean {
  return degC % 1 !== 0 && Math.abs(Number(activeSetpoint(entity)) - degC) < 1;
}

function statusOf(entity: ClimateEntity, jobs: readonly ClimateJob[]): ValveStatus {
  const job = JOBS.find((candidate) => MODE_FOR[candidate] === entity.mode);
  return {
    ...entity.status,
    mode: MODES.get(entity.mode) ?? "unknown",
    setpoint: reportedSetpoint(entity.setpoints[job ?? "cooling"]),
    isHeating: isDoing(entity, "heating"),
    unit: { modeName: entity.mode, job, jobs, isCooling: isDoing(entity, "cooling") },
    nearestSetpoint: (degC) => nearestSetpoint(entity.scale, degC),
  };
}

/**
 * Whether the unit is doing this job right now. If it reports no known action, we infer the answer
 * from its mode, setpoint and thermometer. Returns undefined if those aren't enough.
 */
function isDoing(entity: ClimateEntity, job: ClimateJob): boolean | undefined {
  const { mode, action = "" } = entity;
  // Some units keep their last action when they are turned off.
  if (mode === "off" || mode === "fan_only") return false;
  if (Object.values(ACTIONS).flat().includes(action)) return ACTIONS[job].includes(action);
  if (MODES.get(mode) !== "regulating") return undefined;
  if (mode !== MODE_FOR[job]) return false;

  const { temperature } = entity.status;
  const setpoint = reportedSetpoint(entity.setpoints[job]);
  if (temperature === undefined || setpoint === undefined) return undefined;
  return job === "cooling" ? temperature > setpoint : temperature < setpoint;
}

/**
 * Builds the command for a job and a setpoint in °C. The unit beeps at each message, so either the
 * mode or the setpoint is left out if it is already correct.
 */
function buildCommand(entity: ClimateEntity, job: ClimateJob, wanted: number): UnitCommand {
  const { scale, setpoints, hasRange } = entity;
  const degC = nearestSetpoint(scale, wanted);
  const modeChange = entity.mode === MODE_FOR[job] ? undefined : { mode: MODE_FOR[job] };
  if (modeChange && reportedSetpoint(setpoints[job]) === degC)
    return { ...modeChange, setpoints: [] };

  // If the other job's setpoint would be too close, move it out of the way first. The heating
  // setpoint moves down, and the cooling setpoint moves up. `allowedSetpoint` converts °C to a
  // value that the device accepts, in its own temperature unit.
  const requested = [job, allowedSetpoint(scale, degC)] as const;
  const otherJob = job === "cooling" ? "heating" : "cooling";
  const direction = job === "cooling" ? -1 : 1;
  const gapDegC = direction * (Number(setpoints[otherJob]) - degC);
  const isInTheWay = hasRange && gapDegC < RANGE_MIN;
  const movedAside = [
    otherJob,
    allowedSetpoint(scale, degC + direction * Math.ceil(RANGE_MIN)),
  ] as const;
  return { ...modeChange, setpoints: isInTheWay ? [movedAside, requested] : [requested] };
}
