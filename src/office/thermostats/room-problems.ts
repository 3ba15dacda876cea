// The problems of rooms: old values, a paused thermostat, and air that people find unpleasant.

import { type Fault, fault } from "#base/problems/fault";
import { type Problem, problemOf } from "#base/problems/problem";
import { nameOfRoomKey } from "#base/text/room-name";
import type { FeatureContext } from "#feature/feature";
import { officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { deviceProblems } from "../devices/status.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { offlineProblemId } from "../nodes/problems.ts";
import { roomsFeature } from "../rooms/feature.ts";
import type { ReadingView, RoomView } from "../rooms/views.ts";
import { type Comfort, comfortIn, discomfortOf } from "./comfort.ts";
import type { ThermostatDocument } from "./schemas.ts";
import type { Thermostats } from "./thermostats.ts";

export function roomProblems(
  thermostats: Thermostats,
  context: FeatureContext,
): readonly Problem[] {
  const rooms = context.use(roomsFeature).list();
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
    const problems = discomfort(view, comfortIn(thermostats, view)).map((found) => inRoom(found));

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

function discomfort({ readings }: RoomView, comfort: Comfort): readonly Fault[] {
  const { limits } = comfort;
  return readings.flatMap((reading): Fault[] => {
    const value = Number(reading.value);
    const type = discomfortOf(limits, reading.kind, value);
    if (type === undefined || reading.stale || !comfort.applies) return [];
    if (type === "room-stuffy") return [fault(type, { ppm: Math.round(value) })];

    const limit_c = type === "room-warm" ? limits.too_warm_degc : limits.too_cold_degc;
    return [fault(type, { temperature_c: value, limit_c })];
  });
}
