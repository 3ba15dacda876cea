// Keeps the name of a removed device, because its history and its rules still refer to it.

import type { Change } from "#base/change";
import type { Replica } from "#mesh/protocol/replica/replica";
import { officeDevices } from "./devices.ts";
import { deviceTable, formerNameTable } from "./tables.ts";

/** Returns the changes that store the names of the devices that `changes` remove. */
export function keepFormerNames(changes: readonly Change[], replica: Replica): Change[] {
  return deviceTable.writtenBy(changes).flatMap(({ key: id, value }) => {
    const removed = value === undefined ? officeDevices(replica).get(id) : undefined;
    return removed === undefined ? [] : formerNameTable.change(id, removed.name);
  });
}

/** Returns a device's name, even after its removal, or its ID if no name is known. */
export function deviceName(replica: Replica, id: string): string {
  return officeDevices(replica).get(id)?.name ?? formerNameTable.get(replica, id) ?? id;
}
