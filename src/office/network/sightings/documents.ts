// Describes reporters (routers and access points) for the API and for the list of problems.

import { fault } from "#base/problems/fault";
import { type Problem, problemOf, THE_OFFICE } from "#base/problems/problem";
import type { FeatureContext } from "#feature/feature";
import { instant, seconds } from "#feature/fields";
import type { ReporterDocument } from "../schemas.ts";
import { currentReporters, type Reporter } from "./reporters.ts";

export function reporterDocument(reporter: Reporter): ReporterDocument {
  const { key, name, state, wallMs, intervalMs, hosts } = reporter;
  return {
    reporter: key,
    name,
    state,
    last_report: instant(wallMs),
    interval_s: seconds(intervalMs),
    // Count the hosts in the latest report. `hosts` also contains hosts from earlier reports, and
    // only those have a `lastListed` time.
    hosts: hosts.filter(({ lastListed }) => lastListed === undefined).length,
  };
}

/** Returns a problem for each reporter that has stopped reporting. */
export function reporterProblems(context: FeatureContext): readonly Problem[] {
  return currentReporters(context)
    .filter(({ state }) => state === "silent")
    .map(({ name }) => fault("reporter-silent", { reporter: name }))
    .map((reporterFault) => problemOf(reporterFault, { subject: THE_OFFICE, room: "" }));
}
