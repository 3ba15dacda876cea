// Translates the alert types of version 0.6.0 that have since been merged into others. They still
// appear in past alerts, in silences, and in the faults of Pis that haven't been updated yet.

import type { Fault } from "./fault.ts";
import { partsOfProblemId } from "./problem.ts";
import type { ProblemType } from "./problem-types.ts";

/** The successor of each former type. It has the same kind of subject, and needs no new figures. */
const SUCCESSORS = new Map<string, ProblemType>([["import-incomplete", "history-full"]]);

/** Returns a stored or received fault as this version would report it. */
export function currentFault(stored: Fault): Fault {
  return { ...stored, type: SUCCESSORS.get(stored.type) ?? stored.type };
}

/** Returns the ID that this version gives to the alert with a stored ID. */
export function currentAlertId(stored: string): string {
  const { kind, id, type } = partsOfProblemId(stored);
  const subject = kind === "office" ? kind : `${kind}/${id}`;
  const successor = SUCCESSORS.get(type);
  if (successor === undefined) return stored;

  return `${subject}/${successor}${stored.slice(`${subject}/${type}`.length)}`;
}
