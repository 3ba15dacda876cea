// Tracks how long each room's sensors have been beyond the limits of the advice rules.
//
// Advice applies to rooms, but a Pi only computes a room while someone is reading it. It is far
// cheaper to follow the one value that a rule depends on. The result tells the notification code
// which rooms to look at, and lets a room's first reader see advice that is already due.

import { groupBy } from "#base/group-by";
import type { Kind } from "#base/readings/kind";
import { freshMs } from "#base/readings/validity";
import type { Millis } from "#base/time/time";
import type { Rule } from "#config/shared/rule";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import type { Device } from "../../devices/devices.ts";
import { roomOfReading } from "../../devices/sample-index.ts";
import { countsForRoom } from "../../devices/shared/counting.ts";
import { deviceOfSensor } from "../../devices/shared/device-id.ts";
import { readingsIn } from "../../devices/stored-readings.ts";
import type { RoomRules } from "../../rooms/office-rules.ts";
import { roomValue, type SensorValue } from "../../rooms/room-rule.ts";
import { mountingOf } from "../../rooms/rooms.ts";
import type { TargetView } from "../../rooms/views.ts";
import { judge, type Standing } from "../rules.ts";

/** A period in which a room's value is beyond a rule's limits. Times are monotonic. */
interface Crossing {
  readonly sinceMs: Millis;
  /** When the value becomes stale, unless a newer reading arrives first. */
  readonly untilMs: Millis;
}

/** The latest value of a sensor. Times are monotonic. */
interface Latest extends SensorValue {
  readonly measuredMs: Millis;
  readonly staleAtMs: Millis;
  readonly isSimulated: boolean;
  readonly isOnDoor: boolean;
}

/** The sensors of one kind in a room. */
interface SensorGroup {
  readonly room: string;
  readonly kind: Kind;
  readonly sensors: Map<string, Latest>;
}

/** The office data that determines a room's value and the limits that apply to it. */
export interface LimitContext {
  readonly devices: ReadonlyMap<string, Device>;
  readonly targets: readonly TargetView[];
  readonly roomRules: RoomRules;
}

export class SensorLimits {
  /** For each rule, the crossings by room. */
  private readonly crossings: ReadonlyMap<Rule, Map<string, Crossing>>;
  private readonly rulesByKind: ReadonlyMap<string | undefined, readonly Rule[]>;
  private readonly groups = new Map<string, SensorGroup>();

  constructor(rules: readonly Rule[]) {
    this.crossings = new Map(rules.map((rule) => [rule, new Map()]));
    this.rulesByKind = groupBy(rules, ({ kind }) => kind);
  }

  /** Processes a new entry, and compares the rooms that it affects with the limits. */
  note(held: HeldEntry, context: LimitContext, nowMs: Millis): void {
    for (const group of this.store(held, context)) this.judgeGroup(group, context, nowMs);
  }

  /** Re-evaluates all rooms after the context has changed, and forgets removed sensors. */
  noteAll(entries: readonly HeldEntry[], context: LimitContext, nowMs: Millis): void {
    for (const { sensors } of this.groups.values()) sensors.clear();

    const oldestFirst = entries.toSorted((left, right) => left.heardMs - right.heardMs);
    for (const held of oldestFirst) this.store(held, context);

    for (const [key, group] of this.groups) {
      this.judgeGroup(group, context, nowMs);
      if (group.sensors.size === 0) this.groups.delete(key);
    }
  }

  /** Returns the keys of the rooms whose value is beyond a limit. */
  rooms(): ReadonlySet<string> {
    return new Set([...this.crossings.values()].flatMap((crossings) => [...crossings.keys()]));
  }

  /** Returns a rule's standing in a room, or undefined if the value is stale or within limits. */
  standingIn(room: string, rule: Rule, nowMs: Millis): Standing | undefined {
    const crossing = this.crossings.get(rule)?.get(room);
    if (crossing === undefined || nowMs > crossing.untilMs) return undefined;

    const lastedMs = nowMs - crossing.sinceMs;
    return { lastedMs, state: lastedMs >= rule.forMs ? "active" : "waiting" };
  }

  /** Stores the readings that any rule depends on, and returns the groups that they belong to. */
  private store({ entry, heardMs }: HeldEntry, { devices }: LimitContext): readonly SensorGroup[] {
    if (this.rulesByKind.size === 0) return [];

    const changed: SensorGroup[] = [];
    for (const reading of readingsIn(entry)) {
      if (!this.rulesByKind.has(reading.kind)) continue;

      const { sensor, kind, value, everyMs, restored, simulated, heldMs = 0 } = reading;
      const device = devices.get(deviceOfSensor(sensor));
      if (!countsForRoom(device?.counts_for_room, sensor, kind)) continue;

      const group = this.groupOf(roomOfReading(reading, device), kind);
      // After a failover, the value from the new Pi replaces the one from the old Pi.
      const node = device?.pi ?? entry.origin;
      const confirmedMs = heardMs - reading.ageMs;

      group.sensors.set(`${node} ${sensor}`, {
        node,
        sensor,
        value,
        measuredMs: confirmedMs - heldMs,
        staleAtMs: restored === 1 || everyMs === 0 ? -Infinity : confirmedMs + freshMs(everyMs),
        isSimulated: simulated === 1,
        isOnDoor: mountingOf(device) === "door",
      });
      changed.push(group);
    }
    return changed;
  }

  private groupOf(room: string, kind: Kind): SensorGroup {
    const key = `${room} ${kind}`;
    const group = this.groups.get(key) ?? { room, kind, sensors: new Map() };
    this.groups.set(key, group);
    return group;
  }

  private judgeGroup(group: SensorGroup, context: LimitContext, nowMs: Millis): void {
    const { room, kind } = group;
    const targets = context.targets.filter((target) => target.room === room);

    for (const rule of this.rulesByKind.get(kind) ?? []) {
      if ((rule.room ?? room) !== room) continue;

      const found = valueFor(rule, group, context, nowMs);
      const readings = found
        ? [{ kind, value: found.value, ageMs: found.ageMs, stale: false }]
        : [];
      const standing = judge(rule, { readings, targets }, this.standingIn(room, rule, nowMs));

      const crossings = this.crossings.get(rule);
      if (found === undefined || standing === undefined) crossings?.delete(room);
      else crossings?.set(room, { sinceMs: nowMs - standing.lastedMs, untilMs: found.untilMs });
    }
  }
}

/** Combines the sensors' values in the same way as the room does. Window rules ignore doors. */
function valueFor(
  { window }: Rule,
  { room, kind, sensors }: SensorGroup,
  { roomRules }: LimitContext,
  nowMs: Millis,
) {
  const fresh = [...sensors.values()].filter(
    ({ staleAtMs, isOnDoor }) => nowMs <= staleAtMs && !(window && isOnDoor),
  );
  const real = fresh.filter(({ isSimulated }) => !isSimulated);
  const usable = real.length > 0 ? real : fresh;

  const roomRule = window || usable.length < 2 ? { nodes: [] } : roomRules(room, kind);
  const found = roomValue(kind, usable, roomRule);
  if (found === undefined) return undefined;

  return {
    value: found.value,
    ageMs: nowMs - Math.max(...found.from.map(({ measuredMs }) => measuredMs)),
    untilMs: Math.max(...found.from.map(({ staleAtMs }) => staleAtMs)),
  };
}
