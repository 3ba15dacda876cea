// Migrates the option "Use only this sensor" of version 0.5.0, which is called a choice here. Each
// device now has the setting `counts_for_room` instead. If a room had chosen thermometer A over B,
// we turn that setting off for B's temperature, and leave B's humidity as it is.
//
// Rooms without a choice need no conversion, because their sensors go on counting.

import type { Kind } from "#base/readings/kind";
import { ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import type { FeatureContext } from "#feature/feature";
import { roleOf } from "#firmware-bridge/catalogue";
import { officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { countsForRoom, withCounting } from "../devices/shared/counting.ts";
import { channelOf, deviceOfSensor } from "../devices/shared/device-id.ts";
import type { StoredDeviceSettings } from "../devices/stored-settings.ts";
import { deviceTable } from "../devices/tables.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { passagesTable } from "../rooms/tables.ts";
import { chosenSensorTable } from "./tables.ts";

/**
 * One kind of reading from a sensor. `sensorKey` is the device's ID, followed by `.PART` if the
 * device has several sensors.
 */
interface Channel {
  readonly room: string;
  readonly kind: Kind;
  readonly sensorKey: string;
}

export interface PlacedDevice {
  readonly id: string;
  readonly room: string;
  readonly settings: StoredDeviceSettings;
}

/** Converts and deletes the stored choices. Stops at the first write that is refused. */
export function convertStoredChoices(context: FeatureContext): Result<void, WriteRefusal> {
  const { replica, use } = context;

  for (const { key, value: sensorKey, author } of chosenSensorTable.rows(replica)) {
    const devices = [...officeDevices(replica).values()].map(({ id, settings }) => ({
      id,
      settings,
      room: use(devicesFeature).roomOf(id),
    }));
    for (const { id, settings } of applyChoice(context, { ...key, sensorKey }, devices)) {
      const saved = deviceTable.set(context, id, settings, author);
      if (!saved.ok) return saved;
    }

    const deleted = chosenSensorTable.set(context, key, undefined);
    if (!deleted.ok) return deleted;
  }
  return ok(undefined);
}

/** Returns the devices that have to change for only `chosen` to count, with their new settings. */
export function applyChoice(
  context: FeatureContext,
  chosen: Channel,
  devices: readonly PlacedDevice[],
): PlacedDevice[] {
  const isAffected = ({ room, kind }: Channel) => room === chosen.room && kind === chosen.kind;
  const isChosen = ({ sensorKey }: Channel) => sensorKey === chosen.sensorKey;
  const sensors = devices
    .filter(({ settings }) => roleOf(settings.platform) === "sensor")
    .map((device) => ({ device, channels: channelsOf(context, device, chosen) }));

  // A choice had no effect once its sensor had been removed, or moved to another room.
  if (!sensors.some(({ channels }) => channels.filter(isAffected).some(isChosen))) return [];

  return sensors.flatMap(({ device, channels }) => {
    const before = device.settings.counts_for_room;
    const changedChannels: Record<string, boolean> = {};
    for (const channel of channels.filter(isAffected)) {
      const counts = isChosen(channel) || countedAnyway(context, device, channel);
      if (counts === countsForRoom(before, channel.sensorKey, channel.kind)) continue;
      changedChannels[nameOf(channel)] = counts;
    }
    if (Object.keys(changedChannels).length === 0) return [];

    const counts_for_room = withCounting(before, changedChannels, channels.map(nameOf));
    return { ...device, settings: { ...device.settings, counts_for_room } };
  });
}

/** Returns a device's channels. Without readings, we assume that it measures the chosen kind. */
function channelsOf({ use }: FeatureContext, device: PlacedDevice, chosen: Channel): Channel[] {
  const { id } = device;
  // A script can send readings for other rooms, as `ID.ROOM`. All others are in the device's room.
  const withRoom = ({ sensorKey, kind, room }: Channel): Channel => ({
    sensorKey,
    kind,
    room: sensorKey === `${id}.${room}` ? room : device.room,
  });

  const readings = use(roomsFeature).readingsOf(id);
  if (readings.length > 0) return readings.map(withRoom);

  // There are no readings, so guess the channels. Any other device gets one, under its plain ID.
  // The chosen device also gets the chosen channel, or only that one if it has the form `ID.ROOM`.
  const wholeDevice = withRoom({ ...chosen, sensorKey: id });
  if (deviceOfSensor(chosen.sensorKey) !== id) return [wholeDevice];
  return chosen.sensorKey === `${id}.${chosen.room}` ? [chosen] : [wholeDevice, withRoom(chosen)];
}

/**
 * Whether a channel counted in 0.5.0 even though another sensor was chosen. Every window paused the
 * heating, and every door counted people.
 */
function countedAnyway(
  { replica }: FeatureContext,
  { settings }: PlacedDevice,
  { kind, sensorKey }: Channel,
): boolean {
  if (kind === "contact") return settings.mounted_on !== "door";
  if (kind !== "count") return false;

  const hasPassages = passagesTable.rows(replica).some(({ key }) => key.sensor === sensorKey);
  return hasPassages || settings.platform === "door_counter";
}

/** Returns a channel's name in `counts_for_room`, such as "temperature" or "left.temperature". */
function nameOf({ sensorKey, kind }: Channel): string {
  return channelOf(sensorKey, kind);
}
