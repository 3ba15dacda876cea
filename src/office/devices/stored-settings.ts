// Converts a device's settings between their stored form and their form in the API. The API and the
// office file call the device's Pi `node`. The stored field is called `pi`, and can't be renamed,
// because records are signed and are merged field by field.

import type { DeviceSettings } from "./schemas.ts";

export type StoredDeviceSettings = {
  [Key in keyof DeviceSettings as Key extends "node" ? "pi" : Key]: DeviceSettings[Key];
};

export function toApiSettings({ pi, ...settings }: StoredDeviceSettings): DeviceSettings {
  return { ...settings, node: pi };
}

export function toStoredSettings({ node, ...settings }: DeviceSettings): StoredDeviceSettings {
  return { ...settings, pi: node };
}

/** Returns the name that a stored setting has in the API. */
export function toApiField(field: string): string {
  return field === "pi" ? "node" : field;
}
