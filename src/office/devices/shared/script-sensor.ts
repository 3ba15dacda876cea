// Names the sensor that is used when a script sends a reading for a room without choosing a sensor.

import { hashOf, keyOfTypedName } from "#base/text/room-name";
import { DEVICE_ID_PATTERN } from "./device-id.ts";

/**
 * Returns the sensor's ID, such as `script-lab`. It is derived from the room, so that nobody has to
 * look it up. If that isn't a valid device ID, for example because it is too long, a hash replaces
 * the room's key.
 */
export function sensorOfRoom(room: string): string {
  const id = `script-${keyOfTypedName(room)}`;
  return DEVICE_ID_PATTERN.test(id) ? id : `script-${hashOf(id)}`;
}
