// Turns a decision into the setpoint that the device should have, by adding the shift to it.
//
// The "shift" is a correction that makes the device follow the room's thermometer instead of its
// own (see `shift.ts`). A "unit" is an air conditioner.

import type { Millis } from "#base/time/time";
import { type Decision, frostSetpoint } from "../decide.ts";
import type { ActuatorPolicy, MeasuredFacts } from "../inputs.ts";
import { afterDecision } from "../machine/core.ts";
import { trustedTemperature } from "../thermostat-desired-state.ts";
import { reportOf } from "./queries.ts";
import { watchRoom } from "./room-watch.ts";
import { adjustUnitShift, adjustValveShift, type ValveRoom } from "./shift.ts";
import { type ValveMachine, withoutDeviceOverride } from "./states.ts";

/** Makes a new decision, and updates the shift and the desired setpoint. */
export function decideSetpoint(
  before: ValveMachine,
  policy: ActuatorPolicy,
  measured: MeasuredFacts,
  nowMs: Millis,
): ValveMachine {
  const configured = { ...before, job: policy.kind ?? before.job, frost: frostSetpoint(policy) };
  const decided = afterDecision(configured, policy, measured, nowMs);
  const { decision } = decided.verdict;
  const { reason } = decision;

  const room: ValveRoom = {
    target: reason.type === "valve" || reason.type === "unit" ? reason.target : undefined,
    temperature: trustedTemperature(measured),
    valve: reportOf(before),
  };
  const shifted = applyShift(followRoom(decided, room, policy), decision);

  // Frost protection, an open window and cooling all cancel an override made on the device.
  const isOverruled = shifted.desired !== undefined || reason.type === "left-alone";
  const machine = isOverruled ? withoutDeviceOverride(shifted) : shifted;
  if (machine.desired === before.desired) return machine;

  return { ...withoutConfirmedSetpoint(machine), nextReadMs: nowMs };
}

/** Adjusts the shift to the room's temperature. For a valve, also checks whether it seems stuck. */
function followRoom(machine: ValveMachine, room: ValveRoom, policy: ActuatorPolicy): ValveMachine {
  const { device, shift, job, checkedMs } = machine;
  if (device.type === "unit") {
    return { ...machine, shift: adjustUnitShift(shift, room, job, checkedMs) };
  }

  const watch = watchRoom(device.watch, room, policy.thermostat?.comfort ?? Number.NaN, checkedMs);
  return {
    ...machine,
    device: { ...device, watch },
    shift: adjustValveShift(shift, room, checkedMs),
  };
}

/**
 * Sets the desired setpoint to the decided one plus the shift. A device that should be off isn't
 * shifted, and no shift goes below frost protection.
 */
function applyShift(machine: ValveMachine, { state, setpoint }: Decision): ValveMachine {
  const { device, shift, frost } = machine;
  if (setpoint === undefined) return { ...machine, desired: undefined, appliedShift: 0 };
  if (state === "off") {
    return { ...machine, desired: device.type === "unit" ? "off" : setpoint, appliedShift: 0 };
  }

  if (device.type === "unit") {
    const desired = Math.max(setpoint + shift.degC, frost);
    return { ...machine, desired, appliedShift: shift.degC };
  }

  const appliedShift = Math.max(shift.degC, Math.min(0, frost - setpoint));
  return { ...machine, desired: setpoint + appliedShift, appliedShift };
}

function withoutConfirmedSetpoint(machine: ValveMachine): ValveMachine {
  const { contact } = machine;
  if (contact.name !== "reporting" || contact.status === undefined) return machine;

  const status = { ...contact.status, setpoint: undefined };
  return { ...machine, contact: { ...contact, status } };
}
