// Arranges problems for display in a list. A problem that results from another one (an "effect") is
// listed below its cause, and many problems of the same type are collapsed into one group.

import { groupBy } from "#base/group-by";
import type { AlertDocument } from "#office/alerts/schemas";

/** The smallest group. It's quicker to read fewer problems than to expand a group of them. */
const GROUP_MIN = 3;

/** A problem, with the other problems that it has caused. */
export interface Cause {
  readonly problem: AlertDocument;
  readonly effects: readonly AlertDocument[];
}

/** One row of the list, which holds either a single cause or many causes of the same type. */
export interface ProblemGroup {
  readonly key: string;
  /** The problem of the first cause. All others have its type, rule and severity. */
  readonly first: AlertDocument;
  readonly causes: readonly Cause[];
}

/**
 * Puts each effect below its cause. Every problem appears in the result exactly once, so an effect
 * whose cause isn't in the list is treated as a cause itself.
 */
export function groupByCause(problems: readonly AlertDocument[]): readonly Cause[] {
  const byId = new Map(problems.map((problem) => [problem.id, problem]));
  const rootOf = (problem: AlertDocument): AlertDocument => {
    const cause = byId.get(problem.cause);
    // The list has only two levels, so a problem only goes below a cause that is at the top level.
    // That is the case if the cause names itself as its `cause`, or names a problem that isn't
    // listed.
    const isCauseTopLevel =
      cause !== undefined && (cause.cause === cause.id || !byId.has(cause.cause));
    return isCauseTopLevel ? cause : problem;
  };
  return [...groupBy(problems, rootOf)].map(([problem, related]) => ({
    problem,
    effects: related.filter((other) => other !== problem),
  }));
}

export function toSingleGroup(cause: Cause): ProblemGroup {
  return { key: cause.problem.id, first: cause.problem, causes: [cause] };
}

/** Combines similar causes into a group if there are enough. The types keep their order. */
export function groupSimilar(causes: readonly Cause[]): readonly ProblemGroup[] {
  return [...groupBy(causes, ({ problem }) => findGroupKey(problem))].flatMap(([key, similar]) => {
    const first = similar[0]?.problem;
    return first && similar.length >= GROUP_MIN
      ? { key, first, causes: similar }
      : similar.map(toSingleGroup);
  });
}

/**
 * Returns a key that is equal for alerts that may share a group. Critical alerts are never grouped,
 * and silenced alerts are only grouped with each other.
 */
function findGroupKey({ id, type, severity, figures, silenced_until }: AlertDocument): string {
  if (severity === "critical") return id;

  // `figures.rule` is "RULE" or "RULE:SENSOR". All sensors of one rule share a group.
  const [rule] = type === "rule" ? String(figures.rule).split(":") : [];
  return [type, rule, severity, silenced_until !== null].join("/");
}

/** Returns all problems in a group, including the effects. */
export function problemsIn({ causes }: ProblemGroup): readonly AlertDocument[] {
  return causes.flatMap(({ problem, effects }) => [problem, ...effects]);
}
