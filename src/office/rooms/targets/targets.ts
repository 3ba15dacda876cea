// Provides the targets that currently apply in each room, and sets those that arrive over MQTT.

import { type Kind, UNITS, unitOf } from "#base/readings/kind";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { MINUTE_MS } from "#base/time/time";
import type { Author } from "#feature/author";
import type { FeatureContext } from "#feature/feature";
import type { OfficeTime } from "../../nodes/office-clock.ts";
import { isVisitorTarget, VISITOR_TARGETS } from "../../settings/shared/visitor-targets.ts";
import { targetTable } from "../tables.ts";
import type { AnyTargetView, TargetView } from "../views.ts";
import { comfortTargets } from "./comfort-targets.ts";
import { targetViews } from "./stored-targets.ts";
import { ThermostatChoices } from "./thermostat-choices.ts";
import { expireTargets } from "./until-midnight.ts";

/** Changes that one person makes within this time are undone together. */
const UNDO_TOGETHER_MS = 10 * MINUTE_MS;

export class Targets {
  readonly choices: ThermostatChoices;
  /** Replaces a thermostat's target with its comfort temperature once it has ended at midnight. */
  private readonly withComfort: ReturnType<typeof comfortTargets>;
  private readonly unexpired: ReturnType<typeof expireTargets>;

  constructor(
    private readonly context: FeatureContext,
    time: OfficeTime,
  ) {
    this.choices = new ThermostatChoices(context, time);
    this.withComfort = comfortTargets(this.choices);
    this.unexpired = expireTargets(this.choices);
  }

  /** Returns the targets that apply now, and those that have been cleared. */
  all(): readonly AnyTargetView[] {
    return this.withComfort(this.unexpired(targetViews(this.context.replica)));
  }

  get(room: string, kind: Kind): TargetView | undefined {
    return this.all().find(
      (target): target is TargetView =>
        target.room === room && target.kind === kind && target.value !== null,
    );
  }

  /**
   * Sets a target within the limits for visitors, or clears it if `value` is null. The change is on
   * disk by the time this returns.
   */
  set(room: string, kind: Kind, value: number | null, author: Author): Result<void, WriteRefusal> {
    let allowed = checkVisitorTarget(kind, value);
    if (allowed.ok && value !== null) allowed = this.choices.checkDate({ room, kind });
    if (!allowed.ok) return allowed;

    const before = this.valueForUndo(room, kind, value === null ? undefined : author.name);
    return targetTable.set(this.context, { room, kind }, { value, before }, author);
  }

  /**
   * Returns the target that undoing a new change should restore, or null for no target. Recent
   * changes by the same `author` are skipped, so that they are undone together.
   */
  valueForUndo(room: string, kind: Kind, author: string | undefined): number | null {
    const { mesh, replica, clock } = this.context;
    // An earlier incarnation of this node may have set the target too, in a write that only other
    // nodes still have.
    mesh.mergeFormerIncarnation();

    const row = targetTable.row(replica, { room, kind });
    const heardMs = row && replica.get(row.by, targetTable.entryKey(row.key))?.heardMs;
    const isRecent = clock.monotonicMs() - (heardMs ?? -Infinity) < UNDO_TOGETHER_MS;
    const isFollowUp = author !== undefined && row?.author?.name === author && isRecent;

    const target = this.get(room, kind);
    const current = target?.comfort ? null : target?.value;
    const wanted = isFollowUp ? row.value.before : current;
    return wanted === undefined || wanted === null ? null : Number(wanted);
  }
}

/** Returns a refusal if a visitor may not set this target. A null value clears the target. */
export function checkVisitorTarget(kind: Kind, value: number | null): Result<void, WriteRefusal> {
  if (isVisitorTarget(kind, value)) return ok(undefined);

  const range = VISITOR_TARGETS[kind]?.join(" to ");
  const detail =
    range === undefined
      ? `Visitors can't change the ${kind} target. Sign in, or use an API token.`
      : `Visitors can choose a value from ${range} ${UNITS[unitOf(kind)].symbol}. Sign in to ` +
        "set a value outside this range.";
  return err({ status: 403, detail });
}
