// Builds the changes of devices that an administrator signs. The page and the commands share it.

import type { Change } from "#base/change";
import { roomKey } from "#base/text/room-name";
import type { DeviceSettings } from "./schemas.ts";

/** Without a dot, because that separates a device from its part in a sensor's key. */
export const DEVICE_ID_PATTERN = /^[a-z0-9](?:[a-z0-9_-]{0,38}[a-z0-9])?$/;
/** Leaves room for a number. */
const ID_STEM_LENGTH_MAX = 32;
/** No sensor here is more exact. */
const OFFSET_DECIMALS = 2;

const WIRED_FIELDS = ["i2c_bus", "address", "channel", "device", "path", "id", "kind"];
const WIRELESS_FIELDS = ["mac", "sends", "discovery_id", "entity", "channels", "mounted_on"];
const I2C_ADDRESS = /^(?:0x[0-9a-f]{2}|\d{1,3})$/i;

/** Whether settings have only fields that a Pi can find out: no room, offset, pin or bound. */
export function namesOnlyHardware(settings: DeviceSettings): boolean {
  return hasOnly(settings, [...WIRED_FIELDS, ...WIRELESS_FIELDS]);
}

/** Whether settings can be those of a sensor that a Pi has found on its buses, and uses. */
export function isWiredFind(settings: DeviceSettings): boolean {
  const { address = 0, kind = "voltage" } = settings;
  return hasOnly(settings, WIRED_FIELDS) && I2C_ADDRESS.test(String(address)) && kind === "voltage";
}

function hasOnly(settings: DeviceSettings, fields: readonly string[]): boolean {
  const allowed = ["platform", "name", "pi", ...fields];
  return Object.keys(settings).every((field) => allowed.includes(field));
}

/** The id in the key of a sensor, which is `ID` or `ID.PART`. */
export function deviceOfSensor(sensorKey: string): string {
  const end = sensorKey.indexOf(".");
  return end < 0 ? sensorKey : sensorKey.slice(0, end);
}

/** The channel of a reading: `KIND`, or `PART.KIND`. */
export function channelOf(sensorKey: string, kind: string): string {
  return `${sensorKey}.${kind}`.slice(deviceOfSensor(sensorKey).length + 1);
}

/** Adds a device, or replaces all its settings. */
export function deviceChange(id: string, settings: DeviceSettings): Change {
  return { key: `device/${id}`, value: settings };
}

/** Sets the password of a device, or deletes it. */
export function passwordChange(id: string, password?: string): Change {
  return { key: `device-password/${id}`, value: password };
}

/** Removes a device. If a Pi still finds it, it is listed as new again. */
export function removalChanges(id: string): Change[] {
  return [{ key: `device/${id}` }, passwordChange(id)];
}

/** Gives all devices of a Pi to the one that replaces it. */
export function successorChange(pi: string, successor: string): Change {
  return { key: `successor/${pi}`, value: successor };
}

/** The id for a new device, made from its name: `heater`, or `heater-2` if that is taken. */
export function newDeviceId(name: string, takenIds: Iterable<string>): string {
  // The page has its form for adding at `#/devices/new`. Valibot drops the others from records.
  const taken = new Set(["new", "constructor", "prototype", ...takenIds]);
  const cut = roomKey(name).replaceAll(".", "-").slice(0, ID_STEM_LENGTH_MAX);
  const stem = cut.replace(/[-_]+$/, "") || "device";
  let id = stem;
  for (let count = 2; taken.has(id); count++) id = `${stem}-${count}`;
  return id;
}

/** The settings with another value counting for a kind. The correction of the former one ends. */
export function withChannel(settings: DeviceSettings, kind: string, name: string): DeviceSettings {
  const { [kind]: _, ...offsets } = settings.offsets ?? {};
  const channels = { ...settings.channels, [kind]: name };
  return { ...settings, channels, ...(settings.offsets && { offsets }) };
}

/** The settings with the offset that makes a channel show `reference` instead of `shown`. */
export function calibrated(
  settings: DeviceSettings,
  channel: string,
  { shown, reference }: { readonly shown: number; readonly reference: number },
): DeviceSettings {
  const offset = (settings.offsets?.[channel] ?? 0) + reference - shown;
  const rounded = Number(offset.toFixed(OFFSET_DECIMALS));
  return { ...settings, offsets: { ...settings.offsets, [channel]: rounded } };
}
