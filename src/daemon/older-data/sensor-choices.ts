// Converts the option "Use only this sensor" of version 0.5.0, which is called a choice here. Each
// device now has the setting `counts_for_room` instead. If a room had chosen thermometer A over B,
// we turn that setting off for B's temperature, and leave B's humidity as it is.
//
// Rooms without a choice need no conversion, because their sensors go on counting.

import * as v from "valibot";
import { type Kind, ROOM_KINDS } from "#base/readings/kind";
import { isMapping, mappingOf, type Values } from "#base/settings/values";
import { roomKey } from "#base/text/room-name";
import type { FeatureContext } from "#feature/feature";
import { roleOf } from "#firmware-bridge/catalogue";
import { keyOfParts, nameKey, wordKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { officeDevices } from "#office/devices/devices";
import { devicesFeature } from "#office/devices/feature";
import { countsForRoom, withCounting } from "#office/devices/shared/counting";
import { channelOf, deviceOfSensor } from "#office/devices/shared/device-id";
import type { StoredDeviceSettings } from "#office/devices/stored-settings";
import { deviceTable } from "#office/devices/tables";
import { nodesFeature } from "#office/nodes/feature";
import { piName } from "#office/nodes/shared/pi-name";
import { roomsFeature } from "#office/rooms/feature";
import { findRoom } from "#office/rooms/find-room";
import { passagesTable } from "#office/rooms/tables";
import type { Writes } from "./step.ts";

/** The key of the only sensor that a room used for one kind of reading. */
export const chosenSensorTable = lwwMap({
  name: "chosen-sensor",
  key: keyOfParts<{ room: string; kind: Kind }>({ room: nameKey, kind: wordKey<Kind>(ROOM_KINDS) }),
  schema: v.string(),
  log: "with value",
  example: { key: { room: "lab", kind: "temperature" }, value: "air" },
});

const choicesSchema = v.record(v.picklist(ROOM_KINDS), v.string());

/**
 * One kind of reading from a sensor. `sensorKey` is the device's ID, followed by `.PART` if the
 * device has several sensors.
 */
interface Channel {
  readonly room: string;
  readonly kind: Kind;
  readonly sensorKey: string;
}

interface PlacedDevice {
  readonly id: string;
  readonly room: string;
  readonly settings: StoredDeviceSettings;
}

/** Converts and deletes the stored choices. */
export function* convertStoredChoices(context: FeatureContext): Writes {
  const { replica, use } = context;

  for (const { key, value: sensorKey } of chosenSensorTable.rows(replica)) {
    const before = officeDevices(replica);
    const devices = [...before.values()].map(({ id, settings }) => ({
      id,
      settings,
      room: use(devicesFeature).roomOf(id),
    }));
    for (const { id, settings } of applyChoice(context, { ...key, sensorKey }, devices)) {
      // A sensor that a Pi has added automatically has no row, so its settings are the defaults.
      const row = deviceTable.row(replica, id);
      const defaults = before.get(id)?.settings;
      yield deviceTable.setFallback(context, { key: id, value: settings }, row, defaults);
    }
    yield chosenSensorTable.set(context, key, undefined);
  }
}

/**
 * Replaces `rooms.ROOM.sensors` in an exported file with the devices' `counts_for_room`. An invalid
 * section stays in the file, so that the import reports it.
 */
export function convertExportedChoices(
  context: FeatureContext,
  file: Values,
  keptDevices: Values,
): Values {
  if (!isMapping(file.devices ?? {})) return file;

  const rooms: Record<string, unknown> = { ...mappingOf(file.rooms) };
  const entries: Record<string, unknown> = { ...mappingOf(file.devices) };
  let converted = file;
  for (const [name, room] of Object.entries(rooms)) {
    const { sensors, ...rest } = mappingOf(room);
    const choices = v.safeParse(choicesSchema, sensors);
    if (!choices.success) continue;

    for (const [kind, sensorKey] of Object.entries(choices.output) as [Kind, string][]) {
      const chosen = { room: keyOfRoom(context, name), kind, sensorKey };
      const devices = placeDevices(context, entries, keptDevices);
      // Choosing one sensor also rules out existing sensors that the file doesn't list.
      for (const { id, settings } of applyChoice(context, chosen, devices)) {
        const entry = mappingOf(entries[id] ?? keptDevices[id]);
        entries[id] = { ...entry, counts_for_room: settings.counts_for_room };
      }
    }

    rooms[name] = rest;
    if (Object.keys(rest).length === 0) delete rooms[name];
    converted = { ...file, rooms, devices: { ...keptDevices, ...entries } };
  }
  return converted;
}

/** Finds the room that each device will be in. The import reports invalid entries later. */
function placeDevices(context: FeatureContext, entries: Values, kept: Values): PlacedDevice[] {
  const pis = context.use(nodesFeature).list();
  // A device without a room is in the room of its Pi, which the file names by ID or by name.
  const roomsOfPis = new Map<unknown, string>();
  for (const { id, room } of pis) roomsOfPis.set(id, room).set(piName(pis, id), room);

  return Object.entries({ ...kept, ...entries }).flatMap(([id, entry]) => {
    const given = { ...mappingOf(kept[id]), ...mappingOf(entry) };
    const room = given.room ?? roomsOfPis.get(given.node);
    if (typeof given.platform !== "string" || typeof room !== "string") return [];

    const settings = { ...given, counts_for_room: mappingOf(entry).counts_for_room ?? undefined };
    return { id, room: keyOfRoom(context, room), settings: settings as StoredDeviceSettings };
  });
}

function keyOfRoom({ use }: FeatureContext, name: string): string {
  return findRoom(name, use(roomsFeature).known()) ?? roomKey(name);
}

/** Returns the devices that have to change for only `chosen` to count, with their new settings. */
function applyChoice(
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
