import * as v from "valibot";
import { valueAndAge } from "#base/readings/measurement";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { whyImpossible } from "#firmware-bridge/sensors/filters/plausibility";
import { deviceChange } from "#office/devices/changes";
import { newRoomChanges } from "#office/rooms/changes";
import { pushedSchema, roomSchema } from "#office/rooms/schemas";
import { selfSchema } from "#office/status/schemas";
import type { Cli } from "../../cli.ts";
import { ApiError } from "../../client.ts";
import { shownKey } from "../../signing.ts";
import { devicesOf } from "../devices/named.ts";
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
  if (you.role !== "administrator") {
    const fix = "let an administrator send the first reading, or name another with --sensor";
    throw new ApiError(404, `there is no sensor "${sensor}" in "${roomName}": ${fix}`);
  }

  const devices = await devicesOf(cli);
  if (devices.some(({ id }) => id === sensor)) return;

  // A mistake must not leave a sensor and a room behind.
  const measured = valueAndAge(reading, Date.now());
  const mistake = measured.ok ? whyImpossible(kind, Number(measured.value.value)) : measured.error;
  if (mistake !== undefined) throw new ApiError(422, mistake);

  const key = roomKey(roomName);
  const rooms = await cli.api.get("/v1/rooms", v.array(roomSchema));
  const known =
    [...rooms, ...devices].find((one) => one.room === key) ??
    rooms.find((one) => roomKey(one.name) === key);
  const room = shownKey(cli, roomName, known?.room ?? key);

  const { id: pi } = await cli.api.get("/v1/node", selfSchema);
  const device = deviceChange(sensor, { platform: "push", name: nameOfRoomKey(sensor), pi, room });
  await cli.api.change([...(known ? [] : newRoomChanges(roomName)), device]);
  cli.stderr(`Added the sensor "${sensor}" to the ${known ? "" : "new "}room "${roomName}".\n`);
}
