// The Prometheus metrics of the people feature. They never contain names.

import { gauge, type Metric, samplesBy } from "#base/service";
import type { People } from "./people.ts";

/** Counts the people in the whole office who are in, away or unknown. */
export function peopleMetrics(people: People): readonly Metric[] {
  const counts = { in: 0, away: 0, unknown: 0 };
  for (const person of people.list()) {
    if (person.in === null) counts.unknown += 1;
    else counts[person.in ? "in" : "away"] += 1;
  }

  return [
    gauge(
      "watercooler_people",
      "Number of registered people.",
      samplesBy("state", Object.entries(counts)),
    ),
  ];
}
