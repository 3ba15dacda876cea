// Computes the office's time, which is the median of the wall clocks of the online Pis, and reports
// clocks that are wrong. A Pi can't simply trust its own clock, which may have no battery.

import type { NodeId } from "#base/id";
import { type Fault, fault, isOfType } from "#base/problems/fault";
import type { Millis } from "#base/time/time";
import { CLOCK_SET_S, MINUTE_MS, SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { compareDots } from "#mesh/protocol/replica/entry";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { silentNodes } from "./contact.ts";
import { nodeName } from "./node-views.ts";
import { faultsTable, nodeTable } from "./tables.ts";

/** A larger difference between clocks is a fault. It exceeds the error of `estimateOffsets`. */
const DIFFERENCE_MS_MAX = 10 * MINUTE_MS;
/** How long `OfficeTime` caches its result, because comparing the clocks reads every entry. */
const COMPARE_MS = 10 * SECOND_MS;

/** Selects one of the two middle clocks when the number of clocks is even. */
type Tie = "earlier" | "later";
type ClockContext = Pick<NodeContext, "self" | "replica" | "clock">;

/**
 * Estimates how far each online node's wall clock is ahead of this node's, from the timestamp of
 * its newest entry. The result is accurate to a minute or two.
 */
function estimateOffsets({ self, replica, clock }: ClockContext): ReadonlyMap<NodeId, Millis> {
  const nowMs = clock.monotonicMs();
  const silent = new Set(silentNodes(replica, self, nowMs));
  const ahead = new Map<NodeId, Millis>();
  for (const { origin, held } of replica.origins()) {
    if (origin === self || silent.has(origin)) continue;

    // An entry's "dot" is its position in the sequence of its node's writes.
    let newest: HeldEntry | undefined;
    for (const candidate of held.values()) {
      if (newest === undefined || compareDots(candidate.entry.dot, newest.entry.dot) > 0)
        newest = candidate;
    }
    if (newest === undefined) continue;

    // A Pi with an unset clock stamps its entries with the last time it knew, which looks
    // plausible. We use the time 0 instead, which the callers leave out as unset.
    const { faults = [] } = faultsTable.get(replica, origin, ONLY) ?? {};
    const isUnset = faults.some((published) => isOfType(published, "clock-unset"));
    // Otherwise, the node's clock now shows the entry's timestamp plus the time since we received
    // it.
    const wallMs = isUnset ? 0 : newest.entry.stamp.wallMs + nowMs - newest.heardMs;
    ahead.set(origin, wallMs - clock.wallMs());
  }
  return ahead;
}

/** Returns the office's time, in milliseconds since 1970. This reads every entry. */
export function officeWallMs(context: ClockContext, tie?: Tie): Millis {
  const ownMs = context.clock.wallMs();
  const others = [...estimateOffsets(context).values()].map((aheadMs) => ownMs + aheadMs);
  return agreedWallMs(ownMs, others, tie);
}

const countPis = ofTables([nodeTable], (replica) => nodeTable.rows(replica).length);

/** The office's time for schedules, bookings and targets. It is cached, and so cheap to read. */
export class OfficeTime {
  /** When the clocks were last compared, among how many Pis, and how far the office was ahead. */
  private compared = { atMs: -Infinity, piCount: 0, aheadMs: 0 };
  private readonly context: ClockContext;

  constructor(context: ClockContext) {
    this.context = context;
  }

  /** Returns the office's time. In a tie the later clock wins, as a power cut sets clocks back. */
  nowMs(): Millis {
    const { clock, replica } = this.context;
    const wallMs = clock.wallMs();
    // A Pi that has just met the others must not go on with the time that it had while alone.
    const piCount = countPis(replica);
    const isOld = Math.abs(wallMs - this.compared.atMs) > COMPARE_MS;
    if (isOld || piCount !== this.compared.piCount) {
      const aheadMs = officeWallMs(this.context, "later") - wallMs;
      this.compared = { atMs: wallMs, piCount, aheadMs };
    }
    return wallMs + this.compared.aheadMs;
  }
}

/**
 * Returns the time for checking the expiry of join codes, which is the later of the office's time
 * and this Pi's. That way, a wrong clock on another Pi can't make an expired code valid again.
 */
export function wallMsForExpiry(context: ClockContext): Millis {
  return Math.max(officeWallMs(context), context.clock.wallMs());
}

/**
 * Returns the median of the wall clocks, so that a single wrong clock is outvoted. Clocks that were
 * never set, or that show an impossible time, are left out.
 */
export function agreedWallMs(
  ownMs: Millis,
  others: readonly Millis[],
  tie: Tie = "earlier",
): Millis {
  const plausible = [ownMs, ...others].filter(
    (wallMs) => wallMs >= CLOCK_SET_S * SECOND_MS && wallMs <= WALL_MS_MAX,
  );
  plausible.sort((left, right) => left - right);

  const middle = (plausible.length - 1) / 2;
  const index = tie === "earlier" ? Math.floor(middle) : Math.ceil(middle);
  return plausible[index] ?? ownMs;
}

/** Returns a fault if this Pi's clock is unset or wrong. Each Pi only checks its own clock. */
export function clockFaults(context: ClockContext): readonly Fault[] {
  const { clock, replica, self } = context;
  const ownMs = clock.wallMs();
  if (ownMs < CLOCK_SET_S * SECOND_MS) return [fault("clock-unset", { time: formatTime(ownMs) })];

  const others = [...estimateOffsets(context)].filter(
    ([, aheadMs]) => ownMs + aheadMs >= CLOCK_SET_S * SECOND_MS,
  );
  const [only] = others;
  // With only two clocks, there is no way to tell which is right, so the fault names both Pis.
  if (others.length === 1 && only !== undefined) {
    const [other, aheadMs] = only;
    if (Math.abs(aheadMs) <= DIFFERENCE_MS_MAX) return [];
    const [first = "", second = ""] = [self, other].map((id) => nodeName(replica, id)).sort();
    return [fault("clocks-differ", { node_name: first, other_node_name: second })];
  }

  const officeMs = officeWallMs(context);
  if (Math.abs(ownMs - officeMs) <= DIFFERENCE_MS_MAX) return [];
  return [fault("clock-wrong", { time: formatTime(ownMs), office_time: formatTime(officeMs) })];
}

function formatTime(wallMs: Millis): string {
  const date = new Date(wallMs);
  if (Number.isNaN(date.getTime())) return "an impossible time";
  return `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
