// Builds the office file, a single document with the office's settings, rooms and devices. Secrets
// are replaced with placeholders.

import { type Values, withValue } from "#base/settings/values";
import { officeSchema } from "#config/office-schema";
import type { FeatureContext } from "#feature/feature";
import { calendarTable } from "../calendars/tables.ts";
import { shownSettings } from "../devices/appliance-watts.ts";
import { officeDevices } from "../devices/devices.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { piName } from "../nodes/shared/pi-name.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { goneRooms } from "../rooms/room-lifecycle.ts";
import { roomTable } from "../rooms/tables.ts";
import { thermostatTable } from "../rooms/targets/tables.ts";
import { settingsDocument } from "../settings/view.ts";

/**
 * Returns the office file. Empty sections are included, because an import with `--prune` only
 * removes unlisted items from the sections that are in the file.
 */
export function exportOffice(context: FeatureContext): Values {
  const { replica, use } = context;
  const pis = use(nodesFeature).list();
  const devices = [...officeDevices(replica).values()].map((device) => [
    device.id,
    { ...shownSettings(replica, device), node: piName(pis, device.pi) },
  ]);

  return {
    ...Object.fromEntries(Object.keys(officeSchema.entries).map((section) => [section, {}])),
    ...settingsDocument(replica, "administrator").values,
    rooms: exportRooms(context),
    devices: Object.fromEntries(devices),
  };
}

function exportRooms({ replica, use }: FeatureContext): Values {
  const existing = roomTable.rows(replica).filter(({ value }) => !value.deleted);
  // Also export rooms without stored settings if they have a floor, a building or a `label`, so
  // that another office can tell rooms with one name apart. A room only has a label if it shares
  // its name. If a room has stored settings, those are exported instead.
  const placed = use(roomsFeature)
    .known()
    .filter(({ floor, building, label }) => (floor ?? building ?? label) !== undefined)
    .map(({ room, label: _, ...details }) => [room, details]);
  const stored = existing.map(({ key, value }) => [key, value]);
  let rooms: Values = Object.fromEntries([...placed, ...stored]);

  for (const { key, value } of thermostatTable.rows(replica)) {
    rooms = withValue(rooms, [key.room, "thermostat", key.field], value);
  }

  for (const { key } of calendarTable.rows(replica)) {
    // A calendar's address is a secret, so only a placeholder is exported.
    rooms = withValue(rooms, [key.room, "calendar"], "(set)");
  }

  // A deleted room can still have rows that another Pi wrote at the same time.
  const gone = goneRooms(replica);
  return Object.fromEntries(Object.entries(rooms).filter(([room]) => !gone.has(room)));
}
