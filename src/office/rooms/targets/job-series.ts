// Says in which series the history records an actuator's work. Its "jobs" are heating and cooling,
// and they are recorded for each room that it serves, together with that room's setpoint.

import type { Replica } from "#mesh/protocol/replica/replica";
import { type ActuatorDevice, officeDevices } from "../../devices/devices.ts";
import { deviceOfSensor } from "../../devices/shared/device-id.ts";
import type { StoredReading } from "../../devices/stored-readings.ts";
import { nodeRoom } from "../../nodes/node-views.ts";
import { JOBS, jobsOf } from "./equipment.ts";

type Series = Pick<StoredReading, "sensor" | "kind" | "room">;

/**
 * Lists the series of an actuator's jobs. A sample holds one value of each kind, so a job in
 * another room than the actuator's own gets the sensor key `ID.INDEX`.
 */
export function listJobSeries(replica: Replica, device: ActuatorDevice): readonly Series[] {
  const ownRoom = device.room ?? nodeRoom(replica, device.pi);
  const jobs = jobsOf(replica, device);
  const inOwnRoom = jobs.filter(({ room }) => room === ownRoom);
  const elsewhere = jobs.filter(({ room }) => room !== ownRoom);
  return [
    ...inOwnRoom.map((job) => ({ ...job, sensor: device.id })),
    ...elsewhere.map((job, index) => ({ ...job, sensor: `${device.id}.${index}` })),
  ];
}

/** Whether a series records a job that its actuator no longer has, or the setpoint of such a job. */
export function isFormerJob(replica: Replica, { sensor, kind, room }: Series): boolean {
  const isSetpoint = kind === "setpoint";
  if (!isSetpoint && !JOBS.some((job) => job === kind)) return false;

  const device = officeDevices(replica).get(deviceOfSensor(sensor));
  if (device?.role !== "actuator") return false;

  return !listJobSeries(replica, device).some(
    (job) => job.sensor === sensor && job.room === room && (isSetpoint || job.kind === kind),
  );
}
