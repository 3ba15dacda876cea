// Evaluates the advice rules for rooms, and remembers how long each rule has applied. This is
// needed because a rule can require its condition to last for some time.

import type { Kind } from "#base/readings/kind";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Rule } from "#config/shared/rule";
import type { ReadingView, RoomView } from "../../rooms/views.ts";
import {
  isBack,
  isInTime,
  isWanted,
  judge,
  needsTime,
  type RoomFacts,
  type RuleTime,
  type Standing,
} from "../rules.ts";
import type { SensorLimits } from "./sensor-limits.ts";

/** If a room goes unread for longer than this, its value may have been within the limits. */
const UNREAD_MS = 15 * SECOND_MS;

const OPEN = { kind: "contact", below: 1, hysteresis: 0 } as const;

/** The state of an advice rule in a room. */
export interface Advised {
  readonly room: string;
  readonly kind: Kind;
  readonly text: string;
  /**
   * "active" means that the advice applies. "quiet" means that the value is beyond the limits, but
   * another condition, such as the hours or occupancy, isn't met. "over" means that the value is
   * back to normal.
   */
  readonly state: "active" | "quiet" | "over";
  readonly roomName?: string | undefined;
  /** The room's current reading of the kind that the rule checks, if there is one. */
  readonly reading?: Pick<ReadingView, "value" | "unit"> | undefined;
}

/** A rule that has an advice text. The other rules only switch actuators. */
type Saying = Rule & Required<Pick<Rule, "kind" | "say">>;

/** Returns the local time in a room, or undefined if no Pi knows the time. */
export type TimeIn = (room: string) => RuleTime | undefined;

export type NeedsCooling = (room: RoomView) => boolean;

interface Kept extends Pick<Standing, "state"> {
  /** When the value crossed the limit, on this node's monotonic clock. */
  readonly sinceMs: Millis;
  /** False while the rule's `while` or `needs` condition suppresses the advice. */
  readonly isWanted: boolean;
}

/**
 * Evaluates the advice rules, and remembers since when each rule has applied in each room. For a
 * room that hasn't been read recently, it takes that time from `sensors`. Stale readings never
 * produce advice.
 */
export class AdviceHistory {
  private readonly standings = new Map<string, Kept>();
  /** When each room was last evaluated, on the monotonic clock. */
  private readonly seenMs = new Map<string, Millis>();

  constructor(
    private readonly rules: readonly Saying[],
    private readonly needsCooling?: NeedsCooling,
    private readonly sensors?: Pick<SensorLimits, "standingIn">,
  ) {}

  /** Evaluates the rules for these rooms. The state of all other rooms is left unchanged. */
  update(rooms: readonly RoomView[], nowMs: Millis): void {
    for (const room of this.rules.length > 0 ? rooms : []) {
      for (const [at, rule] of this.rules.entries()) {
        if ((rule.room ?? room.room) === room.room) this.check(at, rule, room, nowMs);
      }
      this.seenMs.set(room.room, nowMs);
    }
  }

  /** Returns the advice for a room, in the order of the rules and without duplicates. */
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
   * Returns the state of each rule in each room, for notifications. A rule is omitted if its state
   * is unknown or it hasn't applied for long enough, so that its last notification remains valid.
   */
  advised(rooms: readonly RoomView[], timeIn: TimeIn): readonly Advised[] {
    return this.rules.flatMap((rule, at) =>
      rooms.flatMap((room): Advised[] => {
        if (rule.room !== undefined && rule.room !== room.room) return [];
        const reading = room.readings.find(({ kind }) => kind === rule.kind);
        const about = { room: room.room, roomName: room.label ?? room.name };
        const what = { ...about, kind: rule.kind, text: rule.say, reading };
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

  private check(at: number, rule: Saying, room: RoomView, nowMs: Millis): void {
    const key = keyOf(at, room.room);
    const standing = judge(rule, factsFor(rule, room), this.before(key, rule, room, nowMs));
    if (standing === undefined) {
      this.standings.delete(key);
      return;
    }

    const isNeeded = !rule.needs || this.needsCooling?.(room) === true;
    this.standings.set(key, {
      sinceMs: nowMs - standing.lastedMs,
      state: standing.state,
      isWanted: isWanted(rule, room) === true && isNeeded,
    });
  }

  /** Returns how long the rule's limits have been exceeded, up to the present check. */
  private before(key: string, rule: Saying, room: RoomView, nowMs: Millis): Standing | undefined {
    const isUnread = nowMs - (this.seenMs.get(room.room) ?? -Infinity) > UNREAD_MS;
    if (isUnread && this.sensors) return this.sensors.standingIn(room.room, rule, nowMs);

    const kept = this.standings.get(key);
    return kept && { lastedMs: nowMs - kept.sinceMs, state: kept.state };
  }
}

/** Returns the rules that have an advice text. Window rules are converted to contact rules. */
export function sayingRules(rules: readonly Rule[]): readonly Saying[] {
  return rules.map((rule) => (rule.window ? { ...rule, ...OPEN } : rule)).filter(isSaying);
}

function isSaying(rule: Rule): rule is Saying {
  return rule.say !== undefined && rule.kind !== undefined;
}

/** Returns the facts for a rule. A window rule only sees windows, so it ignores open doors. */
function factsFor({ window }: Saying, room: RoomView): RoomFacts {
  if (window === undefined) return room;
  const reading = { kind: OPEN.kind, value: !room.isWindowOpen, ageMs: 0, stale: false };
  return { readings: [reading], targets: [] };
}

/**
 * Whether active advice should be shown now. If the time is unknown, we only suppress rules that
 * have their own days or hours.
 */
function isHeard(rule: Saying, standing: Kept, room: string, timeIn: TimeIn): boolean {
  if (!standing.isWanted || !needsTime(rule)) return standing.isWanted;
  const time = timeIn(room);
  return time === undefined ? (rule.hours ?? rule.days) === undefined : isInTime(rule, time);
}

function keyOf(rule: number, room: string): string {
  return `${rule} ${room}`;
}
