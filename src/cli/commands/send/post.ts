import { valueAndAge } from "#base/readings/measurement";
import { nameOfRoomKey } from "#base/text/room-name";
import { whyImpossible } from "#firmware-bridge/sensors/filters/plausibility";
import { deviceSchema } from "#office/devices/schemas";
import { pushedSchema } from "#office/rooms/schemas";
import type { Cli } from "../../cli.ts";
import { ApiError } from "../../client.ts";
import { devicesOf, roomsInUse } from "../devices/named.ts";
import type { SentReading } from "./line.ts";

/** Sends all readings, or throws an ExitError. Adds the missing sensor of a single reading. */
export async function postReadings(cli: Cli, readings: readonly SentReading[]): Promise<void> {
  const post = () => cli.api.post("/v1/readings", readings, pushedSchema);
  try {
    await post();
  } catch (error) {
    const only = readings.length === 1 ? readings[0] : undefined;
    const isUnknown = error instanceof ApiError && error.status === 404;
    if (!isUnknown || only?.room === undefined) throw error;

    await addMissingSensor(cli, only, only.room);
    await post();
  }
}

async function addMissingSensor(cli: Cli, reading: SentReading, roomName: string): Promise<void> {
  const { sensor, kind } = reading;
  const { you } = await cli.api.access();
  if (you.role !== "admin") {
    const fix = "let an administrator send the first reading, or name another with --sensor";
    throw new ApiError(404, `there is no sensor "${sensor}" in "${roomName}": ${fix}`);
  }

  const devices = await devicesOf(cli);
  if (devices.some(({ id }) => id === sensor)) return;

  // A mistake must not leave a sensor and a room behind.
  const measured = valueAndAge(reading, Date.now());
  const mistake = measured.ok ? whyImpossible(kind, Number(measured.value.value)) : measured.error;
  if (mistake !== undefined) throw new ApiError(422, mistake);

  const rooms = await roomsInUse(cli);
  const device = {
    device_id: sensor,
    platform: "push",
    name: nameOfRoomKey(sensor),
    room: roomName,
  };
  const { room } = await cli.api.post("/v1/devices", device, deviceSchema);
  const kindOfRoom = rooms.has(room) ? "room" : "new room";
  cli.stderr(`Added the sensor "${sensor}" to the ${kindOfRoom} "${roomName}".\n`);
}
