// Devices: the sensors and actuators of the office, which Pi serves each, and how it is doing.
//
// Administrators write one row for each device. The features `sensors` and `control` run the
// drivers of this Pi's devices, and tell this feature their problems, batteries and signals.
//
// When a Pi dies, its last samples stay on all others and are marked as old after a while. Another
// Pi serves its devices in the network. Sensors that broadcast have three Pis. If one behind the
// broker sends slow values often, two of them only stand by.

import type { Feature } from "#feature/feature";
import { endedDevices } from "./changes.ts";
import { checkDeviceChanges } from "./conflicts.ts";
import { officeDevices } from "./devices.ts";
import { deviceOperations } from "./operations.ts";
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
  impliedChanges: (changes, { context }) =>
    endedDevices(changes, context.replica)
      .filter((id) => passwordTable.get(context.replica, id) !== undefined)
      .map((id) => passwordTable.change(id)),
  defaultsOf: (entryKey, { context }) =>
    officeDevices(context.replica).get(deviceTable.keyOf(entryKey) ?? "")?.settings,
  problems: (devices) => [...deviceProblems(devices), ...confirmationProblems(devices)],
  create: (context) => context.run(new Devices(context)),
};
