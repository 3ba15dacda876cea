// Works out how many people are in a room from the counters at its doors. The count is a
// PN-counter, with a share for each node that counts there (Shapiro and others, INRIA RR-7506,
// 2011). Each share has two totals: `plus` for people who went in, and `minus` for those who left.
//
// Each node writes `passages/ROOM/SENSOR`, with the totals of people who went in and out past that
// sensor. These totals only grow, so a reset doesn't change them. Instead, `reset/ROOM` holds the
// totals from which the count starts again. For example, after a reset at 50 in and 48 out, totals
// of 53 in and 49 out mean that 2 people are in the room.
//
// A reset lists the totals that its writer knew for each node, so a passage that the writer hadn't
// heard of yet still counts. If there are several resets, the highest totals for each node apply
// (`pnCounter.join`), regardless of timestamps.

import type { NodeId } from "#base/id";
import { HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import {
  addToCounter,
  counterValue,
  type PnCounter,
  pnCounter,
} from "#mesh/protocol/crdt/pn-counter";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import type { WriteContext } from "#mesh/tables/table";
import { mayReport, sensorCounts } from "../devices/devices.ts";
import { sampleTable } from "../devices/tables.ts";
import { DOORS_MAX, passagesTable, resetTable } from "./tables.ts";

/** The passages through all doors of a room, combined (folded) into one count. */
export interface DoorFold {
  readonly room: string;
  /** Nodes with a counter at a door of the room. */
  readonly origins: readonly NodeId[];
  /** The totals of all passages so far. */
  readonly passed: PnCounter;
  /** The totals at the last reset, from which the count starts. */
  readonly from: PnCounter;
  /** People in minus people out since the reset. Negative if the counter missed somebody. */
  readonly net: number;
  /** Time since the last passage, or Infinity if there has been none. */
  readonly quietMs: Millis;
}

/**
 * Returns one row for each door sensor of each Pi. The result is cached until the table changes.
 */
const passagesIn = ofTables([passagesTable], (replica) => passagesTable.rows(replica));

/**
 * Whether a door's sensor still belongs to the Pi that wrote the row, and is still in the row's
 * room.
 */
export function isInUse(replica: Replica, door: ReturnType<typeof passagesIn>[number]): boolean {
  const { room, sensor } = door.key;
  const isHere = (sampleTable.get(replica, door.origin, sensor)?.room ?? room) === room;
  return isHere && mayReport(replica, door.origin, sensor);
}

/** Whether a door's sensor is in use, and its settings let it count for the room. */
function isCounting(replica: Replica, door: ReturnType<typeof passagesIn>[number]): boolean {
  return isInUse(replica, door) && sensorCounts(replica, door.key.sensor, "count");
}

export function hasDoorCounter(replica: Replica, room: string): boolean {
  return passagesIn(replica).some((door) => door.key.room === room && isCounting(replica, door));
}

/** Returns the counts of all rooms that have door counters, by room. `nowMs` is monotonic. */
export function doorFolds(replica: Replica, nowMs: Millis): ReadonlyMap<string, DoorFold> {
  const passed = new Map<string, PnCounter>();
  const quietMsByRoom = new Map<string, Millis>();

  // The totals of a removed or moved door still count as long as the room has another door counter.
  const rows = passagesIn(replica);
  const counting = rows.filter((row) => isCounting(replica, row));
  const rooms = new Set(counting.map(({ key }) => key.room));
  for (const { origin, key, value, heardMs } of rows) {
    const { room } = key;
    if (!rooms.has(room)) continue;

    const { ins, outs, quietMs } = value;
    const withIns = addToCounter(passed.get(room) ?? pnCounter.empty, origin, ins);
    passed.set(room, addToCounter(withIns, origin, -outs));

    // `quietMs` was correct when the row was written, so add the time since the row arrived.
    if (quietMs === undefined) continue;
    const agoMs = Math.max(0, nowMs - heardMs) + quietMs;
    quietMsByRoom.set(room, Math.min(agoMs, quietMsByRoom.get(room) ?? Infinity));
  }

  const folds = new Map<string, DoorFold>();
  for (const [room, totals] of passed) {
    // Only nodes that count in a room may reset its count.
    const origins = [...totals.keys()];
    const from = origins.map((id) => resetOf(replica, id, room)).reduce(pnCounter.join);
    const net = counterValue(totals) - counterValue(lowerTotals(from, totals));
    const quietMs = quietMsByRoom.get(room) ?? Infinity;
    folds.set(room, { room, origins, passed: totals, from, net, quietMs });
  }
  return folds;
}

/** Returns the totals from which a room's count starts, according to one node's reset. */
export function resetOf(replica: Replica, origin: NodeId, room: string): PnCounter {
  const from = resetTable.get(replica, origin, room)?.from ?? [];
  return new Map(from.map(({ origin: id, plus, minus }) => [id, { plus, minus }]));
}

/** Writes the totals at which a room's count starts. */
export function writeReset(context: WriteContext, room: string, totals: PnCounter): void {
  const from = [...totals].slice(0, DOORS_MAX).map(([origin, share]) => ({ ...share, origin }));
  resetTable.set(context, room, { from });
}

/**
 * Returns the lower of the two totals for each node, so that a reset can't subtract passages that
 * this node hasn't heard of yet.
 */
function lowerTotals(left: PnCounter, right: PnCounter): PnCounter {
  const shared = [...left].flatMap(([id, { plus, minus }]) => {
    const other = right.get(id);
    if (other === undefined) return [];
    return [
      [id, { plus: Math.min(plus, other.plus), minus: Math.min(minus, other.minus) }],
    ] as const;
  });
  return new Map(shared);
}

/** The facts by which a node decides whether to reset a count. */
export interface ResetFacts {
  readonly self: NodeId;
  readonly fold: DoorFold;
  /** The reset that this node itself has written. */
  readonly ownReset: PnCounter;
  /** The nodes that haven't been heard from for a while. */
  readonly silent: ReadonlySet<NodeId>;
  /** The silent nodes that haven't been replaced by another Pi. */
  readonly lost: ReadonlySet<NodeId>;
  /** Time since the last motion in the room, if known. */
  readonly movedMs: Millis | undefined;
  /** The time since the configured reset time, according to this node's wall clock. */
  readonly sinceResetHourMs: Millis | undefined;
}

/** A room without motion for this long is considered empty at any time of day. */
const DESERTED_MS = 6 * HOUR_MS;
/** For `NIGHT_MS` after the configured reset time, this much time without motion is enough. */
const STILL_MS = 30 * MINUTE_MS;
const NIGHT_MS = 3 * HOUR_MS;
/**
 * The wait before a negative count is reset. It is longer than it takes for a node that has gone
 * offline to count as silent.
 */
const SETTLED_MS = 2 * MINUTE_MS;

/**
 * Returns the reset that this node has to write, or undefined if there is nothing new to write.
 *
 * A count is reset to 0 if the room has had no motion for a long time, or for a shorter time in the
 * hours after the configured reset time. At worst, a wrong wall clock therefore resets a room that
 * has been quiet for half an hour. A negative count is reset too, because it means that the counter
 * missed someone.
 *
 * Among the reachable nodes that count in the room, only the one with the lowest ID starts a reset.
 * The others copy it, so that it stays valid if that node is removed.
 */
export function decideReset(facts: ResetFacts): PnCounter | undefined {
  const { fold, ownReset } = facts;
  if (!fold.origins.includes(facts.self)) return undefined;
  const wanted = shouldStartReset(facts) ? pnCounter.join(fold.from, fold.passed) : fold.from;
  return pnCounter.equals(wanted, ownReset) ? undefined : wanted;
}

function shouldStartReset(facts: ResetFacts): boolean {
  const { self, fold, silent, lost, movedMs, sinceResetHourMs } = facts;
  const { net, origins, quietMs } = fold;
  const [resettingNode] = origins.filter((id) => !silent.has(id)).sort();
  if (net === 0 || resettingNode !== self) return false;

  // While a door's Pi is offline, the count may only be negative because its passages haven't
  // arrived yet.
  const areDoorsOnline = origins.every((id) => !lost.has(id));
  if (net < 0 && areDoorsOnline && quietMs >= SETTLED_MS) return true;

  const stillMs = Math.min(quietMs, movedMs ?? Infinity);
  const isNight = sinceResetHourMs !== undefined && sinceResetHourMs < NIGHT_MS;
  return stillMs >= DESERTED_MS || (isNight && stillMs >= STILL_MS);
}
