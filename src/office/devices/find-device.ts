// Finds the device that an API request refers to by its ID, its name or its label.

import * as v from "valibot";
import { findNamed } from "#base/text/find-named";
import { described, textParameter } from "#feature/fields";
import { orRefuse, Refused } from "#feature/operation";
import type { Replica } from "#mesh/protocol/replica/replica";
import { nodeName } from "../nodes/node-views.ts";
import { type Device, isDeviceIdTaken, officeDevices } from "./devices.ts";

export const deviceParams = v.object({
  id: described(
    textParameter("desk"),
    "The ID or name of a device. If several devices have this name, the request fails with " +
      "status 422.",
  ),
});
export const NO_SUCH_DEVICE = "There is no device with this ID or name.";

/** Returns all devices with the labels of their readings, for `findNamed` and `matchNamed`. */
export function listNamedDevices(replica: Replica) {
  return [...officeDevices(replica).values()].map((device) => {
    const pi = nodeName(replica, device.pi);
    return { ...device, labels: [`${device.name} (${pi})`, `${pi}/${device.name}`] };
  });
}

/**
 * Returns a device's ID. Throws `Refused` unless exactly one device matches. A removed device's ID
 * is returned as it is, so that a repeated request can't affect another device with that name.
 * `formerIds` are further IDs to accept and to suggest.
 */
export function findDeviceId(
  replica: Replica,
  text: string,
  formerIds: readonly string[] = [],
): string {
  if (isDeviceIdTaken(replica, text)) return text;

  const former = formerIds.map((id) => ({ id, name: id }));
  return orRefuse(findNamed([...listNamedDevices(replica), ...former], text, "device")).id;
}

/** Returns the device with this ID or name. Throws `Refused` unless exactly one device matches. */
export function findDevice(replica: Replica, text: string): Device {
  const found = officeDevices(replica).get(findDeviceId(replica, text));
  if (found === undefined) throw new Refused(404, `${NO_SUCH_DEVICE} See GET /v1/devices.`);
  return found;
}
