// Counts the people who pass through this node's doors, and resets counts that have become wrong.
//
// Each node publishes the ever-growing totals of people in and out for each of its doors. A "fold"
// combines all doors of a room (see `doors.ts`), and its `net` is the number of people inside. A
// reset doesn't change the totals, but records those from which the count starts again.
//
// A "run" lasts from one start of this process to its end. `quietMs` is the time since the last
// passage.

import { limitFault } from "#base/problems/fault";
import type { Passage } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import type { Service } from "#base/service";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { localTime } from "#base/time/week";
import type { NodeContext } from "#mesh/node-context";
import type { Entry } from "#mesh/protocol/replica/entry";
import { sensorCounts } from "../devices/devices.ts";
import { silentNodes } from "../nodes/contact.ts";
import type { NodeNaming } from "../nodes/naming.ts";
import { officeWeek } from "../settings/week.ts";
import {
  type DoorFold,
  decideReset,
  doorFolds,
  isInUse,
  type ResetFacts,
  resetOf,
  writeReset,
} from "./doors.ts";
import { lostNodes, timeSinceMotion } from "./occupancy.ts";
import { DOORS_MAX, passagesTable } from "./tables.ts";
import type { ReadingView } from "./views.ts";

/** How often to check whether a count needs a reset. */
const POLL_MS = 15 * SECOND_MS;
/**
 * The maximum number of door counters on one node. It limits the entries that a client can create
 * by making up rooms. The value is a guess.
 */
const OWN_DOORS_MAX = 64;
const DAY_MINUTES = 24 * 60;

export interface DoorCounterParts {
  readonly naming: NodeNaming;
  /** A random ID for this run of the process. */
  readonly run: string;
  /** The minute of the day at which the nightly reset begins, or undefined if there is none. */
  readonly resetMinute: number | undefined;
  readingsIn(room: string): readonly ReadingView[];
}

interface Door {
  readonly room: string;
  readonly sensor: string;
}

interface Totals {
  readonly ins: number;
  readonly outs: number;
}

const NOBODY: Totals = { ins: 0, outs: 0 };

/** The totals of one sensor. `former` comes from earlier runs, and `counted` from this run. */
interface Tally {
  former: Totals;
  counted: Totals;
  /** `carried` while the totals only come from earlier runs, and `written` once this run wrote. */
  state: "carried" | "written";
}

export class DoorCounter implements Service {
  private readonly tallies = new Map<string, Tally>();
  private readonly context: NodeContext;
  private readonly parts: DoorCounterParts;

  constructor(context: NodeContext, parts: DoorCounterParts) {
    this.context = context;
    this.parts = parts;
  }

  start(): void {
    const { mesh } = this.context;
    mesh.onEntries((entries) => this.mergeEarlierTotals(entries));
    mesh.every(POLL_MS, () => this.resetCounts());
  }

  /**
   * Returns the value to report for a reading. For a door counter, that is the count over all doors
   * of the room.
   */
  valueToReport(reading: Reading): number {
    const { replica, self, clock } = this.context;
    const { naming } = this.parts;
    const room = reading.room ?? naming.room;
    if (reading.kind !== "count") return reading.value;
    // Keep the sensor's own value if it is set not to count for its room, or isn't a door counter.
    if (!sensorCounts(replica, reading.sensor, "count")) return reading.value;
    if (!passagesTable.get(replica, self, { room, sensor: reading.sensor })) return reading.value;

    const fold = doorFolds(replica, clock.monotonicMs()).get(room);
    return Math.max(0, fold?.net ?? reading.value);
  }

  /** Counts the people who went through a door. */
  count({ sensor, room = this.parts.naming.room, ins, outs }: Passage): void {
    if (!sensorCounts(this.context.replica, sensor, "count")) return;

    const key = { room, sensor };

    // A passage without people only creates the door's row, if it has none yet.
    const isEmptyPassage = ins + outs === 0;
    if (isEmptyPassage && passagesTable.get(this.context.replica, this.context.self, key)) return;

    // Take in any totals of an earlier run that have just arrived, before we add to them.
    this.context.mesh.mergeFormerIncarnation();
    if (!hasCapacityForDoors(this.context, [key])) return;

    const tally = this.tallyOf(key);
    tally.counted = sum(tally.counted, { ins, outs });
    const sinceLastPassageMs = isEmptyPassage ? undefined : 0;
    this.write(key, tally, sinceLastPassageMs);
    // A passage is only reported once, so save it right away in case of a crash.
    if (!isEmptyPassage) this.context.mesh.save();
  }

  /**
   * Takes over the totals of an earlier run when they arrive from other nodes, which may know
   * higher totals than those that were saved on this node's disk.
   */
  private mergeEarlierTotals(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const row = entry.origin === this.context.self ? passagesTable.read(entry) : undefined;
      if (row === undefined || row.value.run === this.parts.run) continue;

      const { key } = row;
      const { ins, outs, quietMs } = row.value;
      const tally = this.tallyOf(key);
      const former = {
        ins: Math.max(ins, tally.former.ins),
        outs: Math.max(outs, tally.former.outs),
      };
      const hasIncreased = former.ins > tally.former.ins || former.outs > tally.former.outs;
      tally.former = former;

      // If this process has not counted yet, it uses these totals without writing them again.
      if (hasIncreased && tally.state === "written") this.write(key, tally, quietMs);
    }
  }

  private write(door: Door, tally: Tally, quietMs: Millis | undefined): void {
    const { run } = this.parts;
    tally.state = "written";
    passagesTable.set(this.context, door, { ...sum(tally.former, tally.counted), run, quietMs });
  }

  private tallyOf(door: Door): Tally {
    const key = passagesTable.entryKey(door);
    return this.tallies.getOrInsertComputed(key, (): Tally => {
      const former = passagesTable.get(this.context.replica, this.context.self, door) ?? NOBODY;
      return { former, counted: NOBODY, state: "carried" };
    });
  }

  private resetCounts(): void {
    const { self, replica, clock } = this.context;
    const nowMs = clock.monotonicMs();
    for (const fold of doorFolds(replica, nowMs).values()) {
      if (!fold.origins.includes(self)) continue;

      if (fold.origins.length > DOORS_MAX) {
        const figures = { most: DOORS_MAX, room: fold.room };
        this.context.counters.reached(limitFault("too-many-door-counters", figures));
      }

      const from = decideReset(this.gatherResetFacts(fold, nowMs));
      if (from !== undefined) writeReset(this.context, fold.room, from);
    }
  }

  private gatherResetFacts(fold: DoorFold, nowMs: Millis): ResetFacts {
    const { self, replica } = this.context;
    const motions = this.parts
      .readingsIn(fold.room)
      .filter(({ kind, stale, isRuledOut }) => kind === "motion" && !stale && !isRuledOut);
    return {
      self,
      fold,
      ownReset: resetOf(replica, self, fold.room),
      silent: new Set(silentNodes(replica, self, nowMs)),
      lost: lostNodes(replica, self, nowMs),
      movedMs: timeSinceMotion(motions),
      sinceResetHourMs: this.sinceResetHourMs(),
    };
  }

  /**
   * Returns the time since the nightly reset time, or undefined if there is none. In the hours
   * after it, a quiet room is reset sooner. A wrong wall clock therefore can't reset a busy room.
   */
  private sinceResetHourMs(): Millis | undefined {
    const { clock, replica } = this.context;
    const { resetMinute } = this.parts;
    if (resetMinute === undefined) return undefined;
    const { minute } = localTime(officeWeek(replica).zone, clock.wallMs());
    return ((minute - resetMinute + DAY_MINUTES) % DAY_MINUTES) * MINUTE_MS;
  }
}

/**
 * Checks whether the node can count at these doors in addition to its existing ones. If it can't,
 * this also reports that the limit was reached.
 */
export function hasCapacityForDoors(
  { replica, self, counters }: NodeContext,
  doors: readonly Pick<Passage, "room" | "sensor">[],
): boolean {
  const known = passagesTable.rowsIn(replica.state(self)).filter((door) => isInUse(replica, door));
  const allDoors = [...known.map(({ key }) => key), ...doors];
  const count = new Set(allDoors.map(({ room, sensor }) => `${room} ${sensor}`)).size;
  // Existing doors keep working, even if there are already more than the limit.
  if (count <= Math.max(OWN_DOORS_MAX, known.length)) return true;

  const device = doors.at(-1)?.sensor ?? "";
  counters.reached(limitFault("too-many-doors", { most: OWN_DOORS_MAX, device }));
  return false;
}

function sum(left: Totals, right: Totals): Totals {
  return { ins: left.ins + right.ins, outs: left.outs + right.outs };
}
