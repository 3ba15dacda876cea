// Provides the targets that currently apply in each room, such as its desired temperature, and sets
// those that arrive over MQTT.

import { type Kind, symbolOf } from "#base/readings/kind";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { MINUTE_MS } from "#base/time/time";
import type { Preset } from "#config/shared/thermostat-modes";
import type { Author } from "#feature/author";
import type { FeatureContext } from "#feature/feature";
import type { OfficeTime } from "../../nodes/office-clock.ts";
import { isVisitorTarget, VISITOR_TARGETS } from "../../settings/shared/visitor-targets.ts";
import { undoFields } from "../changes.ts";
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
  /**
   * A target for a thermostat ends at midnight. This then replaces it with the thermostat's usual
   * ("comfort") temperature.
   */
  private readonly withComfort: ReturnType<typeof comfortTargets>;
  /**
   * Replaces each temporary change that has expired with the target that applies again after it.
   */
  private readonly unexpired: ReturnType<typeof expireTargets>;
  private readonly context: FeatureContext;

  constructor(context: FeatureContext, time: OfficeTime) {
    this.context = context;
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
    // A thermostat's target ends at midnight, so refuse it if this Pi's clock shows another date
    // than the office's.
    if (allowed.ok && value !== null) allowed = this.choices.checkDate({ room, kind });
    if (!allowed.ok) return allowed;

    const before = this.valueForUndo(room, kind, value === null ? undefined : author.name);
    return targetTable.set(this.context, { room, kind }, { value, ...undoFields(before) }, author);
  }

  /**
   * Returns the target or preset that undoing a new change should restore, or null for neither. If
   * the same `author` goes from 20 to 21 and then to 22 within a few minutes, undoing restores 20.
   * Pass no author for a change that should be undone on its own.
   */
  valueForUndo(room: string, kind: Kind, author: string | undefined): number | Preset | null {
    const { replica, clock } = this.context;
    const current = this.chosenValue(room, kind);

    const row = targetTable.row(replica, { room, kind });
    const heardMs = row && replica.get(row.by, targetTable.entryKey(row.key))?.heardMs;
    const isRecent = clock.monotonicMs() - (heardMs ?? -Infinity) < UNDO_TOGETHER_MS;
    const isSameAuthor = author !== undefined && row?.author?.name === author;

    // A series of changes ends with its target, for example when someone resumes the schedule.
    const stillApplies = current !== null && current === row?.value.value;
    if (isSameAuthor && isRecent && stillApplies)
      return row.value.before_preset ?? row.value.before;

    const today = kind === "temperature" ? this.choices.todayOf(room) : undefined;
    return typeof today === "string" ? today : current;
  }

  /**
   * Returns the target that someone has set, or null. The comfort temperature doesn't count, because
   * it only stands in for a missing target.
   */
  chosenValue(room: string, kind: Kind): number | null {
    // First merge any writes from this Pi's previous run that only other Pis still had, because
    // they may include this target.
    this.context.mesh.mergeFormerIncarnation();

    const target = this.get(room, kind);
    return target === undefined || target.comfort ? null : Number(target.value);
  }
}

/** Returns a refusal if a visitor may not set this target. A null value clears the target. */
export function checkVisitorTarget(kind: Kind, value: number | null): Result<void, WriteRefusal> {
  if (isVisitorTarget(kind, value)) return ok(undefined);

  const range = VISITOR_TARGETS[kind]?.join(" to ");
  const detail =
    range === undefined
      ? `Visitors can't change the ${kind} target. Sign in, or use an API token.`
      : `Visitors can choose a value from ${range} ${symbolOf(kind)}. Sign in to ` +
        "set a value outside this range.";
  return err({ status: 403, detail });
}
