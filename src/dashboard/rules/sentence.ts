// Describes an alert or automation rule in a sentence, using the user's language and temperature
// unit, and the current names of rooms and devices. A rule stays when its room or device is removed,
// and the name then says that it is missing.

import { ACTUATOR_KINDS } from "#base/readings/actuator";
import { deviceOfSensor } from "#office/devices/shared/device-id";
import { describeRule, type WrittenRule } from "#office/settings/shared/rule-sentence";
import type { LiveOffice } from "../connection/office.ts";
import { storedRoomName } from "../forms/stored-room.ts";
import { roomName } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";

/** The names of all devices by their IDs, or undefined if they haven't been loaded. */
export type DeviceNames = ReadonlyMap<string, string> | undefined;

export function ruleSentence(
  rule: WrittenRule,
  office: LiveOffice,
  { t, format, settings }: Locale,
  devices?: DeviceNames,
): string {
  return describeRule(rule, {
    formats: format.formats,
    degrees: settings.degrees,
    room: (key) => storedRoomName(key, office, t),
    sensor: (key) => deviceName(key, devices, t),
    actuator: (id) => {
      if (ACTUATOR_KINDS.some((kind) => kind === id)) return undefined;
      return office.actuators.get(id)?.name ?? deviceName(id, devices, t);
    },
  });
}

/** Describes a rule as it once was. Nothing is marked as missing, because it was there at the time. */
export function pastRuleSentence(
  rule: WrittenRule,
  { format, settings }: Locale,
  nameDevice: (id: string) => string | undefined,
): string {
  return describeRule(rule, {
    formats: format.formats,
    degrees: settings.degrees,
    room: roomName,
    sensor: nameDevice,
    actuator: nameDevice,
  });
}

/** Names a device, or one of its sensors if `key` has the form `ID.PART`. */
export function deviceName(key: string, devices: DeviceNames, t: Locale["t"]): string {
  if (devices === undefined) return key;

  const id = deviceOfSensor(key);
  const name = devices.get(id);
  if (name === undefined) return t("missing", { name: key });
  return key === id ? name : `${name} (${key.slice(id.length + 1)})`;
}
