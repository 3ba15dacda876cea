// Times how long each sensor has been beyond the limits of the advice rules.
//
// Advice is about rooms, but a Pi computes a room only while somebody reads it. Comparing each new
// reading with a limit is far cheaper. It tells the announcer which rooms to look at, and lets the
// first reader of a room see advice that is already due.
import { groupBy } from "#base/group-by";
import type { Millis } from "#base/time/time";
import type { AdviceRule } from "#config/shared/advice-rule";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import type { Device } from "../../devices/devices.ts";
import { roomOfReading } from "../../devices/sample-index.ts";
import { deviceOfSensor } from "../../devices/shared/device-id.ts";
import { freshMs, readingsIn, type StoredReading } from "../../devices/stored-readings.ts";
import { mountingOf } from "../../rooms/rooms.ts";
import type { TargetView } from "../../rooms/views.ts";
import { judge, type Standing } from "../rules.ts";

/** A sensor whose value is beyond the limits of a rule. Times are monotonic. */
interface Crossing {
  readonly room: string;
  readonly sinceMs: Millis;
  /** When the value becomes stale, unless another one follows. */
  readonly untilMs: Millis;
}

/** A reading with its room, that room's targets, and its time on this Pi's monotonic clock. */
interface PlacedReading {
  readonly reading: StoredReading;
  readonly room: string;
  readonly targets: readonly TargetView[];
  readonly measuredMs: Millis;
}

/** The facts of the office that decide which room a reading is in, and which limits it has. */
export interface LimitContext {
  readonly devices: ReadonlyMap<string, Device>;
  readonly targets: readonly TargetView[];
}

export class SensorLimits {
  /** For each rule, the crossings by room, sensor and kind. */
  private crossings: ReadonlyMap<AdviceRule, Map<string, Crossing>>;
  private readonly rulesByKind: ReadonlyMap<string | undefined, readonly AdviceRule[]>;

  constructor(rules: readonly AdviceRule[]) {
    this.crossings = new Map(rules.map((rule) => [rule, new Map()]));
    this.rulesByKind = groupBy(rules, ({ kind }) => kind);
  }

  /** Compares the readings of a new entry with the limits. */
  note(held: HeldEntry, context: LimitContext, nowMs: Millis): void {
    this.judgeEntry(held, context, nowMs, this.crossings);
  }

  /** Compares all readings again, after the context has changed. It forgets removed sensors. */
  noteAll(entries: readonly HeldEntry[], context: LimitContext, nowMs: Millis): void {
    const before = this.crossings;
    this.crossings = new Map([...before.keys()].map((rule) => [rule, new Map()]));

    const oldestFirst = entries.toSorted((left, right) => left.heardMs - right.heardMs);
    for (const held of oldestFirst) this.judgeEntry(held, context, nowMs, before);
  }

  /** The keys of the rooms that have a sensor beyond a limit. */
  rooms(): ReadonlySet<string> {
    const all = [...this.crossings.values()].flatMap((crossings) => [...crossings.values()]);
    return new Set(all.map(({ room }) => room));
  }

  /**
   * Estimates the standing of a room whose value is the median of `sensorCount` sensors: it has
   * been beyond the limit for as long as half of them have. This is exact for a single sensor.
   */
  standingIn(
    room: string,
    rule: AdviceRule,
    sensorCount: number,
    nowMs: Millis,
  ): Standing | undefined {
    const crossings = [...(this.crossings.get(rule)?.values() ?? [])]
      .filter((crossing) => crossing.room === room && nowMs <= crossing.untilMs)
      .sort((left, right) => left.sinceMs - right.sinceMs);

    const decisive = crossings[Math.floor((sensorCount - 1) / 2)];
    return decisive && standingOf(decisive, rule, nowMs);
  }

  private judgeEntry(
    { entry, heardMs }: HeldEntry,
    context: LimitContext,
    nowMs: Millis,
    before: SensorLimits["crossings"],
  ): void {
    if (this.rulesByKind.size === 0) return;

    for (const reading of readingsIn(entry)) {
      const rules = this.rulesByKind.get(reading.kind);
      if (rules === undefined) continue;

      const device = context.devices.get(deviceOfSensor(reading.sensor));
      const room = roomOfReading(reading, device);
      const key = `${room} ${reading.key}`;
      const targets = context.targets.filter((target) => target.room === room);
      const placed = { reading, room, targets, measuredMs: heardMs - reading.ageMs };

      for (const rule of rules) {
        const isDoor = rule.window !== undefined && mountingOf(device) === "door";
        if ((rule.room ?? room) !== room || isDoor) continue;

        const crossing = crossingOf(rule, placed, before.get(rule)?.get(key), nowMs);
        if (crossing === undefined) this.crossings.get(rule)?.delete(key);
        else this.crossings.get(rule)?.set(key, crossing);
      }
    }
  }
}

function crossingOf(
  rule: AdviceRule,
  { reading, room, targets, measuredMs }: PlacedReading,
  known: Crossing | undefined,
  nowMs: Millis,
): Crossing | undefined {
  const { kind, value, everyMs, restored, heldMs = 0 } = reading;
  const ageMs = nowMs - measuredMs + heldMs;
  const readings = [{ kind, value, ageMs, stale: restored === 1 || everyMs === 0 }];

  const isUnbroken = known !== undefined && measuredMs <= known.untilMs;
  const before = isUnbroken ? standingOf(known, rule, nowMs) : undefined;
  const standing = judge(rule, { readings, targets }, before);
  if (standing === undefined) return undefined;

  return { room, sinceMs: nowMs - standing.lastedMs, untilMs: measuredMs + freshMs(everyMs) };
}

function standingOf({ sinceMs }: Crossing, { forMs }: AdviceRule, nowMs: Millis): Standing {
  const lastedMs = nowMs - sinceMs;
  return { lastedMs, state: lastedMs >= forMs ? "active" : "waiting" };
}
