// The devices feature knows the office's sensors and actuators, which Pi serves each of them, and
// whether they are working.
//
// Administrators write one row for each device. The `sensors` and `control` features run the
// drivers, and report their problems, battery levels and signal strengths to this feature.
//
// When a Pi fails, the other Pis keep its last readings, which become stale after a while, and its
// network devices fail over to another Pi. A sensor that broadcasts is served by three Pis. If an
// MQTT sensor frequently sends slowly changing values, two of the three only stand by.

import type { Feature } from "#feature/feature";
import { endedDevices } from "./changes.ts";
import { officeDevices } from "./devices.ts";
import { deviceOperations } from "./operations.ts";
import { checkDeviceChanges } from "./resource-conflicts.ts";
import * as schemas from "./schemas.ts";
import { Devices } from "./served-devices.ts";
import { confirmationProblems, deviceProblems } from "./status.ts";
import { DEVICE_TABLES, deviceTable, passwordTable } from "./tables.ts";

export const devicesFeature: Feature<Devices> = {
  tag: "Devices",
  tables: DEVICE_TABLES,
  schemas,
  operations: deviceOperations,
  checkChanges: (changes, { context }) => checkDeviceChanges(changes, context.replica),
  // Removing a device also deletes its password. A change without a value is a deletion.
  impliedChanges: (changes, { context }) =>
    endedDevices(changes, context.replica)
      .filter((id) => passwordTable.get(context.replica, id) !== undefined)
      .map((id) => passwordTable.change(id)),
  // A sensor that is used automatically has no row, so edits start from its discovered settings.
  defaultsOf: (entryKey, { context }) =>
    officeDevices(context.replica).get(deviceTable.keyOf(entryKey) ?? "")?.settings,
  problems: (devices) => [...deviceProblems(devices), ...confirmationProblems(devices)],
  create: (context) => context.run(new Devices(context)),
};
