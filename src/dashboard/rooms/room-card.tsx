import { isOfType } from "#base/problems/fault";
import { ROOM_KINDS } from "#base/readings/kind";
import type { BookingsDocument } from "#office/calendars/schemas";
import type { OutputDocument } from "#office/control/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { sensorName } from "#office/rooms/shared/sensor-name";
import { adviceIn } from "#office/settings/shared/ready-rules";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { memo } from "../browser/memo.ts";
import { addDeviceHref, roomHref } from "../browser/route.ts";
import { currentAge, useTimedText } from "../browser/use-now.ts";
import type { Received } from "../connection/office.ts";
import { may, useUser } from "../connection/user.ts";
import { CardOutputs } from "../control/outputs.tsx";
import { Sparkline } from "../history/sparkline.tsx";
import { Icon, isIcon } from "../parts/icon.tsx";
import { type ProblemList, titlesOf } from "../problems/reader-problems.ts";
import { lookOf, withoutLook } from "../problems/room-look.ts";
import { type LocaleFormat, type ReadingKind, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { appliedTarget, ThermostatBadge } from "../thermostats/badge.tsx";
import { EmptyReason, runsWhileEmpty } from "../thermostats/empty-reason.tsx";
import { lastTarget, Target, useRecentUndo } from "../thermostats/target.tsx";
import { BookingLine } from "./bookings.tsx";
import { presenceText, stateClass } from "./presence.ts";
import { useShownRoom } from "./shown-rooms.ts";

/** The kinds that people look for most. */
const FIRST_KINDS: readonly ReadingKind[] = [
  "co2",
  "humidity",
  "sound",
  "motion",
  "contact",
  "light",
];
/** The order in which a room's readings are shown, after its temperature. */
export const KIND_ORDER: readonly ReadingKind[] = [
  ...new Set([...FIRST_KINDS, ...ROOM_KINDS.filter((kind) => kind !== "temperature")]),
];

type RoomReading = RoomDocument["readings"][string];

interface Props {
  readonly room: Received<RoomDocument>;
  readonly problems: ProblemList;
  /** The names of the people in this room. A text, because `memo` compares it. */
  readonly people: string;
  readonly outputs?: readonly OutputDocument[] | undefined;
  readonly calendar: BookingsDocument | undefined;
  readonly thermostat: ThermostatDocument | undefined;
}

/** One room. It renders again only after a change, because an office may have 300 rooms. */
export const RoomCard = memo(function Card(props: Props) {
  const { room, problems, people, outputs = [], calendar, thermostat } = props;
  const locale = useLocale();
  const { t, settings } = locale;
  const [main, ...rest] = shownReadings(room, problems);
  const trouble = lookOf(problems);
  // The value that is wrong comes first, because the card has only one line.
  const air = rest.find(({ kind }) => kind === "co2" && trouble === "stuffy");
  const others = rest.filter((one) => one !== air);
  const isStale = trouble === "silent";
  const target = lastTarget(room);
  const targetC = appliedTarget(room, thermostat);
  const temperature = currentTemperature(room.readings.temperature);
  const undo = useRecentUndo(target);
  const isPaused = thermostat !== undefined && targetC === undefined;
  const hasTarget = !isPaused && room.followed_targets.includes("temperature");
  const advice = room.advice.map((text) => adviceIn(settings.language, text)).join(" ");
  const isSimulated = Object.values(room.readings).some(({ simulated }) => simulated);
  const [problem] = titlesOf(withoutLook(problems), locale);
  const needsReason = thermostat !== undefined && runsWhileEmpty(room, thermostat);
  const isEmpty = Object.keys(room.readings).length + outputs.length === 0 && problem === undefined;
  const element = useShownRoom(room.room);
  return (
    <li ref={element} class={`room ${isStale ? "stale" : trouble ? `trouble ${trouble}` : ""}`}>
      <h3>
        <a href={roomHref(room.room)}>{roomName(room.room)}</a>
      </h3>
      <PresenceTag room={room} />
      {main !== undefined && <MainReading {...main} />}
      {hasTarget && (
        <Target
          room={room.room}
          target={target}
          scheduled={targetC}
          temperature={temperature}
          undo={undo}
        />
      )}
      {thermostat && (isPaused || !outputs.length) && <ThermostatBadge thermostat={thermostat} />}
      <div class="card-line">
        {main === undefined && !calendar && <span class="muted">{t("noReadings")}</span>}
        {isStale && <SilentFor room={room} />}
        {air !== undefined && <StuffyAir reading={air.reading} />}
        {calendar && <BookingLine calendar={calendar} />}
        {isSimulated && <span class="tag">{t("simulated")}</span>}
        {people !== "" && (
          <span>
            <span class="visually-hidden">{t("peopleInRoom")} </span>
            <Icon name="people" /> {people}
          </span>
        )}
        {others.length > 0 && (
          <dl>
            {others.map(({ kind, reading }) => (
              <OtherReading key={kind} kind={kind} reading={reading} isRoomStale={isStale} />
            ))}
          </dl>
        )}
      </div>
      {isEmpty && <EmptyRoom room={room.room} />}
      {outputs.length > 0 && <CardOutputs outputs={outputs} room={room} />}
      {((problem ?? advice) !== "" || needsReason) && (
        <p class="card-advice">
          {problem && (
            <span class="card-problem">
              <Icon name="problem" /> {problem}
            </span>
          )}
          {advice}
          {needsReason && <EmptyReason thermostat={thermostat} />}
        </p>
      )}
      {air !== undefined && (
        <Sparkline room={room.room} kind="co2" current={Number(air.reading.value)} />
      )}
      {air === undefined && main?.kind === "temperature" && (
        <Sparkline room={room.room} kind="temperature" current={temperature} target={targetC} />
      )}
    </li>
  );
});

/** Shows administrators the next step for a room without values. */
function EmptyRoom({ room }: { room: string }) {
  const t = useTexts("common");
  if (!may(useUser(), "administer")) return null;
  return (
    <a class="small first-device" href={addDeviceHref({ room })}>
      {t("addFirstDevice")}
    </a>
  );
}

/** Says whether a room is free, if it has a sensor or a calendar for that. */
export function PresenceTag({ room }: { room: RoomDocument }) {
  const t = useTexts("common");
  const presence = presenceText(room, t);
  if (presence === undefined) return null;
  return (
    <p class={`presence ${stateClass(room)}`}>
      <span class="visually-hidden">{t("presence")} </span>
      {presence}
    </p>
  );
}

interface KindReading {
  readonly kind: ReadingKind;
  readonly reading: RoomReading;
}

/**
 * The main reading first. Motion is left out, because the card says whether the room is free.
 * Thermostats trust the value of an offline Pi for some more seconds, but people see it as old.
 */
export function shownReadings(
  { readings }: RoomDocument,
  problems: ProblemList,
): readonly KindReading[] {
  const offline = problems.filter((one) => isOfType(one, "pi-lost", "pi-stopped", "pi-restarting"));
  return (["temperature", ...KIND_ORDER] as const).flatMap((kind) => {
    const reading = readings[kind];
    if (reading === undefined || kind === "motion") return [];

    const isOffline = offline.some(({ subject }) => subject.id === reading.node);
    return [{ kind, reading: isOffline ? { ...reading, stale: true } : reading }];
  });
}

export function MainReading({ kind, reading }: KindReading) {
  const { format } = useLocale();
  const t = useTexts("common");
  return (
    <p class={`temperature${reading.stale ? " stale" : ""}`} title={sourceText(reading, format)}>
      <span class="visually-hidden">{t(`${kind}.title`, { ns: "kinds" })} </span>
      <span class="value">{format.value(kind, reading.value)}</span>
      <span class="unit"> {format.unit(reading.unit)}</span>
    </p>
  );
}

function StuffyAir({ reading }: { reading: RoomReading }) {
  const { format } = useLocale();
  const t = useTexts("common");
  return (
    <b>
      {format.value("co2", reading.value)} {format.unit(reading.unit)}{" "}
      {t("co2.title", { ns: "kinds" })}
      <span> · {t("stuffy")}</span>
    </b>
  );
}

interface OtherReadingProps extends KindReading {
  /** If all readings of a room are old, the card says so only once. */
  readonly isRoomStale: boolean;
}

function OtherReading({ kind, reading, isRoomStale }: OtherReadingProps) {
  const { format } = useLocale();
  const t = useTexts("common");
  const title = reading.mounted_on
    ? t(`contacts.${reading.mounted_on}`)
    : t(`${kind}.title`, { ns: "kinds" });
  return (
    <div class={reading.stale ? "stale" : undefined} title={sourceText(reading, format)}>
      <dt>
        {isIcon(kind) && <Icon name={kind} />}
        <span class={isIcon(kind) ? "visually-hidden" : undefined}>{title}</span>
      </dt>{" "}
      <dd>
        <span class="value">{format.value(kind, reading.value)}</span> {format.unit(reading.unit)}
        {reading.stale && !isRoomStale && <span class="note"> {t("stale")}</span>}
      </dd>
    </div>
  );
}

/** How long a room has had no update. */
export function SilentFor({ room }: Pick<Props, "room">) {
  const { format } = useLocale();
  const t = useTexts("common");
  const youngestS = Math.min(...Object.values(room.readings).map(({ age_s }) => age_s));
  const text = useTimedText((nowMs) =>
    t("noUpdateFor", { span: format.span(currentAge(youngestS, room.receivedMs, nowMs)) }),
  );
  return <b>{text}</b>;
}

/** Undefined if the temperature is unknown or old. */
export function currentTemperature(reading: RoomReading | undefined): number | undefined {
  return typeof reading?.value === "number" && !reading.stale ? reading.value : undefined;
}

function sourceText({ sensors, at }: RoomReading, format: LocaleFormat): string {
  return `${sensors.map(sensorName).join(", ")}, ${format.clock(at)}`;
}
