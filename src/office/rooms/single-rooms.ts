// Computes a few rooms from their own samples. Most Pis have no page open, and need only the rooms
// of their outputs and those that may get advice. `current-rooms.ts` has the list of all rooms.

import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import { deviceOfSensor } from "../devices/changes.ts";
import { officeDevices } from "../devices/devices.ts";
import { type StoredReading, sampleRows, samplesIn } from "../devices/stored-readings.ts";
import { namedNodes } from "../nodes/nodes.ts";
import type { OfficeNow } from "./current-rooms.ts";
import { doorFolds } from "./doors.ts";
import { occupancies } from "./occupancy.ts";
import { goneRooms } from "./room-life.ts";
import { counted, newestFirst, roomOfReading, roomViews, samplesOfNode } from "./rooms.ts";
import type { RoomView } from "./views.ts";

/**
 * The rooms with these keys, sorted, as they are in the list of all rooms. A deleted room is left
 * out. A key that the office doesn't know gives a room without values.
 */
export function singleRooms(
  replica: Replica,
  keys: Iterable<string>,
  now: OfficeNow,
): readonly RoomView[] {
  const { self, nowMs, arrivals, rules, details } = now;
  const rooms = new Set(keys);
  if (rooms.size === 0) return [];
  for (const room of goneRooms(replica)) rooms.delete(room);

  const folds = doorFolds(replica, nowMs);
  const context = { ...now, rooms };
  const found = namedNodes(replica, self, nowMs, arrivals)
    .flatMap((node) => [...samplesOfNode(replica, node, context).values()])
    .flatMap(({ readings }) => readings.filter(({ room }) => rooms.has(room)));
  const readings = newestFirst(found.map((view) => counted(view, replica, folds)));

  return roomViews(readings, {
    rooms,
    rules,
    details,
    targets: now.targets.filter(({ room }) => rooms.has(room)),
    occupancies: occupancies(replica, self, readings, now),
  });
}

/** The keys of the rooms in which any Pi has a matching reading, even one that does not count. */
export function roomsWithReading(
  replica: Replica,
  matches: (reading: StoredReading) => boolean,
): ReadonlySet<string> {
  const devices = officeDevices(replica);
  const rooms = new Set<string>();
  for (const node of replica.origins()) {
    for (const { entry } of sampleRows(node)) {
      for (const { sensor, readings } of samplesIn(entry)) {
        for (const reading of readings) {
          if (matches(reading))
            rooms.add(roomOfReading(reading, devices.get(deviceOfSensor(sensor))));
        }
      }
    }
  }
  return rooms;
}
