// Decides which room a pushed reading belongs to. The Pi has to do this, because a script with a
// push token can't look rooms up.
//
// A room keeps its key when it is renamed. So if "Sales" becomes "Support", its key is still
// `sales`, and another room can take the name "Sales". A room's default sensor is the push sensor
// that is named after it, such as `script-sales`. `sensorOfRoom` returns that ID.

import type { Result } from "#base/result";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import type { Device } from "../../devices/devices.ts";
import { sensorOfRoom } from "../../devices/shared/script-sensor.ts";
import { findRoom } from "../find-room.ts";
import type { Rooms } from "../office-rooms.ts";
import { checkNotDeleted } from "../room-lifecycle.ts";
import { findUnambiguousRoom } from "./ambiguity.ts";
import { plainName } from "./namesakes.ts";

export interface Address {
  readonly sensor: string;
  readonly room?: string;
}

/**
 * Returns the sensor and the room key for a reading. An unknown room is returned as it was written.
 * Throws `Refused` if several rooms have the name.
 */
export function addressOfReading(
  { sensor, room: text }: Address,
  rooms: Rooms,
  findDevice: (sensor: string) => Result<Device, unknown>,
): Address {
  if (text === undefined) return { sensor };

  const device = findDevice(sensor);
  const sensorRoom = device.ok ? device.value.room : undefined;
  const isDefaultSensor = sensor === sensorOfRoom(text);
  if (sensorRoom === text && !isDefaultSensor) return { sensor, room: sensorRoom };

  const room = findCurrentRoom(text, rooms);
  if (room === undefined) {
    // No room has this name now, but the sensor's room may have had it before a rename. A key
    // begins with its room's original name, so we can recognise that case, and the script keeps
    // working.
    const isRenamed = sensorRoom !== undefined && `${sensorRoom}-`.startsWith(`${roomKey(text)}-`);
    return { sensor, room: isRenamed ? sensorRoom : text };
  }

  // Suppose that `script-sales` is in the former Sales room, and the room with the key `annex` is
  // now called "Sales". A reading for "Sales" then goes to `script-annex`.
  const isElsewhere = isDefaultSensor && sensorRoom !== undefined && sensorRoom !== room;
  return { sensor: isElsewhere ? sensorOfRoom(room) : sensor, room };
}

/** Finds a room. As in all commands, a current name wins over the key of a renamed room. */
function findCurrentRoom(text: string, rooms: Rooms): string | undefined {
  const known = rooms.known();

  // Leave out a room that has the text as its key, but has since been renamed. `plainName` returns
  // a room's current name in the form of a key.
  const others = known.filter(
    (candidate) => candidate.room !== text || plainName(candidate) === text,
  );
  const isKeyOfRenamedRoom = others.length < known.length;
  if (isKeyOfRenamedRoom && others.some((candidate) => plainName(candidate) === text)) {
    // This only refuses a name that several rooms have, and quotes it as people write it.
    findUnambiguousRoom(nameOfRoomKey(text), others);
    return findRoom(text, others);
  }

  const found = findUnambiguousRoom(text, known);
  if (found !== undefined) checkNotDeleted(text, rooms);
  return found;
}
