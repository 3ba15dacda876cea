import type { Kind } from "#base/readings/kind";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import type { AdviceRule } from "#config/shared/advice-rule";
import type { MeshDriver } from "#mesh/driver";
import type { Devices } from "../devices/served-devices.ts";
import { hasReadings } from "../devices/stored-readings.ts";
import type { Rooms } from "../rooms/office-rooms.ts";
import { targetTable } from "../rooms/tables.ts";
import type { RoomView } from "../rooms/views.ts";
import {
  isBack,
  isInTime,
  isWanted,
  judge,
  needsTime,
  type RoomFacts,
  type RuleTime,
  type Standing,
} from "./rules.ts";

/** The usual interval of sensors, so that hardly any value is missed. */
const CHECK_MS = 10 * SECOND_MS;

const OPEN = { kind: "contact", below: 1, hysteresis: 0 } as const;

/** The state of an advice rule in a room. */
export interface Advised {
  readonly room: string;
  readonly kind: Kind;
  readonly text: string;
  /**
   * "quiet": the value is out of bounds, but not at the hours or with the people of the rule.
   * "over": the value is back to normal.
   */
  readonly state: "active" | "quiet" | "over";
}

/** A rule with a text. The others only switch outputs. */
type Saying = AdviceRule & Required<Pick<AdviceRule, "kind" | "say">>;

/** Undefined: no Pi knows the time. */
type TimeIn = (room: string) => RuleTime | undefined;

type NeedsCooling = (room: RoomView) => boolean;

interface Kept extends Pick<Standing, "state"> {
  readonly room: string;
  /** When the value crossed the limit, on this node's monotonic clock. */
  readonly sinceMs: Millis;
  /** False while `while` or `needs` of the rule holds the advice back. */
  readonly isWanted: boolean;
}

/**
 * Evaluates the advice rules.
 *
 * It remembers when each rule began to apply, so it has to see the rooms after changes. Old
 * values give no advice.
 */
export class AdviceHistory {
  private readonly rules: readonly Saying[];
  private standings = new Map<string, Kept>();

  constructor(
    rules: readonly AdviceRule[],
    private readonly needsCooling?: NeedsCooling,
  ) {
    this.rules = rules.map((rule) => (rule.window ? { ...rule, ...OPEN } : rule)).filter(isSaying);
  }

  update(rooms: readonly RoomView[], nowMs: Millis): void {
    const next = new Map<string, Kept>();
    for (const [at, rule] of this.rules.entries()) {
      for (const room of rooms) {
        if (rule.room !== undefined && rule.room !== room.room) continue;
        const key = keyOf(at, room.room);
        const kept = this.standings.get(key);
        const before = kept && { lastedMs: nowMs - kept.sinceMs, state: kept.state };
        const standing = judge(rule, factsFor(rule, room), before);
        if (standing === undefined) continue;
        const { lastedMs, state } = standing;
        next.set(key, {
          room: room.room,
          sinceMs: nowMs - lastedMs,
          state,
          isWanted:
            isWanted(rule, room) === true && (!rule.needs || this.needsCooling?.(room) === true),
        });
      }
    }
    this.standings = next;
  }

  /**
   * The keys of the rooms that `update` has to see. The value of a room lies between those of its
   * sensors, so no rule can begin to apply in any other.
   */
  roomsToSee(rooms: Pick<Rooms, "withReading">): ReadonlySet<string> {
    const keys = new Set([...this.standings.values()].map(({ room }) => room));
    for (const rule of this.rules) {
      const { kind, above = Infinity, below = -Infinity } = rule;
      // Counts are summed up over doors, and each room has its own target.
      const mayBeAny = kind === "count" || (rule.aboveTarget ?? rule.belowTarget) !== undefined;
      const found = rooms.withReading(
        (one) => one.kind === kind && (mayBeAny || one.value > above || one.value < below),
      );
      for (const room of found) if ((rule.room ?? room) === room) keys.add(room);
    }
    return keys;
  }

  /** The advice for a room, in the order of the rules. */
  of(room: string, timeIn: TimeIn): readonly string[] {
    const texts = this.rules.flatMap((rule, at) => {
      const standing = this.standings.get(keyOf(at, room));
      return standing?.state === "active" && isHeard(rule, standing, room, timeIn)
        ? [rule.say]
        : [];
    });
    return [...new Set(texts)];
  }

  /**
   * The state of each rule in each room, for announcements. Leaves out rules whose state is
   * unknown, or which have not applied for long enough: their last announcement stays valid.
   */
  advised(rooms: readonly RoomView[], timeIn: TimeIn): readonly Advised[] {
    return this.rules.flatMap((rule, at) =>
      rooms.flatMap((room): Advised[] => {
        if (rule.room !== undefined && rule.room !== room.room) return [];
        const what = { room: room.room, kind: rule.kind, text: rule.say };
        const standing = this.standings.get(keyOf(at, room.room));
        if (standing?.state === "active") {
          return [
            { ...what, state: isHeard(rule, standing, room.room, timeIn) ? "active" : "quiet" },
          ];
        }
        return isBack(rule, factsFor(rule, room)) ? [{ ...what, state: "over" }] : [];
      }),
    );
  }
}

function isSaying(rule: AdviceRule): rule is Saying {
  return rule.say !== undefined && rule.kind !== undefined;
}

/** A rule about windows does not see doors. */
function factsFor({ window }: Saying, room: RoomView): RoomFacts {
  if (window === undefined) return room;
  const reading = { kind: OPEN.kind, value: !room.isWindowOpen, ageMs: 0, stale: false };
  return { readings: [reading], targets: [] };
}

/** Without the time, only rules with days or hours of their own are held back. */
function isHeard(rule: Saying, standing: Kept, room: string, timeIn: TimeIn): boolean {
  if (!standing.isWanted || !needsTime(rule)) return standing.isWanted;
  const time = timeIn(room);
  return time === undefined ? (rule.hours ?? rule.days) === undefined : isInTime(rule, time);
}

function keyOf(rule: number, room: string): string {
  return `${rule} ${room}`;
}

/** Applies the advice rules to the rooms. */
export class Advice {
  private history: AdviceHistory;
  private rules: readonly AdviceRule[];

  constructor(
    private readonly currentRules: () => readonly AdviceRule[],
    private readonly clock: Clock,
    private readonly timeIn: TimeIn,
    private readonly needsCooling?: NeedsCooling,
  ) {
    this.rules = currentRules();
    this.history = new AdviceHistory(this.rules, needsCooling);
  }

  /**
   * Checks the rules soon after new readings and targets. Not after each one: a mesh of 200 Pis has
   * several a second, and each check goes through all readings.
   */
  follow(
    mesh: Pick<MeshDriver, "onEntries">,
    devices: Pick<Devices, "every">,
    rooms: Pick<Rooms, "withReading" | "only">,
  ): void {
    let isDue = false;
    mesh.onEntries((entries) => {
      isDue ||= entries.some(({ key }) => hasReadings(key) || targetTable.has(key));
    });
    devices.every(CHECK_MS, () => {
      if (isDue && this.hasRules()) {
        const views = rooms.only(this.history.roomsToSee(rooms));
        this.history.update(views, this.clock.monotonicMs());
      }
      isDue = false;
    });
  }

  /** Checks the rules against all rooms. Returns a function that gives the advice for one room. */
  textsFor(rooms: readonly RoomView[]): (room: string) => readonly string[] {
    if (!this.hasRules()) return () => [];

    this.history.update(rooms, this.clock.monotonicMs());
    return (room) => this.history.of(room, this.timeIn);
  }

  /** The state of each rule in each room, for announcements. */
  states(rooms: readonly RoomView[]): readonly Advised[] {
    if (!this.hasRules()) return [];
    this.history.update(rooms, this.clock.monotonicMs());
    return this.history.advised(rooms, this.timeIn);
  }

  /** Begins anew after the rules were changed. */
  private hasRules(): boolean {
    const rules = this.currentRules();
    if (rules !== this.rules) this.history = new AdviceHistory(rules, this.needsCooling);
    this.rules = rules;
    return rules.length > 0;
  }
}
