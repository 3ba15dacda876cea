// Builds the changes of devices.

import type { Change } from "#base/change";
import { takePassword } from "#firmware-bridge/actuators/url-password";
import type { Replica } from "#mesh/protocol/replica/replica";
import { isDeletedDevice } from "./devices.ts";
import type { DeviceSettings } from "./schemas.ts";
import { deviceTable, passwordTable } from "./tables.ts";

/** The dashboard adds devices at `#/devices/new`, and Valibot drops the others from records. */
export const RESERVED_DEVICE_IDS: readonly string[] = ["new", "constructor", "prototype"];

/**
 * Stores the settings that somebody entered for a device, and its password. `null` deletes the
 * password, and `undefined` keeps it. A password in the login of a URL becomes the device's
 * password, because settings are shown, exported and written to the audit log.
 */
export function enteredDeviceChanges(
  id: string,
  entered: DeviceSettings,
  enteredPassword: string | null | undefined,
): Change[] {
  const settings: Record<string, unknown> = { ...entered };
  let password = enteredPassword;
  for (const [name, value] of Object.entries(entered)) {
    const login = name.endsWith("_url") ? takePassword(String(value)) : undefined;
    if (login === undefined) continue;

    settings[name] = login.url;
    password = login.password;
  }

  const change = deviceTable.change(id, settings as DeviceSettings);
  return password === undefined
    ? [change]
    : [change, passwordTable.change(id, password ?? undefined)];
}

/**
 * Returns the IDs whose former device ends with these changes, so that each feature can delete what
 * belonged to that device. Adding a device under the ID of a deleted one counts too, because the Pi
 * that deleted it may not have known about everything that belonged to it.
 */
export function endedDevices(changes: readonly Change[], replica: Replica): string[] {
  return deviceTable
    .writtenBy(changes)
    .filter(({ key, value }) => value === undefined || isDeletedDevice(replica, key))
    .map(({ key }) => key);
}
