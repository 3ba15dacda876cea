import { type Degrees, fromCelsius, toCelsius } from "#base/language/degrees";
import type { Switched } from "#base/readings/actuator";
import { unitOf } from "#base/readings/kind";
import { SECOND_MS } from "#base/time/time";
import { type ActuatorView, withCurrentValue } from "../../control/actuator-views.ts";
import { explainReason } from "../../control/shared/actuator-reason.ts";
import { isVisitorTarget } from "../../settings/shared/visitor-targets.ts";
import type { ThermostatDocument } from "../../thermostats/schemas.ts";
import { besidesOverride } from "../../thermostats/shared/next-change.ts";
import { isThermostatJob, modeAfter, type ThermostatJob } from "../../thermostats/turn.ts";
import { isWithin, type Of } from "../intent.ts";
import type { AskView } from "../view.ts";
import type { Answering } from "./phrasing.ts";
import { type AnswerLine, LINES_MAX, notAll, type Phrasing } from "./phrasing.ts";
import { answerReading } from "./readings.ts";

/** Says whether actuators are on, and why. "Is the heater on" also asks for a radiator. */
export const answerActuator: Answering<"actuator"> = (view, phrasing, asked) => {
  const { actuatorName, actuatorKind } = asked.actuator;
  const { where } = asked;
  const found = view.actuators.filter(
    ({ room, name, kind }) =>
      isWithin(where, room) && (name === actuatorName || kind === actuatorKind),
  );
  if (found.length === 0) {
    if (actuatorKind !== "light") return [missing(phrasing, asked)];
    // A light sensor tells if it is on.
    return answerReading(view, phrasing, { type: "reading", kind: "light", where, isRated: true });
  }
  const isOn = ({ state }: ActuatorView) => Number(state === "on");
  const shown = found.toSorted((one, other) => isOn(other) - isOn(one)).slice(0, LINES_MAX);
  return [
    ...shown.map((one) => stateLine(withCurrentValue(one, view.rooms), phrasing)),
    ...notAll(phrasing, found, LINES_MAX),
  ];
};

/** Says how to switch an actuator, if exactly one is meant. Answering switches nothing. */
export const answerSwitch: Answering<"switch"> = (view, phrasing, asked) => {
  const { where, state, forMs } = asked;
  const { actuatorName, actuatorKind } = asked.actuator;
  const found = view.actuators.filter(
    ({ room, name, kind }) =>
      isWithin(where, room) &&
      (actuatorName === undefined ? kind === actuatorKind : name === actuatorName),
  );
  const [one, ...others] = found;
  if (one === undefined) return [missing(phrasing, asked)];

  // We prefer the thermostat, because it stops at the target. Only a manual override has a length.
  const [thermostat, ...more] = view.thermostats.filter(
    ({ room, actuators }) =>
      isWithin(where, room) && found.some(({ actuator }) => actuators.includes(actuator)),
  );
  if (thermostat && more.length === 0 && isThermostatJob(one.kind) && forMs === undefined) {
    return turnLines(view, phrasing, thermostat, { job: one.kind, state });
  }

  if (others.length > 0) {
    const choices = found.map(({ room, name }) => `${name} (${phrasing.room(room)})`);
    return [{ text: phrasing.text("actuatorWhich", { choices: phrasing.list(choices) }) }];
  }
  const { room, actuator, pi } = one;
  if (one.mode === "manual" && one.state === state && forMs === undefined) {
    return [stateLine(one, phrasing), { text: phrasing.text("nothingToChange") }];
  }

  const text = phrasing.text("switchHow", {
    slug: phrasing.roomInCommand(room),
    actuator,
    value: state,
  });
  const length = forMs !== undefined && { for: `${forMs / SECOND_MS}s` };
  return [{ text, sources: [pi], switch: { room, actuator, state, ...length } }];
};

function turnLines(
  view: AskView,
  phrasing: Phrasing,
  thermostat: ThermostatDocument,
  { job, state }: { readonly job: ThermostatJob; readonly state: Switched },
): AnswerLine[] {
  const { room, mode: before, preset, state: reason } = thermostat;
  const mode = modeAfter(before, job, state);
  const slots = { slug: phrasing.roomInCommand(room), mode };
  const text = phrasing.text("modeHow", slots);
  const wouldSave =
    preset === "eco" || reason === "standby" || (reason === "off" && !view.comfortIn(room).applies);
  if (state === "on" && wouldSave) {
    return [
      { text, thermostat: { room, mode, preset: "comfort" } },
      { text: phrasing.text("presetToo", slots) },
    ];
  }

  if (mode !== before) return [{ text, thermostat: { room, mode } }];
  if (state === "on") return [alreadyOnLine(phrasing, thermostat, job)];
  return [{ text: phrasing.text(ALREADY[job].off, { room: phrasing.room(room) }) }];
}

const ALREADY = {
  heating: { on: "alreadyHeating", off: "alreadyNotHeating", offer: "offerWarmer" },
  cooling: { on: "alreadyCooling", off: "alreadyNotCooling", offer: "offerCooler" },
} as const;

/** Says that the thermostat has the wanted mode already, and offers a target that asks for more. */
function alreadyOnLine(
  phrasing: Phrasing,
  thermostat: ThermostatDocument,
  job: ThermostatJob,
): AnswerLine {
  const { room, target, next, setpoint, override } = thermostat;
  const slots = { room: phrasing.room(room), value: phrasing.value("temperature", target) };
  const text = phrasing.withNextChange(phrasing.text(ALREADY[job].on, slots), next);

  // No target helps while a window is open, or while the devices don't follow the thermostat.
  const value = furtherTarget(thermostat, job, phrasing.isFahrenheit ? "F" : "C");
  const isUsual = isVisitorTarget("temperature", value);
  if (setpoint === null || override !== undefined || !isUsual) return { text };

  const offer = phrasing.text(ALREADY[job].offer, { value: phrasing.value("temperature", value) });
  return { text: `${text} ${offer}`, alternative: { room, kind: "temperature", value } };
}

/** A target in °C that is at least 1 °C beyond the present one and the room's temperature. */
function furtherTarget(
  { target, temperature }: ThermostatDocument,
  job: ThermostatJob,
  degrees: Degrees,
): number {
  const both = [target, temperature ?? target];
  const whole =
    job === "cooling"
      ? Math.floor(fromCelsius(Math.min(...both) - 1, degrees))
      : Math.ceil(fromCelsius(Math.max(...both) + 1, degrees));
  return toCelsius(whole, degrees);
}

export function missing(
  phrasing: Phrasing,
  { actuator, where }: Omit<Of<"actuator">, "type">,
): AnswerLine {
  const rooms = where.scope === "rooms" ? phrasing.rooms(where.rooms) : phrasing.text("anyRoom");
  return { text: phrasing.text("actuatorMissing", { actuator: actuator.text, rooms }) };
}

/** "Lab: heating is on. Temperature is 19.4 degrees, and the target is 21 degrees." */
function stateLine(
  { room, name, kind, state, desired, since, reason, until, next, pi }: ActuatorView,
  phrasing: Phrasing,
): AnswerLine {
  const why = explainReason(reason, desired ?? "off", phrasing.language.name, {
    quantity: (measured, value) => phrasing.quantity(value, unitOf(measured)),
    span: (spanMs) => phrasing.span(spanMs),
    until: until && phrasing.clock(Date.parse(until)),
  });
  const text = phrasing.text(state === null ? "actuatorUnknown" : STATES[state], {
    room: phrasing.room(room),
    actuator: kind === "switch" ? name : phrasing.actuator(kind),
    when: phrasing.moment(Date.parse(since)),
    why: phrasing.withNextChange(why, besidesOverride(next), kind),
  });
  return { text, sources: [pi] };
}

const STATES = { on: "actuatorOn", off: "actuatorOff" } as const;
