// Tracks how long each problem has lasted, to decide when to announce it in a notification.
//
// A run is a period in which a problem is present without a break, and an episode is a series of
// runs. Short runs add up, so a Pi with a weak power supply is announced even though it is never
// offline for long.
//
// A problem's `cause` is the ID of the problem that has caused it, or its own ID if there is none.
// An effect, such as the stale reading of an offline Pi, is announced together with its cause. A
// problem that is announced by itself is called independent.

import { type Problem, partsOfProblemId } from "#base/problems/problem";
import { LASTING_MS, rulesOf } from "#base/problems/problem-types";
import { MINUTE_MS, type Millis } from "#base/time/time";

/** A shorter gap counts as part of the problem, because another Pi may be taking over. */
const GAP_MS = MINUTE_MS;
/** Short failures add up until there has been none for this long. */
export const UNSTEADY_MS = 30 * MINUTE_MS;
/** A problem that has lasted this long without a cause is announced as a topic of its own. */
const INDEPENDENT_MS = MINUTE_MS;

/** A current problem, and the time at which to announce it. */
export interface TimedProblem {
  readonly problem: Problem;
  /** The ID under which the problem is announced, which is either its cause's ID or its own. */
  readonly topic: string;
  /** When the problem has lasted as long as its type requires, on the monotonic clock. */
  readonly dueMs: Millis;
}

interface Episode {
  /** When the problem was last seen. */
  seenMs: Millis;
  /** When the current run began. */
  runSinceMs: Millis;
  runs: number;
  totalMs: Millis;
  /** The part of `totalMs` during which no other problem was the cause. */
  withoutCauseMs: Millis;
  /** Whether a single run was long enough to be announced. */
  hasLasted: boolean;
  /** Whether the problem counts as independent, even if it has a cause now or gets one later. */
  readonly startedIndependently: boolean;
}

export class Episodes {
  private readonly episodes = new Map<string, Episode>();
  private lastUpdateMs: Millis | undefined;

  /**
   * Records the current problems, and returns their due times. Problems of a type that is never
   * announced are left out.
   */
  update(problems: readonly Problem[], nowMs: Millis): readonly TimedProblem[] {
    // Forget the episodes that have ended. Those with only short runs are remembered for longer, so
    // that further runs can add to them.
    for (const [id, { seenMs, hasLasted }] of this.episodes) {
      if (nowMs - seenMs > (hasLasted ? GAP_MS : UNSTEADY_MS)) this.episodes.delete(id);
    }

    const timed = problems.flatMap((problem) => {
      const { announceAfterMs } = rulesOf(problem.type);
      if (announceAfterMs === "never") return [];

      const episode = this.extend(problem, nowMs);
      episode.hasLasted ||= nowMs - episode.runSinceMs >= announceAfterMs;
      const isIndependent =
        episode.startedIndependently || episode.withoutCauseMs >= INDEPENDENT_MS;
      const topic = isIndependent ? problem.id : problem.cause;

      // When a Pi comes back, its readings stay stale for a moment, and then seem to have no cause.
      // So a problem without a cause also waits until it has become independent.
      const mayBeLingeringEffect = topic === problem.id && !isIndependent;
      const remainingMs = announceAfterMs - episode.totalMs;
      const waitMs = mayBeLingeringEffect
        ? Math.max(remainingMs, INDEPENDENT_MS - episode.withoutCauseMs)
        : remainingMs;
      return { problem, topic, dueMs: nowMs + waitMs };
    });

    this.lastUpdateMs = nowMs;
    return timed;
  }

  /** Whether the problem with this id comes and goes, and never stays for long. */
  isUnsteady(id: string): boolean {
    const episode = this.episodes.get(id);
    return episode !== undefined && episode.runs > 1 && !episode.hasLasted;
  }

  /** Whether the problem with this id has stayed long enough, without a break, to be announced. */
  hasLasted(id: string): boolean {
    return this.episodes.get(id)?.hasLasted === true;
  }

  /**
   * Whether a new problem is independent of any cause. A rule's alert always is. So is the failure
   * of a device that fails before its Pi does, or minutes afterwards.
   */
  private startsIndependently({ id, type, subject, cause }: Problem): boolean {
    if (type === "rule") return true;
    if (subject.kind !== "device") return false;
    if (cause === id) return true;

    const isPi = partsOfProblemId(cause).kind === "pi";
    return isPi && (this.episodes.get(cause)?.totalMs ?? 0) >= LASTING_MS;
  }

  /** Adds the time since the problem was last seen to its episode, or starts a new episode. */
  private extend(problem: Problem, nowMs: Millis): Episode {
    const { id, cause } = problem;
    const episode = this.episodes.get(id);
    if (episode === undefined) {
      const times = { seenMs: nowMs, runSinceMs: nowMs, totalMs: 0, withoutCauseMs: 0 };
      const first = {
        ...times,
        runs: 1,
        hasLasted: false,
        startedIndependently: this.startsIndependently(problem),
      };
      this.episodes.set(id, first);
      return first;
    }

    // A Pi that was frozen doesn't know what happened in the meantime, so that is a gap too.
    const passedMs = nowMs - episode.seenMs;
    const isShortGap = passedMs <= GAP_MS;
    if (isShortGap) episode.totalMs += passedMs;

    // The problem has returned if it was missing from the previous update.
    const hasReturned = episode.seenMs !== this.lastUpdateMs;
    if (hasReturned) episode.runs += 1;
    if (hasReturned || !isShortGap) episode.runSinceMs = nowMs;
    else if (cause === id) episode.withoutCauseMs += passedMs;

    episode.seenMs = nowMs;
    return episode;
  }
}
