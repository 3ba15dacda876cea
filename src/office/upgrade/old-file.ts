// Converts an office file that 0.5.0 exported, before the import validates it.
//
// In that version, a room could choose a single sensor for each kind of reading, such as the device
// `desk` for its temperature. Today, each device says whether it counts for its room, so that
// choice becomes `counts_for_room` settings under which only `desk` counts for the temperature. The
// `events` of notification destinations are converted as well.

import * as v from "valibot";
import { ROOM_KINDS } from "#base/readings/kind";
import { oneOf } from "#base/settings/schema-values";
import { isMapping, mappingOf, type Values } from "#base/settings/values";
import { unknownName } from "#base/text/nearest";
import { roomKey } from "#base/text/room-name";
import { type ConfigMistake, findProblems } from "#config/check";
import type { FeatureContext } from "#feature/feature";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { StoredDeviceSettings } from "../devices/stored-settings.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { piName } from "../nodes/shared/pi-name.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { findRoom } from "../rooms/find-room.ts";
import { convertExportedEvents } from "./destination-events.ts";
import { applyChoice, type PlacedDevice } from "./sensor-choices.ts";

const choicesSchema = v.record(
  oneOf(ROOM_KINDS),
  v.string("the ID of a device"),
  "a mapping from measurements to device IDs",
);

/**
 * Replaces `rooms.ROOM.sensors` with the devices' `counts_for_room`, in place, and returns the
 * mistakes in those sections. `keptDevices` has the settings of the office's existing devices, by
 * ID. It is empty if the import removes the devices that the file doesn't list.
 */
export function convertOldFile(
  context: FeatureContext,
  file: Record<string, unknown>,
  keptDevices: Values,
): ConfigMistake[] {
  convertExportedEvents(file.notifications);

  const mistakes: ConfigMistake[] = [];
  const rooms: Record<string, unknown> = mappingOf(file.rooms);
  if (!isMapping(file.devices ?? {})) return mistakes;

  for (const [name, entry] of Object.entries(rooms)) {
    const { sensors, ...rest } = mappingOf(entry);
    if (sensors === undefined) continue;

    rooms[name] = rest;
    if (Object.keys(rest).length === 0) delete rooms[name];

    const keys = ["rooms", name, "sensors"];
    for (const mistake of findProblems(choicesSchema, sensors ?? {})) {
      mistakes.push({ ...mistake, keys: [...keys, ...mistake.keys] });
    }

    // Choosing one sensor also rules out existing sensors that the file doesn't list. Add those to
    // the file, so that their settings can be changed.
    const deviceEntries: Record<string, unknown> = { ...keptDevices, ...mappingOf(file.devices) };
    file.devices = deviceEntries;

    for (const kind of ROOM_KINDS) {
      const sensorKey = mappingOf(sensors)[kind];
      if (typeof sensorKey !== "string") continue;

      const chosenId = deviceOfSensor(sensorKey);
      if (!Object.hasOwn(deviceEntries, chosenId)) {
        const message = unknownName("device", chosenId, Object.keys(deviceEntries));
        mistakes.push({ keys: [...keys, kind], message });
      }

      const chosen = { room: keyOfRoom(context, name), kind, sensorKey };
      const devices = placeDevices(context, deviceEntries, keptDevices);
      for (const { id, settings } of applyChoice(context, chosen, devices)) {
        deviceEntries[id] = {
          ...mappingOf(deviceEntries[id]),
          counts_for_room: settings.counts_for_room,
        };
      }
    }
  }
  return mistakes;
}

/** Finds the room that each device will be in. The import reports invalid entries later. */
function placeDevices(
  context: FeatureContext,
  deviceEntries: Values,
  kept: Values,
): PlacedDevice[] {
  const pis = context.use(nodesFeature).list();
  // A device without a room is in the room of its Pi, which the file names by ID or by name.
  const roomsOfPis = new Map<unknown, string>();
  for (const { id, room } of pis) roomsOfPis.set(id, room).set(piName(pis, id), room);

  return Object.entries(deviceEntries).flatMap(([id, entry]) => {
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
