import type { TFunction } from "i18next";
import { useState } from "preact/hooks";
import { groupBy } from "#base/group-by";
import { ACTUATOR_KINDS } from "#base/readings/actuator";
import type { ActuatorDocument, SwitchEventDocument } from "#office/control/schemas";
import { actuatorPath } from "#office/control/shared/actuator-path";
import { explainReason } from "#office/control/shared/actuator-reason";
import type { RoomDocument } from "#office/rooms/schemas";
import {
  besidesOverride,
  explainNextChange,
  type NextChange,
} from "#office/thermostats/shared/next-change";
import type { LiveOffice } from "../connection/office.ts";
import { errorText, send, type WriteResult } from "../connection/requests.ts";
import { usePolled } from "../connection/use-polled.ts";
import { may, useUser } from "../connection/user.ts";
import { HowToGetPermission } from "../forms/allowed.tsx";
import { CardError, Folded, Segmented, Select, SmallButton } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazy } from "../parts/lazy.tsx";
import { ProblemNotes } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale, useTexts } from "../texts/locale.ts";

/** A card has room for this many. The room's own page shows all. */
const ON_CARD_MAX = 2;
/** How long something stays switched manually, in seconds, as the user can choose. */
const SPANS_S = [1_800, 3_600, 7_200, 14_400] as const;
const SPAN_DEFAULT_S = 3_600;
const SWITCH_EVENTS_MS = 5_000;

const RulePreview = lazy(async () => (await import("./rule-preview.tsx")).RulePreview);

type Actuators = readonly ActuatorDocument[];

const byRoom = new WeakMap<LiveOffice["actuators"], ReadonlyMap<string, Actuators>>();
let latest: ReadonlyMap<string, Actuators> = new Map();

/** The actuators of a room. The same list as before if none of them changed, for `memo`. */
export function actuatorsIn({ actuators }: LiveOffice, room: string): Actuators | undefined {
  let rooms = byRoom.get(actuators);
  if (rooms === undefined) {
    rooms = grouped(actuators);
    byRoom.set(actuators, rooms);
    latest = rooms;
  }
  return rooms.get(room);
}

function grouped(actuators: LiveOffice["actuators"]): ReadonlyMap<string, Actuators> {
  const all = [...actuators.values()];
  // A card shows only the first ones, so heating and cooling come first.
  all.sort((one, other) => ACTUATOR_KINDS.indexOf(one.kind) - ACTUATOR_KINDS.indexOf(other.kind));
  return new Map(
    [...groupBy(all, ({ room }) => room)].map(([room, next]) => {
      const before = latest.get(room);
      const isSame = before?.length === next.length && next.every((one, at) => one === before[at]);
      return [room, isSame ? before : next];
    }),
  );
}

/** Puts the current reading into the reason, which has the one from the time of switching. */
function withCurrentValue(
  actuator: ActuatorDocument,
  { readings }: RoomDocument,
): ActuatorDocument {
  const { reason } = actuator;
  if (!("value" in reason)) return actuator;
  const now = readings[reason.kind];
  if (now === undefined || now.stale) return actuator;
  return { ...actuator, reason: { ...reason, value: Number(now.value) } };
}

/** The title of an actuator. A room can have several of one kind. */
function titleOf({ name, kind }: ActuatorDocument, all: Actuators, { t }: Locale): string {
  const isOnly = all.filter((other) => other.kind === kind).length === 1;
  return kind !== "switch" && isOnly ? t(`actuators.${kind}`) : name;
}

/** The state that the device confirms, else the last command marked as unconfirmed. */
export function actuatorLabel(actuator: ActuatorDocument, t: TFunction<"common">): string {
  const { state, sent, desired, kind, problem, reason, unit_mode } = actuator;
  // "Off" would suggest that the device won't start by itself.
  const isWaiting = reason.type === "thermostat" || (unit_mode && unit_mode !== "off");
  if (state === "off" && isWaiting) return t("idle");
  if (state !== null) return t(`switched.${state}`, { context: kind });
  if (desired === null) return t("switched.unknown");
  if (sent === null || problem !== undefined) return t("unconfirmed");
  return `${t(`switched.${sent}`, { context: kind })}, ${t("unconfirmed")}`;
}

interface Wanted {
  readonly room: string;
  readonly actuator: string;
  readonly state: "on" | "off" | "auto";
  /** A duration, such as "2h". */
  readonly for?: string | undefined;
}

/** Switches an actuator manually, or makes it automatic again. The result has the actuator. */
function sendSwitch({
  room,
  actuator,
  ...desired
}: Wanted): Promise<WriteResult<ActuatorDocument>> {
  return send("PUT", actuatorPath(room, actuator), desired);
}

/** Carries out a typed command, such as "turn the AC on". Returns a sentence about the result. */
export async function switchNow(wanted: Wanted, locale: Locale): Promise<string> {
  const { t } = locale;
  const result = await sendSwitch(wanted);
  if (!result.ok) return errorText(result, t);
  const actuator = result.document;
  const state = actuatorLabel(actuator, t);
  return `${roomName(actuator.room)}, ${actuator.name}: ${state}. ${reasonOf(actuator, locale)}`;
}

function useSwitch({ room, actuator }: ActuatorDocument) {
  const t = useTexts("common");
  const [error, setError] = useState("");
  const [isSending, setSending] = useState(false);
  const switchTo = async (state: "on" | "off" | "auto", spanS?: number) => {
    setSending(true);
    const result = await sendSwitch({
      room,
      actuator,
      state,
      for: spanS ? `${spanS}s` : undefined,
    });
    setSending(false);
    setError(result.ok ? "" : errorText(result, t));
  };
  return { switchTo, isSending, error, close: () => setError("") };
}

/** With these reasons, an actuator is off although a person has asked for "on". */
const WAITS_TO_RUN: readonly string[] = ["min-off-time", "limited", "too-warm"];

interface RoomActuatorsProps {
  readonly actuators: Actuators;
  readonly room: RoomDocument;
}

/** The actuators of a room on its card: one button each. */
export function CardActuators({ actuators, room }: RoomActuatorsProps) {
  const locale = useLocale();
  // The word "unconfirmed" leaves no room for a second one.
  const count = actuators.slice(0, ON_CARD_MAX).some(({ state }) => !state) ? 1 : ON_CARD_MAX;
  return (
    <div class="card-actuators">
      {actuators.slice(0, count).map((actuator) => (
        <CardActuator
          key={actuator.actuator}
          actuator={actuator}
          all={actuators}
          explanation={explanationOf(actuator, room, locale)}
        />
      ))}
    </div>
  );
}

interface ActuatorProps {
  readonly actuator: ActuatorDocument;
  readonly all: Actuators;
  readonly explanation: string;
}

function CardActuator({ actuator, all, explanation }: ActuatorProps) {
  const locale = useLocale();
  const { t } = locale;
  const { kind, state, desired, mode, room } = actuator;
  const isOn = (state ?? desired) === "on";
  const { switchTo, isSending, error, close } = useSwitch(actuator);
  const isAllowed = may(useUser(), "switch", room);
  const title = titleOf(actuator, all, locale);
  const shown = (
    <>
      <Icon name={kind} />
      <span class={all.length > 1 ? "visually-hidden" : undefined}>{title}</span>{" "}
      <b>{actuatorLabel(actuator, t)}</b>
    </>
  );
  const toggle = () => void switchTo(isOn ? "off" : "on");
  const look = `actuator ${kind} ${state ?? "unknown"}`;
  return (
    <>
      {isAllowed && mode === "manual" && (
        <SmallButton onClick={() => void switchTo("auto")}>{t("undo")}</SmallButton>
      )}
      {isAllowed && desired !== null ? (
        <button
          type="button"
          class={look}
          aria-pressed={isOn}
          title={explanation}
          disabled={isSending}
          onClick={toggle}
        >
          {shown}
        </button>
      ) : (
        <span class={look} title={explanation}>
          {shown}
        </span>
      )}
      <CardError text={error} close={close} />
    </>
  );
}

interface PanelProps extends RoomActuatorsProps {
  /** The `text` of a next change that the page already shows elsewhere. It isn't repeated. */
  readonly shownNext?: string | undefined;
}

/** All actuators of a room on its own page: why they are on or off, and how to switch them. */
export function RoomActuators({ actuators, room, shownNext }: PanelProps) {
  const locale = useLocale();
  const { t } = locale;
  const user = useUser();
  const isAllowed = actuators.some(({ room }) => may(user, "switch", room));
  return (
    <section class="panel actuators" aria-label={t("actuatorsTitle")}>
      <ul>
        {actuators.map((actuator) => (
          <RoomActuator
            key={actuator.actuator}
            actuator={actuator}
            all={actuators}
            explanation={explanationOf(actuator, room, locale, shownNext)}
          />
        ))}
      </ul>
      {may(user, "administer") && <RulePreview key={room.room} room={room} actuators={actuators} />}
      {!isAllowed && <HowToGetPermission to="switch" />}
    </section>
  );
}

function RoomActuator({ actuator, all, explanation }: ActuatorProps) {
  const locale = useLocale();
  const { t, format } = locale;
  const { kind, state, desired, sent, mode, room, reason, setpoint, unit_mode } = actuator;
  const setting = [
    unit_mode && t(`unitModes.${unit_mode}`),
    setpoint && format.temperature(setpoint),
  ];
  const [spanS, setSpanS] = useState<number>(SPAN_DEFAULT_S);
  const { switchTo, error } = useSwitch(actuator);
  const title = titleOf(actuator, all, locale);
  const manual = WAITS_TO_RUN.includes(reason.type) ? "on" : (desired ?? "off");
  const word = (one: typeof state) =>
    one === null ? "–" : t(`switched.${one}`, { context: kind });
  return (
    <li>
      <p class="actuator-state">
        <span class={`actuator ${kind} ${state ?? "unknown"}`}>
          <Icon name={kind} /> {title} <b>{actuatorLabel(actuator, t)}</b>
        </span>
        <span>{explanation}</span>
      </p>
      {may(useUser(), "switch", room) && (
        <div class="actuator-actions">
          <p class="muted">
            <b>{t("override")}</b> {t("overrideHint")}
          </p>
          {reason.type === "tripped" && (
            <SmallButton onClick={() => void switchTo("auto")}>{t("resetTrip")}</SmallButton>
          )}
          {actuator.is_limited && (
            <SmallButton onClick={() => void switchTo("auto")}>{t("endLimit")}</SmallButton>
          )}
          <Segmented
            title={`${t("override")}: ${title}`}
            options={(["auto", "on", "off"] as const).map((value) => [
              value,
              t(`switchTo.${value}`),
            ])}
            selected={mode === "automatic" ? "auto" : manual}
            onSelect={(value) => void switchTo(value, spanS)}
          />
          <Select
            aria-label={t("switchFor")}
            value={spanS}
            options={SPANS_S.map((value) => [value, t("forSpan", { span: format.span(value) })])}
            choose={(chosenS) => {
              setSpanS(chosenS);
              if (mode === "manual") void switchTo(manual, chosenS);
            }}
          />
        </div>
      )}
      {setpoint !== undefined && (
        <p class="note">
          {unit_mode === undefined ? t("valveSetpoint") : t("unitSetting")}:{" "}
          {setting.filter(Boolean).join(", ") || t("unconfirmed")}
          {setpoint && actuator.is_shifted && ` (${t("valveShifted")})`}
        </p>
      )}
      {setpoint === undefined && desired !== state && (
        <p class="note">
          {t("desiredSentConfirmed", {
            desired: word(desired),
            sent: word(sent),
            confirmed: word(state),
          })}
        </p>
      )}
      <ProblemNotes problems={useProblems().about("device", actuator.actuator)} />
      {error !== "" && (
        <p class="note bad" role="alert">
          {error}
        </p>
      )}
      <Folded title={t("lastChanges")}>
        <SwitchEvents actuator={actuator} />
      </Folded>
    </li>
  );
}

/** When an actuator was switched, and why. The newest first. */
function SwitchEvents({
  actuator: { room, actuator, kind },
}: {
  readonly actuator: ActuatorDocument;
}) {
  const locale = useLocale();
  const path = `${actuatorPath(room, actuator)}/events`;
  const [switchEvents] = usePolled<SwitchEventDocument[]>(path, SWITCH_EVENTS_MS, []);
  if (switchEvents.length === 0) return <p class="muted">–</p>;
  return switchEvents.map(({ at, state, reason, because }) => (
    <p key={at + state}>
      {locale.format.clock(at)} <b>{locale.t(`switched.${state}`, { context: kind })}</b>{" "}
      {reason ? reasonOf({ reason, desired: state }, locale) : because}
    </p>
  ));
}

/** Why an actuator is on or off, and what will change that. */
function explanationOf(
  actuator: ActuatorDocument,
  room: RoomDocument,
  locale: Locale,
  shownNext?: string,
): string {
  const reason = reasonOf(withCurrentValue(actuator, room), locale);
  const next = besidesOverride(actuator.next);
  if (next === undefined || next.text === shownNext || regulatesItself(actuator)) return reason;
  return `${reason} ${nextChangeText(next, { actuators: [actuator], room }, locale)}`;
}

/**
 * Whether an air conditioner holds the target by itself. Its next change is then only a safeguard
 * well beyond the target, which people would take for the temperature that it aims at.
 */
function regulatesItself({ reason }: ActuatorDocument): boolean {
  return reason.type === "unit";
}

/** Says what will change the state of these actuators. Times are those of the office. */
export function nextChangeText(
  next: NextChange,
  { actuators, room }: RoomActuatorsProps,
  { t, format, settings }: Locale,
): string {
  const quantity = unbrokenQuantity(format);
  if (next.type === "threshold" && next.job !== undefined) {
    if (next.to === "off" && actuators.some(regulatesItself)) return t("unitRegulates");

    const now = quantity(next.kind, Number(room.readings[next.kind]?.value));
    const isReached = next.to === "on" && now === quantity(next.kind, next.value);
    if (isReached) return t(`atThreshold.${next.job}`);
  }

  const figures = { quantity, clock: format.officeClock };
  return explainNextChange(next, settings.language, figures, actuators[0]?.kind);
}

/** One sentence: why an actuator is on or off, and until when if somebody switched it manually. */
export function reasonOf(
  { reason, desired, until }: Pick<ActuatorDocument, "reason" | "desired" | "until">,
  { format, settings }: Locale,
): string {
  return explainReason(reason, desired ?? "off", settings.language, {
    quantity: unbrokenQuantity(format),
    span: (spanMs) => format.span(spanMs / 1_000),
    until: until && format.clock(until),
  });
}

/** Keeps a value and its unit on one line. */
function unbrokenQuantity({ quantity }: Locale["format"]): typeof quantity {
  return (kind, value) => quantity(kind, value).replace(" ", "\u00a0");
}
