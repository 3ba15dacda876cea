// People: which hosts are on the office network, whose they are, and so who is in.
//
// One Pi searches each subnet, and reports its hosts (`search`). People register their own hosts
// through any Pi, and administrators any. Removing one wipes the name from the files of all Pis.
//
// When a Pi dies, another one in its subnet takes over. If there is none, its hosts are unknown.
// Registrations stay.

import { linuxNetworks } from "../../../firmware-bridge/src/network/linux.ts";
import type { Feature, FeatureContext } from "../../feature/feature.ts";
import { liveList } from "../../feature/live-list.ts";
import { settingsFeature } from "../settings/feature.ts";
import { peopleMetrics } from "./metrics.ts";
import { peopleOperations } from "./operations.ts";
import { People } from "./people.ts";
import { hostProblems } from "./problems.ts";
import { NameRequests } from "./requests.ts";
import * as schemas from "./schemas.ts";
import { HostSearch, type SearchSettings } from "./search/host-search.ts";
import { PEOPLE_TABLES } from "./tables.ts";

export const peopleFeature: Feature<People> = {
  tag: "People and network",
  tables: PEOPLE_TABLES,
  schemas,
  operations: peopleOperations,
  live: [
    liveList({
      name: "people",
      schema: schemas.personSchema,
      read: (people: People) => people.list(),
      keyOf: ({ person }) => person,
    }),
    liveList({
      name: "network",
      schema: schemas.hostSchema,
      read: (people: People) => people.network(),
      keyOf: ({ mac }) => mac,
    }),
    liveList({
      name: "subnets",
      schema: schemas.subnetSchema,
      read: (people: People) => people.subnets(),
      keyOf: ({ subnet, searched_by }) => `${subnet} ${searched_by}`,
    }),
  ],
  checkChanges: (changes, people, asker) => people.check(changes, asker),
  problems: hostProblems,
  create(context) {
    const { config, hardware, log, run, use } = context;
    const networks = hardware?.networks ?? linuxNetworks(config.neighbours.interfaces, log);
    const settings = () => searchSettings(context);

    const search = run(new HostSearch(context, networks, settings));
    use(settingsFeature).subscribe(() => search.applySettings());

    const people = new People(context, search, run(new NameRequests(context)), settings);
    run({ metrics: () => peopleMetrics(people) });
    return people;
  },
};

function searchSettings({ config, use }: FeatureContext): SearchSettings {
  const { neighbours, presence } = use(settingsFeature).now;
  // A computer that only tries the program must not scan the network that it happens to be in.
  const ownSearch = config.neighbours.search ?? (config.isInstalled ? "private" : "none");
  return {
    awayAfterMs: presence.awayAfterMs,
    keepMs: neighbours.keepMs,
    record: config.neighbours.read ? neighbours.record : "none",
    search: neighbours.probe === "on" ? ownSearch : "none",
  };
}
