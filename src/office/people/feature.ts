// People: which devices are on the office network, whose they are, and so who is in.
//
// Each Pi writes the devices that it sees in its neighbour table. People register their own devices
// through any Pi, and administrators any. Removing one wipes the name from the files of all Pis.
//
// When a Pi dies, others that see the same devices report them. Registrations stay.

import type { Feature } from "../../feature/feature.ts";
import { liveList } from "../../feature/live-list.ts";
import { Wiper } from "../../mesh/tables/wiper.ts";
import { settingsFeature } from "../settings/feature.ts";
import { DeviceProbe } from "./device-probe.ts";
import { DeviceReport } from "./device-report.ts";
import { openNeighbours } from "./neighbours.ts";
import { peopleOperations } from "./operations.ts";
import { People, reportsWithOldNames } from "./people.ts";
import * as schemas from "./schemas.ts";
import { PEOPLE_TABLES, phoneTable } from "./tables.ts";

export const peopleFeature: Feature<People> = {
  tables: PEOPLE_TABLES,
  schemas,
  operations: peopleOperations,
  live: [
    liveList({
      name: "people",
      schema: schemas.personSchema,
      read: (people: People) => people.list(),
      keyOf: ({ person }) => person,
      restless: ["since", "last_seen_s"],
      isAboutPeople: true,
    }),
    liveList({
      name: "network",
      schema: schemas.hostSchema,
      read: (people: People) => people.network(),
      keyOf: ({ mac }) => mac,
      restless: ["age_s"],
      ageS: ({ age_s }) => age_s,
      isAboutPeople: true,
    }),
  ],
  checkChanges: (changes, people, asker) => people.check(changes, asker),
  create(context) {
    const { config, hash, run } = context;
    const settings = context.use(settingsFeature);
    // People can change the office's settings at any time, so they are read when they are needed.
    const parts = {
      hash,
      neighbours: openNeighbours(config, context, settings),
      get keepMs() {
        return settings.now.neighbours.keepMs;
      },
      get record() {
        return config.neighbours.read ? settings.now.neighbours.record : "none";
      },
      get awayAfterMs() {
        return settings.now.presence.awayAfterMs;
      },
    };
    const devices = new DeviceReport(context, parts);
    settings.subscribe(() => devices.applyPrivacy());
    const people = new People(context, devices, parts);
    run(new Wiper(context, phoneTable, () => reportsWithOldNames(context.replica)));
    run(devices);
    run(new DeviceProbe(context, parts));
    return people;
  },
};
