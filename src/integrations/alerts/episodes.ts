// How long each problem has lasted. Short failures add up, so a Pi with a weak power supply is
// announced although it is never off for long.

import { type Problem, partsOfProblemId } from "#base/problems/problem";
import { LASTING_MS, rulesOf } from "#base/problems/problem-types";
import { MINUTE_MS, type Millis } from "#base/time/time";

/** A shorter gap counts as part of the problem: another Pi may be taking over. */
const GAP_MS = MINUTE_MS;
/** Short failures add up until there has been none for this long. */
export const UNSTEADY_MS = 30 * MINUTE_MS;
/** A problem that has lasted this long without a cause is not just an effect. */
const INDEPENDENT_MS = MINUTE_MS;

/** A problem that is there now. */
export interface TimedProblem {
  readonly problem: Problem;
  /** The id under which it is announced: that of its cause, or its own. */
  readonly topic: string;
  /** When it has lasted for the time of its type, monotonic. */
  readonly dueMs: Millis;
}

interface Episode {
  /** When the problem was last seen, and since when without a break. */
  seenMs: Millis;
  runSinceMs: Millis;
  runs: number;
  totalMs: Millis;
  /** The part of `totalMs` in which it had no cause. */
  aloneMs: Millis;
  /** One run alone was long enough for an announcement. */
  hasLasted: boolean;
  /** It is no effect, whatever cause it has or gets. */
  readonly isOwn: boolean;
}

export class Episodes {
  private readonly all = new Map<string, Episode>();
  private polledMs: Millis | undefined;

  /** Notes the problems that are there now. Returns those of types that are announced. */
  update(problems: readonly Problem[], nowMs: Millis): readonly TimedProblem[] {
    for (const [id, { seenMs, hasLasted }] of this.all) {
      if (nowMs - seenMs > (hasLasted ? GAP_MS : UNSTEADY_MS)) this.all.delete(id);
    }

    const timed = problems.flatMap((problem) => {
      const { announceAfterMs } = rulesOf(problem.type);
      if (announceAfterMs === "never") return [];

      const episode = this.extend(problem, nowMs);
      episode.hasLasted ||= nowMs - episode.runSinceMs >= announceAfterMs;
      const isIndependent = episode.isOwn || episode.aloneMs >= INDEPENDENT_MS;
      const topic = isIndependent ? problem.id : problem.cause;
      // An effect may outlive its cause for a moment.
      const isLeftOver = topic === problem.id && !isIndependent;
      const leftMs = announceAfterMs - episode.totalMs;
      const waitMs = isLeftOver ? Math.max(leftMs, INDEPENDENT_MS - episode.aloneMs) : leftMs;
      return { problem, topic, dueMs: nowMs + waitMs };
    });
    this.polledMs = nowMs;
    return timed;
  }

  /** Whether the problem with this id comes and goes, and never stays for long. */
  isUnsteady(id: string): boolean {
    const episode = this.all.get(id);
    return episode !== undefined && episode.runs > 1 && !episode.hasLasted;
  }

  /** Whether the problem with this id has stayed long enough, without a break, to be announced. */
  hasLasted(id: string): boolean {
    return this.all.get(id)?.hasLasted === true;
  }

  /** A device that fails before its Pi does, or minutes later, has a reason of its own. */
  private isOwn({ id, type, subject, cause }: Problem): boolean {
    if (type === "rule") return true;
    if (subject.kind !== "device") return false;
    if (cause === id) return true;

    const isPi = partsOfProblemId(cause).kind === "pi";
    return isPi && (this.all.get(cause)?.totalMs ?? 0) >= LASTING_MS;
  }

  private extend(problem: Problem, nowMs: Millis): Episode {
    const { id, cause } = problem;
    const episode = this.all.get(id);
    if (episode === undefined) {
      const times = { seenMs: nowMs, runSinceMs: nowMs, totalMs: 0, aloneMs: 0 };
      const first = { ...times, runs: 1, hasLasted: false, isOwn: this.isOwn(problem) };
      this.all.set(id, first);
      return first;
    }

    // A Pi that was frozen does not know what happened meanwhile, so that is a gap too.
    const passedMs = nowMs - episode.seenMs;
    const isShort = passedMs <= GAP_MS;
    if (isShort) episode.totalMs += passedMs;

    const hasReturned = episode.seenMs !== this.polledMs;
    if (hasReturned) episode.runs += 1;
    if (hasReturned || !isShort) episode.runSinceMs = nowMs;
    else if (cause === id) episode.aloneMs += passedMs;

    episode.seenMs = nowMs;
    return episode;
  }
}
