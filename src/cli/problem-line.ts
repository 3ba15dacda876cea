import type { Degrees } from "#base/language/degrees";
import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import { problemSentence } from "#base/problems/sentence";
import type { AccessDocument } from "#office/access/schemas";
import { quantity, terminalFormats } from "./format.ts";
import type { Cell } from "./table.ts";

/** More problems are only counted. */
const PROBLEMS_MAX = 20;

/** The lines of `watercooler status`. Those about `local`, a node of this user, are respelled. */
export function problemList(
  problems: readonly Problem[],
  degrees: Degrees,
  local?: { readonly id: string; respell(line: string): string },
): readonly Cell[] {
  const lines = problems.slice(0, PROBLEMS_MAX).map((problem): Cell => {
    const line = problemLine(problem, degrees);
    const text = problem.subject.id === local?.id ? local.respell(line) : line;
    return problem.severity === "info" ? text : { text, tone: "bad" };
  });
  const left = problems.length - lines.length;
  if (left === 0) return lines;
  return [...lines, `... and ${left} more. To list them all, run "watercooler alerts".`];
}

/** For example "Heater in lab: The battery is low (3%). Replace it soon." */
export function problemLine(problem: Problem, degrees: Degrees): string {
  const { subject, room, reported_by: reporters = [] } = problem;
  const sentence = problemSentence(problem, "en", {
    formats: terminalFormats("LC_TIME"),
    degrees: (degC) => quantity(degC, "degC", degrees),
  });
  if (subject.kind === "device") return `${subject.name} in ${room}: ${sentence}`;
  // This sentence already begins with the name of the Pi.
  if (isOfType(problem, "pi-offline")) return sentence;

  const seenBy = reporters.length === 1 ? ` (reported by ${reporters[0]})` : "";
  return `${subject.name}${seenBy}: ${sentence}`;
}

/** Says that a reader's list of problems lacks the chores. Undefined if it has them. */
export function missingChores(access: AccessDocument | undefined): string | undefined {
  if (access === undefined || access.you.role === "admin") return undefined;
  return (
    'Some problems are only shown to administrators. To see them, run "watercooler login", or ' +
    "use sudo on a Pi."
  );
}
