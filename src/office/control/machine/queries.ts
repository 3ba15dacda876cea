// Read-only queries on the state of a switch, such as which fault to show and when the next check
// is due. `OwnActuator` exposes the results to the rest of the feature.

import { type Fault, fault, whileMaybeOn } from "#base/problems/fault";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { ActuatorStatus } from "#firmware-bridge/actuators/driver";
import { type Moment, repeatAtMs } from "./commands.ts";
import { NEVER, trippedProtection } from "./core.ts";
import type { SwitchMachine } from "./states.ts";
import { AGAIN_MS, REPEAT_MS, TIMER_OVER_MS } from "./timing.ts";

/** After the relay opens, a plug's meter drops to `OFF_WATTS_MAX` or less within this time. */
const METER_LAG_MS = 30 * SECOND_MS;
const OFF_WATTS_MAX = 20;
/** A readable device must confirm a command, or its first repeat, within this time. */
const CONFIRM_MS_MAX = REPEAT_MS.min + 15 * SECOND_MS;

/** Returns the device's last report, or undefined if there is no report that can be trusted. */
export function statusOf({ contact }: SwitchMachine): ActuatorStatus | undefined {
  return contact.name === "reporting" ? contact.status : undefined;
}

/**
 * Whether the device is on, or might be on. If it stops reporting, only the expiry of its own timer
 * proves that it is off.
 */
export function mayRun(machine: SwitchMachine, nowMs: Millis): boolean {
  const { device, reads, state } = machine;
  const { last, isEndUnconfirmed } = machine.commands;
  if (isEndUnconfirmed) return true;

  const isStarting = last?.state === "on" && last.awaitsConfirmation;
  if (state === "off" && !isStarting) return false;
  if (!device.hasTimer || device.safe === "on") return true;

  const lastContactMs = Math.max(reads.knownMs, last?.atMs ?? device.openedMs);
  return nowMs <= lastContactMs + TIMER_OVER_MS;
}

/** Returns the device's most important fault. If it has none, returns its warning, if any. */
export function faultOf(machine: SwitchMachine, nowMs: Millis): Fault | undefined {
  const status = statusOf(machine);
  const failure = failureOf(machine);
  if (failure === undefined) return status?.warning;

  return status?.state !== "off" && mayRun(machine, nowMs) ? whileMaybeOn(failure) : failure;
}

/** Returns the whole milliseconds until the next deadline, or infinity if there is none. */
export function dueInMs(machine: SwitchMachine, moment: Moment): Millis {
  const { nowMs, policy } = moment;
  const { state, sinceMs, contact, commands, request, timerEndsMs } = machine;
  const isFailing = contact.name === "unreachable" || commands.failure !== undefined;

  const deadlines = [
    isFailing ? nowMs + AGAIN_MS : NEVER,
    sinceMs + (state === "on" ? policy.maxRunTimeMs : policy.minOffTimeMs),
    request?.untilMs ?? NEVER,
    repeatAtMs(machine, moment),
    timerEndsMs,
  ];
  return Math.ceil(Math.min(...deadlines.filter((atMs) => atMs > nowMs)) - nowMs);
}

function failureOf(machine: SwitchMachine): Fault | undefined {
  const { contact, commands, checkedMs } = machine;
  if (contact.name === "unreachable") return contact.fault;
  if (isRelayStuck(machine)) return fault("relay-stuck");

  const protection = trippedProtection(machine);
  if (protection) return fault("plug-tripped", { protection });
  if (commands.failure !== undefined) return commands.failure;

  const isOverdue = checkedMs - commands.unconfirmedSinceMs >= CONFIRM_MS_MAX;
  return isOverdue ? fault("plug-silent") : undefined;
}

/** Whether the device has reported being off for a while, but is still drawing power. */
function isRelayStuck(machine: SwitchMachine): boolean {
  const { state, powerW = 0 } = statusOf(machine) ?? {};
  const hasMeterSettled = machine.reads.knownMs - machine.sinceMs > METER_LAG_MS;
  return state === "off" && hasMeterSettled && powerW > OFF_WATTS_MAX;
}
