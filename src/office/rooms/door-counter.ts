import { fault } from "#base/problems/fault";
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
  doorFolds,
  dueReset,
  isInUse,
  type ResetQuestion,
  resetOf,
  writeReset,
} from "./doors.ts";
import { lastMoved, lostNodes } from "./occupancy.ts";
import { DOORS_MAX, passagesTable } from "./tables.ts";
import type { ReadingView } from "./views.ts";

/** How often to check whether a count needs a reset. */
const POLL_MS = 15 * SECOND_MS;
/**
 * Door counters of one node. Limits the entries that a client can create with made-up rooms. A
 * guess.
 */
const OWN_DOORS_MAX = 64;
const DAY_MINUTES = 24 * 60;

export interface DoorCounterParts {
  readonly naming: NodeNaming;
  /** A random name for this start of the process. */
  readonly run: string;
  /** The minute of the day after which counts are reset. Undefined: never. */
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

/** Totals of one sensor: from earlier processes, and from this one. */
interface Tally {
  former: Totals;
  counted: Totals;
  /** `written` once this process has written a total itself. */
  state: "carried" | "written";
}

/** Counts people at this node's doors, and resets counts that have become wrong. */
export class DoorCounter implements Service {
  private readonly tallies = new Map<string, Tally>();

  constructor(
    private readonly context: NodeContext,
    private readonly parts: DoorCounterParts,
  ) {}

  start(): void {
    const { mesh } = this.context;
    mesh.onEntries((entries) => this.mergeEarlierTotals(entries));
    mesh.every(POLL_MS, () => this.resetCounts());
  }

  /**
   * The value to report for a reading. For a door counter, that is the count over all doors of the
   * room.
   */
  shown(reading: Reading): number {
    const { replica, self, clock } = this.context;
    const { naming } = this.parts;
    const at = reading.room ?? naming.room;
    if (reading.kind !== "count") return reading.value;
    if (!sensorCounts(replica, reading.sensor, "count")) return reading.value;
    if (!passagesTable.get(replica, self, { room: at, sensor: reading.sensor }))
      return reading.value;
    const fold = doorFolds(replica, clock.monotonicMs()).get(at);
    return Math.max(0, fold?.net ?? reading.value);
  }

  /** Counts the people who went through a door. */
  count({ sensor, room = this.parts.naming.room, ins, outs }: Passage): void {
    if (!sensorCounts(this.context.replica, sensor, "count")) return;

    const key = { room, sensor };
    const isNobody = ins + outs === 0;
    if (isNobody && passagesTable.get(this.context.replica, this.context.self, key)) return;
    this.context.mesh.mergeFormerIncarnation();
    if (!hasPlaceForDoors(this.context, [key])) return;
    const tally = this.tallyOf(key);
    tally.counted = sum(tally.counted, { ins, outs });
    this.write(key, tally, isNobody ? undefined : 0);
    // Nothing repeats a passage, so a crash must not lose it.
    if (!isNobody) this.context.mesh.save();
  }

  /** Other nodes may know higher totals of an earlier process than this node's disk does. */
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
      const isNews = former.ins > tally.former.ins || former.outs > tally.former.outs;
      tally.former = former;
      // If this process has not counted yet, it uses these totals without writing them again.
      if (isNews && tally.state === "written") this.write(key, tally, quietMs);
    }
  }

  private write(door: Door, tally: Tally, quietMs: Millis | undefined): void {
    const { run } = this.parts;
    tally.state = "written";
    passagesTable.set(this.context, door, { ...sum(tally.former, tally.counted), run, quietMs });
  }

  private tallyOf(door: Door): Tally {
    const key = passagesTable.entryKey(door);
    const known = this.tallies.get(key);
    if (known !== undefined) return known;
    const former = passagesTable.get(this.context.replica, this.context.self, door) ?? NOBODY;
    const tally: Tally = { former, counted: NOBODY, state: "carried" };
    this.tallies.set(key, tally);
    return tally;
  }

  private resetCounts(): void {
    const { self, replica, clock } = this.context;
    const nowMs = clock.monotonicMs();
    for (const fold of doorFolds(replica, nowMs).values()) {
      if (!fold.origins.includes(self)) continue;
      if (fold.origins.length > DOORS_MAX) {
        const figures = { most: DOORS_MAX, room: fold.room };
        this.context.counters.reached(fault("too-many-door-counters", figures));
      }
      const from = dueReset(this.questionOf(fold, nowMs));
      if (from !== undefined) writeReset(this.context, fold.room, from);
    }
  }

  private questionOf(fold: DoorFold, nowMs: Millis): ResetQuestion {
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
      movedMs: lastMoved(motions),
      sinceResetHourMs: this.sinceResetHourMs(),
    };
  }

  /** The wall clock only shortens how long a room has to be quiet: see `dueReset`. */
  private sinceResetHourMs(): Millis | undefined {
    const { clock, replica } = this.context;
    const { resetMinute } = this.parts;
    if (resetMinute === undefined) return undefined;
    const { minute } = localTime(officeWeek(replica).zone, clock.wallMs());
    return ((minute - resetMinute + DAY_MINUTES) % DAY_MINUTES) * MINUTE_MS;
  }
}

/** Whether a node can count at all these doors, beside those that it has. */
export function hasPlaceForDoors(
  { replica, self, counters }: NodeContext,
  doors: readonly Pick<Passage, "room" | "sensor">[],
): boolean {
  const known = passagesTable.rowsIn(replica.state(self)).filter((one) => isInUse(replica, one));
  const all = [...known.map(({ key }) => key), ...doors];
  const count = new Set(all.map(({ room, sensor }) => `${room} ${sensor}`)).size;
  if (count <= Math.max(OWN_DOORS_MAX, known.length)) return true;
  const device = doors.at(-1)?.sensor ?? "";
  counters.reached(fault("too-many-doors", { most: OWN_DOORS_MAX, device }));
  return false;
}

function sum(left: Totals, right: Totals): Totals {
  return { ins: left.ins + right.ins, outs: left.outs + right.outs };
}
