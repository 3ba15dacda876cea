// Keeps a room's past as it was when one of its sensors is removed.
//
// A chart combines a room's sensors by their current settings, but a removed device has none. So we
// remember which devices didn't count for their room, or the removal of a probe in a fridge would
// add all of its readings to the kitchen's past. Apart from that, a removal only ends the time for
// which the sensor's last reading is repeated.

import type { Kind } from "#base/readings/kind";
import type { Millis } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { DEVICE_SOURCES, mayReport, officeDevices } from "../devices/devices.ts";
import { countsForRoom } from "../devices/shared/counting.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { deviceTable } from "../devices/tables.ts";
import { isReached } from "./exchange/requests.ts";
import type { SeriesName } from "./storage/segment.ts";
import { lastCountingTable, lastHistoryTable } from "./tables.ts";

/** Returns when a series' device or its Pi was removed, in Unix time, or Infinity if neither was. */
export function removedMs(replica: Replica, { origin, sensor }: SeriesName): Millis {
  const write = deviceTable.winner(replica, deviceTable.entryKey(deviceOfSensor(sensor)));
  const deviceMs = write !== undefined && write.value === undefined ? write.wallMs : Infinity;
  return Math.min(deviceMs, lastHistoryTable.row(replica, origin)?.wallMs ?? Infinity);
}

/** Whether a member reports a series although the device is wired to another Pi now. */
export function isMisplaced(replica: Replica, { origin, sensor }: SeriesName): boolean {
  const exists = officeDevices(replica).has(deviceOfSensor(sensor));
  return exists && !replica.isRetired(origin) && !mayReport(replica, origin, sensor);
}

/** Whether a sensor's past readings of one kind count for their room, even if it was removed. */
export function countedForRoom(replica: Replica, sensor: string, kind: Kind): boolean {
  const id = deviceOfSensor(sensor);
  const device = officeDevices(replica).get(id);
  const setting = device ? device.counts_for_room : lastCountingTable.get(replica, id);
  return countsForRoom(setting, sensor, kind);
}

/** The devices whose setting `counts_for_room` isn't the remembered one. */
const listUnremembered = ofTables([...DEVICE_SOURCES, lastCountingTable], (replica) =>
  [...officeDevices(replica).values()].filter(({ id, counts_for_room: setting }) => {
    return JSON.stringify(setting) !== JSON.stringify(lastCountingTable.get(replica, id));
  }),
);

/** Remembers changes of `counts_for_room`. Only the reachable Pi with the lowest ID does this. */
export function rememberCounting(context: FeatureContext): void {
  const { self, replica } = context;
  const devices = listUnremembered(replica);
  if (devices.length === 0) return;
  if ([...replica.origins()].some(({ origin }) => origin < self && isReached(context, origin)))
    return;

  for (const { id, counts_for_room: setting } of devices)
    lastCountingTable.set(context, id, setting);
}
