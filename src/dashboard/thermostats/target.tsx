// The control for a room's target temperature, on its card and its page. It also shows who last
// changed the target, and offers to undo that change.

import type { TFunction } from "i18next";
import { useEffect } from "preact/hooks";
import { isUnnamedAdministrator } from "#office/network/shared/unnamed-authors";
import type { AnyTargetDocument, RoomDocument } from "#office/rooms/schemas";
import { VISITOR_TARGETS } from "#office/settings/shared/visitor-targets";
import { nodeNowMs } from "../browser/node-clock.ts";
import { useShared } from "../browser/shared.ts";
import { useTimedText } from "../browser/timers.ts";
import { errorText } from "../connection/requests.ts";
import { may, useUser } from "../connection/user.ts";
import { CardError, SecondaryButton, SmallButton } from "../parts/controls.tsx";
import { whoSet } from "../texts/authors.ts";
import type { LocaleFormat } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import {
  addControl,
  chooseTarget,
  forgetChange,
  saveTarget,
  shownValue,
  type TargetChoice,
  targetChanges,
} from "./target-changes.ts";

/**
 * The change per button press. It's large enough for people to feel and for a valve to maintain.
 */
const STEP_C = 0.5;
const STEP_F = 1;
/** A room counts as on target within this difference, which is a thermostat's usual dead band. */
const ON_TARGET_C_MAX = 0.5;
const TARGET_C_MIN = 5;
const TARGET_C_MAX = 35;
const DEFAULT_TARGET_C = 21;

interface Props {
  readonly room: string;
  readonly target: AnyTargetDocument | undefined;
  /** The room's temperature in °C, or undefined if it is unknown or stale. */
  readonly temperature?: number | undefined;
  /** The temperature of a thermostat's schedule, in °C. It is shown while there is no `target`. */
  readonly scheduled?: number | undefined;
  /** The comfort temperature in °C. In eco or standby, the first press towards it jumps there. */
  readonly comfort?: number | undefined;
  /**
   * The target that Undo restores. If this is undefined, no undo button is shown.
   */
  readonly undo?: TargetChoice | undefined;
  /** The `action` of the room's thermostat, such as "heating". */
  readonly action?: string | undefined;
}

/** How long a card offers to undo a change. After that, only the room's page does. */
const UNDO_MS = 300_000;

/** Returns the target that someone last set or cleared. Comfort temperatures don't count. */
export function lastTarget({ targets, cleared }: RoomDocument): AnyTargetDocument | undefined {
  return (targets.temperature?.comfort ? undefined : targets.temperature) ?? cleared.temperature;
}

/** Returns the `undo` property for `Target`, which is undefined unless the change was recent. */
export function useRecentUndo(target: AnyTargetDocument | undefined): TargetChoice | undefined {
  const { value, visitor, at = "" } = target ?? {};
  const undo = target?.undo_preset ?? target?.undo;
  // `useTimedText` checks this every second, and re-renders when it changes. It only handles
  // strings.
  const isRecent = useTimedText(() => String(nodeNowMs() - Date.parse(at) < UNDO_MS)) === "true";
  if (!isRecent || undo === value || typeof undo === "boolean") return undefined;

  // Don't invite people to undo a room's first target, unless a visitor has set it.
  return undo === null && !visitor ? undefined : undo;
}

/** Shows a room's target temperature, how far the room is from it, and buttons to change it. */
export function Target({ room, target, temperature, scheduled, comfort, undo, action }: Props) {
  const { t, format, settings } = useLocale();
  const user = useUser();
  const stored = typeof target?.value === "number" ? target.value : undefined;
  const { edited, failure, dismiss } = useTargetChange(room, stored);
  const shownC = edited ?? stored ?? scheduled;
  // After "Save as comfort temperature", the earlier target is the one that still applies.
  const restored = undo === (stored ?? scheduled) ? undefined : undo;

  // `steps` is 1 for "+", -1 for "−", and 0 for the button that sets a first target.
  const press = (steps: number) => {
    const step = settings.degrees === "F" ? STEP_F : STEP_C;
    const startC = shownC ?? Math.round(temperature ?? DEFAULT_TARGET_C);
    const startInUserUnit = format.toUserUnit("temperature", startC);
    const steppedInUserUnit =
      shownC === undefined ? startInUserUnit : (Math.round(startInUserUnit / step) + steps) * step;
    const jumpsToComfort =
      comfort !== undefined && startC === scheduled && (comfort - startC) * steps > 0;

    // A visitor's presses stop at the limits for visitors, such as 28 °C. Only a further press,
    // after 28 °C has been saved, goes beyond it and asks them to sign in. Other users get the
    // empty range from 0 to 0, so that only the general limits apply to them.
    const saved = stored ?? scheduled ?? startC;
    const [visitorMin = 0, visitorMax = 0] =
      (user?.you.kind === "visitor" && VISITOR_TARGETS.temperature) || [];
    const min = saved > visitorMin && saved <= visitorMax ? visitorMin : TARGET_C_MIN;
    const max = saved >= visitorMin && saved < visitorMax ? visitorMax : TARGET_C_MAX;
    const next = Math.min(
      max,
      Math.max(min, jumpsToComfort ? comfort : format.toCelsius(steppedInUserUnit)),
    );

    chooseTarget(room, next);
  };

  // Show the buttons until we know who the user is, because most people may use them.
  const isReadOnly = user !== undefined && !may(user, "use", room);
  if (isReadOnly && shownC === undefined) return null;

  const undoButton = target && restored !== undefined && !isReadOnly && edited === undefined && (
    <>
      {!isUnnamedAdministrator(target.who) && (
        <>
          {/* A card only has space for the name. */}
          <span class="visually-hidden">{t("setBy", { who: whoSet(target, t) })}</span>
          <span class="who" title={t("setBy", { who: whoSet(target, t) })} aria-hidden="true">
            {whoSet(target, t)}
          </span>
          {" · "}
        </>
      )}
      <SmallButton
        aria-label={undoText(restored, t, format)}
        onClick={() => saveTarget(room, restored)}
      >
        {typeof restored === "number"
          ? t("backTo", { value: format.temperature(restored) })
          : t("undo")}
      </SmallButton>
    </>
  );

  const valueClass = edited === undefined ? "value" : "value pending";
  return (
    <div class="target">
      {shownC === undefined ? (
        <>
          <SecondaryButton onClick={() => press(0)}>{t("setTarget")}</SecondaryButton>
          {undoButton && <span class="target-state">{undoButton}</span>}
        </>
      ) : (
        <>
          <span class="stepper" data-repeats>
            {!isReadOnly && (
              <button type="button" aria-label={t("lowerTarget")} onClick={() => press(-1)}>
                −
              </button>
            )}
            <span class={valueClass}>
              <span class="visually-hidden">{t("target")} </span>
              {format.temperature(shownC)}
            </span>
            {!isReadOnly && (
              <button type="button" aria-label={t("raiseTarget")} onClick={() => press(1)}>
                +
              </button>
            )}
          </span>
          <span class="target-state">
            {undoButton}
            {restored === undefined && temperature !== undefined && (
              <Difference temperature={temperature} target={shownC} action={action} />
            )}
          </span>
        </>
      )}
      <CardError text={failure ? errorText(failure, t) : ""} close={dismiss} />
    </div>
  );
}

/**
 * Returns the target that the user has chosen in °C, until the Pi confirms it, or else the reason
 * why it wasn't saved. `stored` is the target in the live data.
 */
function useTargetChange(room: string, stored: number | undefined) {
  const change = useShared(targetChanges).get(room);
  const dismiss = () => change && forgetChange(room, change);
  useEffect(() => {
    if (change?.state === "saved" && shownValue(change) === stored) dismiss();
  }, [change, stored]);

  useEffect(() => addControl(room), [room]);

  if (change?.state === "failed") return { failure: change.failure, dismiss };
  return { edited: shownValue(change), dismiss };
}

interface ActionsProps {
  readonly room: string;
  readonly target: AnyTargetDocument;
  /**
   * The temperature that the room's thermostat shows, in °C. A thermostat always has a target, so
   * setting this hides the button that removes the target.
   */
  readonly dial?: number;
}

/** Shows who set the target, with buttons to undo that change or to remove the target. */
export function TargetActions({ room, target, dial }: ActionsProps) {
  const { t, format } = useLocale();
  // Only a room that still has a thermostat can return to a preset.
  const undo = dial === undefined ? target.undo : (target.undo_preset ?? target.undo);
  const canUndo = typeof undo === "number" || typeof undo === "string";
  const conflictNote = concurrentText(target, t, format);
  return (
    <p class="target-actions">
      <span class="muted">
        {t(target.value === null && !dial ? "removedBy" : "setBy", {
          who: whoSet(target, t),
        })}
      </span>
      {conflictNote !== "" && <span class="note poor">{conflictNote}</span>}
      {may(useUser(), "use", room) && (
        <>
          {canUndo && undo !== (dial ?? target.value) && (
            <SmallButton onClick={() => saveTarget(room, undo)}>
              {undoText(undo, t, format)}
            </SmallButton>
          )}
          {target.value !== null && !dial && (
            <SmallButton onClick={() => saveTarget(room, null)}>{t("removeTarget")}</SmallButton>
          )}
        </>
      )}
    </p>
  );
}

function undoText(undo: TargetChoice, t: TFunction<"common">, format: LocaleFormat): string {
  if (undo === null) return t("removeTarget");
  if (typeof undo === "string") return t(`undoPreset.${undo}`);
  return t("undoTarget", { value: format.temperature(undo) });
}

interface DifferenceProps extends Pick<Props, "action"> {
  readonly temperature: number;
  readonly target: number;
}

function Difference({ temperature, target, action }: DifferenceProps) {
  const { t, format } = useLocale();
  // Compare the rounded values that are displayed, so that 22.0 is always 0.5 below 22.5.
  const [currentTenths = 0, targetTenths = 0] = [temperature, target].map((degC) =>
    Math.round(format.toUserUnit("temperature", degC) * 10),
  );
  const isApproaching =
    currentTenths !== targetTenths &&
    action === (currentTenths < targetTenths ? "heating" : "cooling");
  if (!isApproaching && Math.abs(temperature - target) <= ON_TARGET_C_MAX) {
    return <span class="difference on-target">✓ {t("onTarget")}</span>;
  }

  const text = `${format.number(Math.abs(currentTenths - targetTenths) / 10, 1)}°`;
  return temperature > target ? (
    <span class="difference above">▲ {t("aboveTarget", { difference: text })}</span>
  ) : (
    <span class="difference below">▼ {t("belowTarget", { difference: text })}</span>
  );
}

/** Names targets that were set elsewhere at the same time. */
function concurrentText(
  { concurrent }: AnyTargetDocument,
  t: TFunction<"common">,
  format: LocaleFormat,
): string {
  const changes = concurrent.map(({ value, node_name: by }) =>
    typeof value === "number"
      ? t("alsoSet", { value: format.temperature(value), by })
      : t("alsoCleared", { by }),
  );
  return changes.join("; ");
}
