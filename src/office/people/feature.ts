// The people feature tells who is in, by looking up their phones and laptops in the MAC-to-IP map
// of the `network` feature.
//
// People can register their own hosts through any Pi, and administrators can register any host.
// Removing a registration erases the name from the files of all Pis.
//
// Registrations survive the failure of a Pi. A person's state becomes unknown if no other Pi can
// look for their hosts.

import { seesPeople } from "#base/problems/audience";
import type { Feature } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { networkFeature } from "../network/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { peopleMetrics } from "./metrics.ts";
import { peopleOperations } from "./operations.ts";
import { People } from "./people.ts";
import { phonePermission } from "./phones.ts";
import { personFor } from "./privacy.ts";
import { NameRequests } from "./requests.ts";
import * as schemas from "./schemas.ts";

export const peopleFeature: Feature<People> = {
  tag: "People",
  schemas,
  operations: peopleOperations,
  live: [
    liveList({
      name: "people",
      schema: schemas.personSchema,
      read: (people: People) => people.list(),
      keyOf: ({ person }) => person,
      // The office can hide this list, and only administrators see a person's hosts and times.
      isFor: seesPeople,
      documentOf: (person, audience) => personFor({ audience }, person),
    }),
  ],
  permissions: [phonePermission],
  checkChanges: (changes, people, requester) => people.check(changes, requester),
  create(context) {
    const { run, use } = context;
    // `run` registers a service. This one stores requests to register a host under an existing
    // name, which an administrator has to approve.
    const requests = run(new NameRequests(context));
    const people = new People(context, use(networkFeature), use(roomsFeature), requests);
    run({ metrics: (_scope, reader) => (seesPeople(reader) ? peopleMetrics(people) : []) });
    return people;
  },
};
