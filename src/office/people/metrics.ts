import { gauge, type Metric, samplesBy } from "../../base/service.ts";
import type { People } from "./people.ts";

/** The numbers of people and of hosts in the whole office. They name nobody. */
export function peopleMetrics(people: People): readonly Metric[] {
  const persons = { in: 0, away: 0, unknown: 0 };
  for (const person of people.list()) {
    if (person.in === null) persons.unknown += 1;
    else persons[person.in ? "in" : "away"] += 1;
  }

  const hosts = { here: 0, gone: 0, unknown: 0 };
  for (const { state } of people.network()) hosts[state] += 1;

  return [
    gauge("watercooler_people", "Registered people.", samplesBy("state", Object.entries(persons))),
    gauge("watercooler_hosts", "Hosts on the network.", samplesBy("state", Object.entries(hosts))),
  ];
}
