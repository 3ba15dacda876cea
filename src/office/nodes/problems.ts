// Lists the problems of the Pis. It combines what this Pi observes, such as another Pi being
// offline, with the faults that each Pi publishes about itself. A fault says what is wrong. A
// problem is a fault together with its subject, which here is a Pi or the whole office.

import type { NodeId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import { type Problem, problemId, problemOf, THE_OFFICE } from "#base/problems/problem";
import { rulesOf } from "#base/problems/problem-types";
import type { FeatureContext } from "#feature/feature";
import { ONLY } from "#mesh/tables/keys";
import { detectIsolation } from "./contact.ts";
import { faultOfRecord } from "./fault-record.ts";
import type { NodeView } from "./node-views.ts";
import { faultsTable } from "./tables.ts";

type ProblemContext = Pick<FeatureContext, "replica" | "self" | "clock">;

/**
 * Returns the problems of all Pis. For an offline Pi, that is the only problem listed, because its
 * published faults may be out of date.
 */
export function piProblems(
  context: ProblemContext,
  pis: readonly NodeView[],
  ownFaults: readonly Fault[],
): readonly Problem[] {
  const { replica, self, clock } = context;
  const isolation = detectIsolation(replica, self, clock.monotonicMs());

  const faultsOf = (pi: NodeView): readonly Fault[] => {
    const offline = offlineFault(pi);
    if (offline !== undefined) return [offline];

    const { id } = pi;
    const faults = [...(id === self ? ownFaults : publishedFaults(context, id))];
    if (id === self && isolation) faults.push(fault("pi-isolated", isolation));
    return faults;
  };

  const problems = pis.flatMap((pi) => faultsOf(pi).map((piFault) => problemAt(pi, piFault)));
  return [...Map.groupBy(problems, ({ id }) => id).values()].flatMap(mergeReports);
}

/** Turns a Pi's fault into a problem of that Pi or, depending on its type, of the office. */
export function problemAt(pi: Pick<NodeView, "id" | "name" | "room">, piFault: Fault): Problem {
  if (rulesOf(piFault.type).subject === "office") {
    return {
      ...problemOf(piFault, { subject: THE_OFFICE, room: "" }),
      reported_by: [pi.id],
      reported_by_names: [pi.name],
    };
  }
  return problemOf(piFault, { subject: piSubject(pi), room: pi.room });
}

/**
 * Returns the ID of the problem that says a Pi is offline, so that other problems can name it as
 * their cause. Returns undefined if the Pi is online.
 */
function offlineProblemId(pi: NodeView): string | undefined {
  const offline = offlineFault(pi);
  return offline && problemId(offline, piSubject(pi));
}

/** Returns the `offlineProblemId` of each Pi, by the Pi's ID. */
export function offlineProblemIds(pis: readonly NodeView[]) {
  return new Map(pis.map((pi) => [pi.id, offlineProblemId(pi)]));
}

function offlineFault({ state, isRestarting }: NodeView): Fault | undefined {
  if (state === "online") return undefined;
  return isRestarting ? fault("pi-restarting") : fault(`pi-${state}`);
}

function piSubject({ id, name }: Pick<NodeView, "id" | "name">): Problem["subject"] {
  return { kind: "pi", id, name };
}

/** Reads the faults in a Pi's single (`ONLY`) row, and skips those about other kinds of subject. */
function publishedFaults({ replica }: ProblemContext, pi: NodeId): readonly Fault[] {
  const records = faultsTable.get(replica, pi, ONLY)?.faults ?? [];
  return records.flatMap((record) => faultOfRecord(record, ["pi", "office"]) ?? []);
}

/** Merges several Pis' reports of the same problem into one, which lists all of those Pis. */
function mergeReports(reports: readonly Problem[]): readonly Problem[] {
  const [first] = reports;
  // Only the office's problems have reporters. For a Pi's own problem, just drop the duplicates.
  if (first?.reported_by === undefined) return reports.slice(0, 1);

  const onePerPi = [
    ...new Map(reports.map((report) => [report.reported_by?.[0], report])).values(),
  ];
  const ids = onePerPi.flatMap(({ reported_by = [] }) => reported_by);
  const names = onePerPi.flatMap(({ reported_by_names = [] }) => reported_by_names);
  return [{ ...first, reported_by: ids, reported_by_names: names }];
}
