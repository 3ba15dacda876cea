// Thermostats: the temperature that each room with heating or cooling aims at, and why.
//
// People set the mode, the usual temperature, a target for today and a room's own hours. Every Pi
// computes the setpoint from these and the office's week (`aim.ts`), and control switches by it.
// Only the beginning of a head start is written, by the Pi that switches.
//
// When a Pi dies, nothing of a thermostat is lost.

import type { Feature } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { roomsFeature } from "../rooms/feature.ts";
import { checkThermostatChanges, thermostatOperations } from "./operations.ts";
import { roomProblems } from "./room-problems.ts";
import * as schemas from "./schemas.ts";
import { THERMOSTAT_TABLES } from "./tables.ts";
import { Thermostats } from "./thermostats.ts";
import { usualTargets } from "./usual-targets.ts";

export const thermostatsFeature: Feature<Thermostats> = {
  tag: "Thermostats and switching",
  tables: THERMOSTAT_TABLES,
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
  checkChanges: checkThermostatChanges,
  problems: roomProblems,
  create(context) {
    const thermostats = new Thermostats(context);
    const { targets } = context.use(roomsFeature);
    targets.inForce = usualTargets(thermostats);
    targets.checkDate = (room, kind) => thermostats.checkDate({ room, kind });
    return thermostats;
  },
};
