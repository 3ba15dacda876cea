// Arranges problems for a list: effects below their cause, and many equal problems as one entry.

import { groupBy } from "#base/group-by";
import type { AlertDocument } from "#office/alerts/schemas";

/** Fewer problems of one type are quicker to read than to unfold. */
const GROUP_MIN = 3;

export interface Cause {
  readonly problem: AlertDocument;
  readonly effects: readonly AlertDocument[];
}

/** One problem with its effects, or many of one type. */
export interface ProblemGroup {
  readonly key: string;
  /** The problem of the first cause. All others have its type, rule and severity. */
  readonly first: AlertDocument;
  readonly causes: readonly Cause[];
}

/** Each problem is in the result once. An effect whose cause is not listed stands by itself. */
export function causesOf(problems: readonly AlertDocument[]): readonly Cause[] {
  const byId = new Map(problems.map((one) => [one.id, one]));
  const rootOf = (problem: AlertDocument): AlertDocument => {
    const cause = byId.get(problem.cause);
    const isRoot = cause !== undefined && (cause.cause === cause.id || !byId.has(cause.cause));
    return isRoot ? cause : problem;
  };
  return [...groupBy(problems, rootOf)].map(([problem, some]) => ({
    problem,
    effects: some.filter((one) => one !== problem),
  }));
}

export function alone(cause: Cause): ProblemGroup {
  return { key: cause.problem.id, first: cause.problem, causes: [cause] };
}

/** Joins the causes of each type that has many. The order of the types stays. */
export function grouped(causes: readonly Cause[]): readonly ProblemGroup[] {
  return [...groupBy(causes, ({ problem }) => findGroupKey(problem))].flatMap(([key, some]) => {
    const first = some[0]?.problem;
    return first && some.length >= GROUP_MIN ? { key, first, causes: some } : some.map(alone);
  });
}

/** A critical alert is never folded away. A silenced one only joins others that are silenced. */
function findGroupKey({ id, type, severity, figures, silenced_until }: AlertDocument): string {
  if (severity === "critical") return id;

  const [rule] = type === "rule" ? String(figures.rule).split(":") : [];
  return [type, rule, severity, silenced_until !== null].join("/");
}

/** All problems of a group, with their effects. */
export function problemsIn({ causes }: ProblemGroup): readonly AlertDocument[] {
  return causes.flatMap(({ problem, effects }) => [problem, ...effects]);
}
