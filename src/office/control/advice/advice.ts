// Produces advice, such as "Open a window", from the office's rules. Every Pi computes advice for
// itself, and never replicates it. This file connects `history.ts`, which evaluates rules for whole
// rooms, with `sensor-limits.ts`, which cheaply tracks the rooms that no one is viewing.

import type { Millis } from "#base/time/time";
import type { Rule } from "#config/shared/rule";
import type { FeatureContext } from "#feature/feature";
import { officeDevices } from "../../devices/devices.ts";
import { hasReadings, sampleRows } from "../../devices/stored-readings.ts";
import { nodesFeature } from "../../nodes/feature.ts";
import { roomsFeature } from "../../rooms/feature.ts";
import { roomRules } from "../../rooms/office-rules.ts";
import type { RoomView, TargetView } from "../../rooms/views.ts";
import {
  AdviceHistory,
  type Advised,
  type NeedsCooling,
  sayingRules,
  type TimeIn,
} from "./history.ts";
import { type LimitContext, SensorLimits } from "./sensor-limits.ts";

/** The state that is rebuilt from scratch whenever the rules change. */
interface Evaluation {
  readonly rules: readonly Rule[];
  readonly sayings: ReturnType<typeof sayingRules>;
  readonly limits: SensorLimits;
  readonly history: AdviceHistory;
  /** The context in which `limits` last processed all readings, and the targets behind it. */
  seen?: { readonly context: LimitContext; readonly targets: unknown };
}

/** Applies the advice rules to rooms on demand. */
export class Advice {
  private evaluation: Evaluation | undefined;

  constructor(
    private readonly context: FeatureContext,
    private readonly timeIn: TimeIn,
    private readonly needsCooling: NeedsCooling,
  ) {}

  start(): void {
    const { mesh, replica } = this.context;
    mesh.onEntries((entries) => {
      const { limits, seen } = this.current();
      for (const { origin, key } of entries) {
        const held = hasReadings(key) ? replica.get(origin, key) : undefined;
        if (held && seen) limits.note(held, seen.context, this.nowMs());
      }
    });
  }

  /** Evaluates the rules for these rooms. Returns a function that gives the advice for one room. */
  textsFor(rooms: readonly RoomView[]): (room: string) => readonly string[] {
    const { history } = this.current();
    history.update(rooms, this.nowMs());
    return (room) => history.of(room, this.timeIn);
  }

  /**
   * Returns the states of the rules, for notifications. To save work, it only computes rooms in
   * which advice may begin, and rooms whose advice has been sent (`isAnnounced`) and may end.
   */
  states(isAnnounced: (room: string, text: string) => boolean): readonly Advised[] {
    const { sayings, limits, history } = this.current();
    const rooms = this.context.use(roomsFeature);

    const keys = new Set(limits.rooms());
    for (const { room } of sayings.length > 0 ? rooms.known() : []) {
      // A room's count is the sum over all its doors, so no single reading reveals it.
      const isWanted = ({ kind, say }: (typeof sayings)[number]) =>
        isAnnounced(room, say) || (kind === "count" && rooms.kindsIn(room).has(kind));
      if (sayings.some(isWanted)) keys.add(room);
    }

    const views = rooms.only(keys);
    history.update(views, this.nowMs());
    return history.advised(views, this.timeIn);
  }

  /** Returns the evaluation, after updating it for the current rules, devices and targets. */
  private current(): Evaluation {
    const { replica, use } = this.context;
    const rules = use(roomsFeature).rules();
    if (this.evaluation?.rules !== rules) this.evaluation = this.begin(rules);

    const { evaluation } = this;
    const { sayings, limits, seen } = evaluation;
    const usesTargets = sayings.some(
      (rule) => (rule.aboveTarget ?? rule.belowTarget) !== undefined,
    );
    const targets = usesTargets ? use(roomsFeature).targets.all() : undefined;
    const devices = officeDevices(replica);
    if (seen?.context.devices === devices && seen.targets === targets) return evaluation;

    const set = (targets ?? []).filter((target): target is TargetView => target.value !== null);
    const context: LimitContext = {
      devices,
      targets: set,
      roomRules: (room, kind) => roomRules(replica, use(nodesFeature).arrivals())(room, kind),
    };
    limits.noteAll([...replica.origins()].flatMap(sampleRows), context, this.nowMs());
    evaluation.seen = { context, targets };
    return evaluation;
  }

  private begin(rules: readonly Rule[]): Evaluation {
    const sayings = sayingRules(rules);
    const limits = new SensorLimits(sayings);
    const history = new AdviceHistory(sayings, this.needsCooling, limits);
    return { rules, sayings, limits, history };
  }

  private nowMs(): Millis {
    return this.context.clock.monotonicMs();
  }
}
