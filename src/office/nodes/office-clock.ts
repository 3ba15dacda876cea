import type { NodeId } from "../../base/id.ts";
import type { Check } from "../../base/service.ts";
import type { Millis } from "../../base/time/time.ts";
import { CLOCK_SET_S, MINUTE_MS, SECOND_MS, WALL_MS_MAX } from "../../base/time/time.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { compareDots } from "../../mesh/protocol/replica/entry.ts";
import type { HeldEntry } from "../../mesh/protocol/replica/origin-state.ts";
import { ONLY } from "../../mesh/tables/keys.ts";
import { silentNodes } from "./contact.ts";
import { nodeName } from "./nodes.ts";
import { problemsTable } from "./tables.ts";

/** Clocks that differ by more are reported. A guess: above the accuracy of `clocksAhead`. */
const DIFFERENCE_MS_MAX = 10 * MINUTE_MS;
const NOT_SET = "the clock of this Pi is not set";
const FIX = "sudo timedatectl set-ntp true";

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
    const { problems = [] } = problemsTable.get(replica, origin, ONLY) ?? {};
    const isUnset = problems.some(({ detail }) => detail.startsWith(NOT_SET));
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

/** Reports clocks that are wrong: this node's, and those of others. */
export function clockCheck(context: ClockContext): Check {
  const own = context.clock.wallMs();
  const others = [...clocksAhead(context)].map(([id, aheadMs]) => ({ id, wallMs: own + aheadMs }));
  const office = agreedWallMs(
    own,
    others.map(({ wallMs }) => wallMs),
  );
  const isWrong = (wallMs: Millis) => Math.abs(wallMs - office) > DIFFERENCE_MS_MAX;
  const wrong = others.filter(({ wallMs }) => isWrong(wallMs));
  const names = wrong.map(({ id, wallMs }) => `${nodeName(context.replica, id)} (${time(wallMs)})`);
  const degraded = (detail: string): Check => ({ name: "clock", state: "degraded", detail });
  if (own < CLOCK_SET_S * SECOND_MS) {
    return degraded(`${NOT_SET}, it says ${time(own)}: ${FIX}`);
  }
  const [only] = others;
  if (others.length === 1 && only !== undefined && (isWrong(own) || wrong.length > 0)) {
    const both = `this Pi (${time(own)}) and ${nodeName(context.replica, only.id)}`;
    return degraded(
      `the clocks of ${both} (${time(only.wallMs)}) differ: on the wrong one, ${FIX}`,
    );
  }
  if (isWrong(own)) {
    return degraded(`the clock of this Pi says ${time(own)}, the others ${time(office)}: ${FIX}`);
  }
  if (names.length > 0) return degraded(`wrong clock on ${names.join(", ")}: there, ${FIX}`);
  return { name: "clock", state: "ok", detail: "agrees with the other Pis" };
}

function time(wallMs: Millis): string {
  const at = new Date(wallMs);
  if (Number.isNaN(at.getTime())) return "an impossible time";
  return `${at.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
