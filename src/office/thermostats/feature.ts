// Thermostats: the temperature that each room with heating or cooling aims at, and why.
//
// People set the mode, the comfort temperature, standby, a target for today and a room's own hours,
// which `rooms/targets` keeps. Every Pi computes the setpoint from these, the office's week, the
// room's occupancy and its bookings (`aim.ts`), and control switches by it.
// Only the beginning of an early start is written, by the Pi that switches.
//
// When a Pi dies, nothing of a thermostat is lost.

import type { Feature } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { checkComfortChanges } from "./comfort-changes.ts";
import { checkThermostatChanges, thermostatOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { earlyStartTable } from "./tables.ts";
import { Thermostats } from "./thermostats.ts";

export const thermostatsFeature: Feature<Thermostats> = {
  tag: "Thermostats and switching",
  tables: [earlyStartTable],
  schemas,
  operations: thermostatOperations,
  live: [
    liveList({
      name: "thermostats",
      schema: schemas.thermostatSchema,
      read: (thermostats: Thermostats) => thermostats.all(),
      keyOf: ({ room }) => room,
    }),
  ],
  checkChanges(changes, thermostats, requester) {
    checkComfortChanges(changes, thermostats.context);
    checkThermostatChanges(changes, thermostats, requester);
  },
  create: (context) => new Thermostats(context),
};
