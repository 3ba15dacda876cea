// The problems of rooms: old values, a paused thermostat, and air that people find unpleasant.

import { type Fault, fault } from "../../base/problems/fault.ts";
import { type Problem, problemOf } from "../../base/problems/problem.ts";
import { KINDS } from "../../base/readings/kind.ts";
import { nameOfRoomKey } from "../../base/text/room-name.ts";
import type { FeatureContext } from "../../feature/feature.ts";
import { deviceOfSensor } from "../devices/changes.ts";
import { officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { deviceProblems } from "../devices/status.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { offlineProblemId } from "../nodes/problems.ts";
import { roomsFeature } from "../rooms/feature.ts";
import type { ReadingView, RoomView } from "../rooms/views.ts";
import type { ThermostatDocument } from "./schemas.ts";
import type { Thermostats } from "./thermostats.ts";

/** A room with a target is too warm or too cold this far from it. A guess. */
const OFF_TARGET_C = 2;

export function roomProblems(
  thermostats: Thermostats,
  context: FeatureContext,
): readonly Problem[] {
  const rooms = context.use(roomsFeature).withoutAdvice();
  const thermostatOf = new Map(thermostats.all().map((one) => [one.room, one]));
  const hasOldValue = rooms.some(({ readings }) => readings.some(({ stale }) => stale));
  const causeOf = hasOldValue ? causesOfOldValues(context) : () => undefined;

  return rooms.flatMap((view) => {
    const { room, name = nameOfRoomKey(room), readings } = view;
    const thermostat = thermostatOf.get(room);
    const inRoom = (found: Fault, old?: ReadingView) =>
      problemOf(found, {
        subject: { kind: "room", id: room, name },
        room,
        cause: old && causeOf(old),
      });
    const problems = discomfort(view, thermostat).map((found) => inRoom(found));

    if (thermostat !== undefined && isPaused(thermostat)) {
      const thermometer = readings.find(({ kind }) => kind === "temperature");
      problems.push(inRoom(fault("thermostat-paused"), thermometer));
    }

    const old = readings.filter(({ stale }) => stale);
    if (old.length > 0 && old.length === readings.length) {
      return [...problems, inRoom(fault("room-silent"), old[0])];
    }
    for (const reading of old) {
      const device = officeDevices(context.replica).get(deviceOfSensor(reading.sensorKey));
      problems.push(
        inRoom(fault("value-old", { device: device?.name ?? reading.sensor }), reading),
      );
    }
    return problems;
  });
}

/** Returns a function that finds the problem of an old value's device, or else of its Pi. */
function causesOfOldValues({ use }: FeatureContext): (old: ReadingView) => string | undefined {
  const pis = new Map(
    use(nodesFeature)
      .list()
      .map((pi) => [pi.id, offlineProblemId(pi)]),
  );
  const devices = new Map(
    deviceProblems(use(devicesFeature)).map((one) => [one.subject.id, one.id]),
  );
  return ({ sensorKey, node }) => devices.get(deviceOfSensor(sensorKey)) ?? pis.get(node);
}

/** A valve goes on by its own thermometer. */
function isPaused({ mode, temperature, has_valve }: ThermostatDocument): boolean {
  return mode !== "off" && temperature === null && has_valve !== true;
}

function discomfort(room: RoomView, thermostat: ThermostatDocument | undefined): readonly Fault[] {
  const fresh = (wanted: ReadingView["kind"]) =>
    Number(room.readings.find(({ kind, stale }) => kind === wanted && !stale)?.value);
  const faults: Fault[] = [];

  // A missing value is NaN, for which all comparisons are false.
  const ppm = Math.round(fresh("co2"));
  if (ppm > (KINDS.co2.comfort?.high ?? Infinity)) faults.push(fault("room-stuffy", { ppm }));

  const temperature_c = fresh("temperature");
  const { low, high } = pleasantRange(room, thermostat);
  if (temperature_c > high) faults.push(fault("room-warm", { temperature_c, limit_c: high }));
  if (temperature_c < low) faults.push(fault("room-cold", { temperature_c, limit_c: low }));
  return faults;
}

/** In °C: near the room's target, or else what most people like. */
function pleasantRange(room: RoomView, thermostat: ThermostatDocument | undefined) {
  const aims = aimsOf(room, thermostat);
  if (aims.length === 0) return KINDS.temperature.comfort ?? { low: -Infinity, high: Infinity };
  return { low: Math.min(...aims) - OFF_TARGET_C, high: Math.max(...aims) + OFF_TARGET_C };
}

function aimsOf(room: RoomView, thermostat: ThermostatDocument | undefined): readonly number[] {
  if (thermostat === undefined) {
    return room.targets.flatMap(({ kind, value }) => (kind === "temperature" ? Number(value) : []));
  }

  const { preset, state, saving, usual, setpoint } = thermostat;
  // A room that saves, or warms up after it, may be anywhere between the two temperatures.
  if (preset === "saving" || state === "early") return [saving, usual];
  return setpoint === null || state === "frost" ? [] : [setpoint];
}
