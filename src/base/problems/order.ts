// Defines the severities and audiences of problems, and the order in which problems are listed.

/** The worst comes first. "info" means that nothing is broken, as with a stuffy room. */
export const SEVERITIES = ["critical", "warning", "info"] as const;
export type Severity = (typeof SEVERITIES)[number];

/**
 * The widest audience comes first. "everybody" includes people who only see a wall screen, and
 * "users" are those who have opened the dashboard.
 */
export const PROBLEM_AUDIENCES = ["everybody", "users", "administrators"] as const;
export type ProblemAudience = (typeof PROBLEM_AUDIENCES)[number];

/** Whether a problem is meant for a reader. Readers also see the problems of wider audiences. */
export function isFor(reader: ProblemAudience, problem: { audience: ProblemAudience }): boolean {
  return PROBLEM_AUDIENCES.indexOf(problem.audience) <= PROBLEM_AUDIENCES.indexOf(reader);
}

interface Ranked {
  readonly id: string;
  readonly severity: Severity;
  readonly audience: ProblemAudience;
}

/**
 * Lists each problem once: the worst first, then those that affect the most people. The order is
 * the same on all Pis.
 */
export function inOrder<T extends Ranked>(problems: readonly T[]): readonly T[] {
  // Reversing the list makes the first problem with each ID win.
  const byId = new Map([...problems].reverse().map((problem) => [problem.id, problem]));

  return [...byId.values()].sort(
    (left, right) =>
      SEVERITIES.indexOf(left.severity) - SEVERITIES.indexOf(right.severity) ||
      PROBLEM_AUDIENCES.indexOf(left.audience) - PROBLEM_AUDIENCES.indexOf(right.audience) ||
      (left.id < right.id ? -1 : 1),
  );
}
