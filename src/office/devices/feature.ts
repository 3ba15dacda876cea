// Devices: the sensors and actuators of the office, which Pi serves each, and how it is doing.
//
// Administrators write one row for each device. The features `sensors` and `control` run the
// drivers of this Pi's devices, and tell this feature their problems, batteries and signals.
//
// When a Pi dies, its last samples stay on all others and are marked as old after a while. Another
// Pi serves its devices in the network. Sensors that broadcast have three Pis. If one behind the
// broker sends slow values often, two of them only stand by.

import type { Feature } from "#feature/feature";
import { checkDeviceChanges } from "./conflicts.ts";
import { deviceOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { Devices } from "./served-devices.ts";
import { confirmationProblems, deviceProblems } from "./status.ts";
import { DEVICE_TABLES } from "./tables.ts";

export const devicesFeature: Feature<Devices> = {
  tag: "Devices",
  tables: DEVICE_TABLES,
  schemas,
  operations: deviceOperations,
  checkChanges: (changes, { context }) => checkDeviceChanges(changes, context.replica),
  problems: (devices) => [...deviceProblems(devices), ...confirmationProblems(devices)],
  create: (context) => context.run(new Devices(context)),
};
