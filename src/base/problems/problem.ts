import type { Fault } from "./fault.ts";
import type { ProblemAudience, Severity } from "./order.ts";
import { rulesOf, type SubjectKind } from "./problem-types.ts";
import { problemSentence } from "./sentence.ts";

export interface ProblemSubject {
  readonly kind: SubjectKind;
  /** The id of a Pi, device or watched host, or the key of a room. Empty for the office. */
  readonly id: string;
  readonly name: string;
}

export const THE_OFFICE: ProblemSubject = { kind: "office", id: "", name: "The office" };

/** Something that needs attention. All views show the same list of these. */
export interface Problem extends Fault {
  /** The same on all Pis, for as long as it lasts. */
  readonly id: string;
  readonly subject: ProblemSubject;
  /** The key of its room. Empty if it has none. */
  readonly room: string;
  readonly severity: Severity;
  readonly audience: ProblemAudience;
  /** The id of the problem that leads to this one, or else its own. */
  readonly cause: string;
  /** Its sentence in English. */
  readonly text: string;
  /** For a problem of the office: the names of the Pis that have found it. */
  readonly reported_by?: readonly string[];
}

interface ProblemPlace {
  readonly subject: ProblemSubject;
  readonly room: string;
  readonly cause?: string | undefined;
  /** By default, the problem has the severity of its type. */
  readonly severity?: Severity;
}

export function problemOf(fault: Fault, place: ProblemPlace): Problem {
  const { type, figures } = fault;
  const { audience } = rulesOf(type);
  const { subject, room, cause, severity = rulesOf(type).severity } = place;
  const id = problemId(fault, subject);
  const text = problemSentence({ ...fault, subject, severity }, "en");
  return { id, type, subject, room, severity, audience, figures, cause: cause ?? id, text };
}

/** The reverse of `problemId`, for a problem of which only the id was kept. */
export function partsOfProblemId(problem: string) {
  const [kind = "", ...rest] = problem.split("/");
  const [id = "", type = ""] = kind === "office" ? ["", ...rest] : rest;
  return { kind, id, type };
}

/** `KIND/ID/TYPE`, or `office/TYPE`. Some types add one of their figures. */
export function problemId({ type, figures }: Fault, { kind, id }: ProblemSubject): string {
  const { key } = rulesOf(type);
  const subject = kind === "office" ? [kind] : [kind, id];
  const variant = key === undefined ? [] : [figures[key]];
  return [...subject, type, ...variant].join("/");
}
