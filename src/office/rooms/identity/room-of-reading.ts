// Decides which room a pushed reading belongs to. The Pi has to do this, because a script with a
// push token can't look rooms up.
//
// A room's default sensor is the push sensor that is named after it, such as `script-sales`.

import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import type { Device } from "../../devices/devices.ts";
import { sensorOfRoom } from "../../devices/shared/script-sensor.ts";
import { findRoom } from "../find-room.ts";
import type { Rooms } from "../office-rooms.ts";
import { checkNotDeleted } from "../room-lifecycle.ts";
import { checkNameIsUnambiguous } from "./ambiguity.ts";
import { plainName } from "./namesakes.ts";

interface Address {
  readonly sensor: string;
  readonly room?: string;
}

/**
 * Returns the sensor and the room key for a reading. An unknown room is returned as it was written.
 * Throws `Refused` if several rooms have the name.
 *
 * A room's default sensor follows the room's name. For example, if `script-sales` isn't in the room
 * that is now called "Sales", the reading goes to the sensor that is named after that room's key.
 */
export function addressOfReading(
  { sensor, room: text }: Address,
  rooms: Rooms,
  find: (sensor: string) => Device | undefined,
): Address {
  if (text === undefined) return { sensor };

  const sensorRoom = find(sensor)?.room;
  const isDefaultSensor = sensor === sensorOfRoom(text);
  if (sensorRoom === text && !isDefaultSensor) return { sensor, room: sensorRoom };

  const room = findCurrentRoom(text, rooms);
  if (room === undefined) {
    // A key begins with its room's original name, so a script keeps working after a rename.
    const isRenamed = sensorRoom !== undefined && `${sensorRoom}-`.startsWith(`${roomKey(text)}-`);
    return { sensor, room: isRenamed ? sensorRoom : text };
  }

  const isElsewhere = isDefaultSensor && sensorRoom !== undefined && sensorRoom !== room;
  return { sensor: isElsewhere ? sensorOfRoom(room) : sensor, room };
}

/** Finds a room. As in all commands, a current name wins over the key of a renamed room. */
function findCurrentRoom(text: string, rooms: Rooms): string | undefined {
  const known = rooms.known();

  // Leave out a room that has the text as its key, but has since been renamed.
  const others = known.filter(
    (candidate) => candidate.room !== text || plainName(candidate) === text,
  );
  const isKeyOfRenamedRoom = others.length < known.length;
  if (isKeyOfRenamedRoom && others.some((candidate) => plainName(candidate) === text)) {
    checkNameIsUnambiguous(nameOfRoomKey(text), others);
    return findRoom(text, others);
  }

  checkNameIsUnambiguous(text, known);
  const found = findRoom(text, known);
  if (found !== undefined) checkNotDeleted(text, rooms);
  return found;
}
