import type { NodeId } from "#base/id";
import { type Fault, fault, isOfType } from "#base/problems/fault";
import type { Millis } from "#base/time/time";
import { CLOCK_SET_S, MINUTE_MS, SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { compareDots } from "#mesh/protocol/replica/entry";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { ONLY } from "#mesh/tables/keys";
import { silentNodes } from "./contact.ts";
import { nodeName } from "./nodes.ts";
import { faultsTable } from "./tables.ts";

/** Clocks that differ by more are reported. Above the accuracy of `clocksAhead`. */
const DIFFERENCE_MS_MAX = 10 * MINUTE_MS;
/** Comparing the clocks of all Pis takes a look at all entries, so it is done this seldom. */
const COMPARE_MS = 10 * SECOND_MS;

/** Which of two clocks counts if they disagree. */
type Tie = "earlier" | "later";
type ClockContext = Pick<NodeContext, "self" | "replica" | "clock">;

/**
 * How far the wall clock of each online node is ahead of this one's, as its newest entry shows.
 * Accurate to a minute or two.
 */
function clocksAhead({ self, replica, clock }: ClockContext): ReadonlyMap<NodeId, Millis> {
  const nowMs = clock.monotonicMs();
  const silent = new Set(silentNodes(replica, self, nowMs));
  const ahead = new Map<NodeId, Millis>();
  for (const { origin, held } of replica.origins()) {
    if (origin === self || silent.has(origin)) continue;
    let newest: HeldEntry | undefined;
    for (const one of held.values()) {
      if (newest === undefined || compareDots(one.entry.dot, newest.entry.dot) > 0) newest = one;
    }
    if (newest === undefined) continue;
    // The stamps of a Pi without a clock stand still at the last time that it knew.
    const { faults = [] } = faultsTable.get(replica, origin, ONLY) ?? {};
    const isUnset = faults.some((one) => isOfType(one, "clock-unset"));
    const wallMs = isUnset ? 0 : newest.entry.stamp.wallMs + nowMs - newest.heardMs;
    ahead.set(origin, wallMs - clock.wallMs());
  }
  return ahead;
}

/** The time of the office, by the wall clocks of all online nodes. */
export function officeWallMs(context: ClockContext, tie?: Tie): Millis {
  const own = context.clock.wallMs();
  const others = [...clocksAhead(context).values()].map((aheadMs) => own + aheadMs);
  return agreedWallMs(own, others, tie);
}

/** The time for schedules, bookings and targets. It is cheap to ask often. */
export class OfficeTime {
  /** When the clocks were last compared, and how far the office was ahead of this Pi. */
  private compared = { atMs: -Infinity, aheadMs: 0 };

  constructor(private readonly context: ClockContext) {}

  /** The time of the office. Of two clocks the later counts, because a power cut stops a clock. */
  nowMs(): Millis {
    const { clock } = this.context;
    const wallMs = clock.wallMs();
    if (Math.abs(wallMs - this.compared.atMs) > COMPARE_MS) {
      this.compared = { atMs: wallMs, aheadMs: officeWallMs(this.context, "later") - wallMs };
    }
    return wallMs + this.compared.aheadMs;
  }
}

/**
 * The time by which join codes expire: the later of the office's and this Pi's own. So a
 * wrong clock on another Pi, which can set the office's time back, revives none.
 */
export function wallMsForEnds(context: ClockContext): Millis {
  return Math.max(officeWallMs(context), context.clock.wallMs());
}

/**
 * The median of wall clocks, so that one wrong clock decides nothing. Clocks that were never set,
 * or show an impossible time, are left out.
 */
export function agreedWallMs(own: Millis, others: readonly Millis[], tie: Tie = "earlier"): Millis {
  const set = [own, ...others].filter(
    (wallMs) => wallMs >= CLOCK_SET_S * SECOND_MS && wallMs <= WALL_MS_MAX,
  );
  set.sort((left, right) => left - right);
  return set[Math.floor((set.length - (tie === "earlier" ? 1 : 0)) / 2)] ?? own;
}

/** Whether this Pi's clock is wrong. Each other Pi says that of its own. */
export function clockFaults(context: ClockContext): readonly Fault[] {
  const { clock, replica, self } = context;
  const ownMs = clock.wallMs();
  if (ownMs < CLOCK_SET_S * SECOND_MS) return [fault("clock-unset", { time: time(ownMs) })];

  const others = [...clocksAhead(context)].filter(
    ([, aheadMs]) => ownMs + aheadMs >= CLOCK_SET_S * SECOND_MS,
  );
  const [only] = others;
  // Of two clocks, nobody can tell which one is right.
  if (others.length === 1 && only !== undefined) {
    const [other, aheadMs] = only;
    if (Math.abs(aheadMs) <= DIFFERENCE_MS_MAX) return [];
    const [pi = "", other_pi = ""] = [self, other].map((id) => nodeName(replica, id)).sort();
    return [fault("clocks-differ", { pi, other_pi })];
  }

  const officeMs = officeWallMs(context);
  if (Math.abs(ownMs - officeMs) <= DIFFERENCE_MS_MAX) return [];
  return [fault("clock-wrong", { time: time(ownMs), office_time: time(officeMs) })];
}

function time(wallMs: Millis): string {
  const at = new Date(wallMs);
  if (Number.isNaN(at.getTime())) return "an impossible time";
  return `${at.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
