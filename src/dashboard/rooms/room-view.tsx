import type { RenderableProps } from "preact";
import type { RoomDocument } from "#office/rooms/schemas";
import { sensorName } from "#office/rooms/shared/sensor-name";
import { adviceIn } from "#office/settings/shared/ready-rules";
import type { LiveOffice } from "../connection/office.ts";
import { may, useUser } from "../connection/user.ts";
import { outputsIn, RoomOutputs } from "../control/outputs.tsx";
import { Value } from "../devices/value.tsx";
import { HowToGetPermission } from "../forms/allowed.tsx";
import { History, roomSource } from "../history/history-view.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazy } from "../parts/lazy.tsx";
import { peopleByRoom } from "../people/whos-in.tsx";
import { ProblemPanel } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { withoutLook } from "../problems/room-look.ts";
import { type ReadingKind, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { Target, TargetActions } from "../thermostats/target.tsx";
import { BookingList } from "./bookings.tsx";
import { useRoomPanel } from "./edit-room.tsx";
import { currentTemperature, KIND_ORDER, PresenceTag, shownReadings } from "./room-card.tsx";

const DeviceList = lazy(async () => (await import("../devices/device-list.tsx")).DeviceList);
const Thermostat = lazy(async () => (await import("../thermostats/thermostat.tsx")).Thermostat);

/** One room: its current readings, and a chart that can compare it with other rooms. */
export function RoomView({ office, room }: { office: LiveOffice; room: string }) {
  const t = useTexts("common");
  const problems = useProblems().inRoom(room);
  const document = office.rooms.get(room);
  const editing = useRoomPanel(office, document);
  if (document === undefined) {
    return (
      <p class="empty">
        {t("noRoom", { room })} <a href="#/">{t("rooms")}</a>
      </p>
    );
  }
  const outputs = outputsIn(office, room);
  const thermostat = office.thermostats.get(room);
  const calendar = office.bookings.get(room);
  const people = peopleByRoom(office).get(room);
  const isSimulated = Object.values(document.readings).some(({ simulated }) => simulated);
  const others = [...office.rooms.keys()].filter((name) => name !== room).sort();
  const [first = "temperature", ...more] = (["temperature", ...KIND_ORDER] as const).filter(
    (kind) => document.readings[kind] !== undefined,
  );
  const measurement = (kind: ReadingKind) => {
    return { title: t(`${kind}.title`, { ns: "kinds" }), kind, source: roomSource(room) };
  };
  const values = (
    <>
      <CurrentReadings document={document}>
        {thermostat === undefined && <RoomTarget document={document} />}
      </CurrentReadings>
      <History
        key={room}
        measurements={[measurement(first), ...more.map(measurement)]}
        others={others}
      />
    </>
  );
  return (
    <>
      <div class="title">
        <a href="#/">‹ {t("allRooms")}</a>
        <h2>{roomName(room)}</h2>
        <PresenceTag room={document} />
        {people !== undefined && (
          <p>
            <Icon name="people" /> {people}
          </p>
        )}
        {isSimulated && <span class="tag">{t("simulated")}</span>}
        <a href={`/sign?room=${room}`} target="_blank" rel="noreferrer">
          {t("doorSign.title")}
        </a>
        {editing.button}
      </div>
      {editing.panel}
      <ProblemPanel problems={withoutLook(problems)} />
      {calendar && (
        <section class="panel room-bookings">
          <h3>{t("bookings.title")}</h3>
          <BookingList calendar={calendar} />
        </section>
      )}
      {thermostat === undefined ? (
        values
      ) : (
        <Thermostat
          key={`thermostat ${room}`}
          office={office}
          room={document}
          thermostat={thermostat}
        >
          {values}
        </Thermostat>
      )}
      {outputs !== undefined && <RoomOutputs outputs={outputs} room={document} />}
      <DeviceList key={`devices ${room}`} office={office} room={room} />
    </>
  );
}

function CurrentReadings({ document, children }: RenderableProps<{ document: RoomDocument }>) {
  const { settings } = useLocale();
  const t = useTexts("common");
  const problems = useProblems().inRoom(document.room);
  const advice = document.advice.map((text) => adviceIn(settings.language, text));
  const percent = Math.round((document.occupancy.likelihood ?? 0) * 100);
  const sensors = new Set(Object.values(document.readings).flatMap((reading) => reading.sensors));
  return (
    <section class="panel current-readings" aria-label={roomName(document.room)}>
      <dl>
        {shownReadings(document, problems).map(({ kind, reading }) => (
          <Value
            key={kind}
            title={t(`${kind}.title`, { ns: "kinds" })}
            kind={kind}
            reading={reading}
          />
        ))}
      </dl>
      {children}
      {advice.length > 0 && <p class="advice">{advice.join(" ")}</p>}
      <p class="source">
        {percent > 0 && percent < 100 && `${t("likelihood", { percent })}. `}
        {sensors.size > 0
          ? t("measuredBy", { sensors: [...sensors].map(sensorName).sort().join(", ") })
          : t("noReadings")}
      </p>
    </section>
  );
}

/** The target of a room without a thermostat. If no rule follows it, it can only be removed. */
function RoomTarget({ document }: { document: RoomDocument }) {
  const { format } = useLocale();
  const t = useTexts("common");
  const user = useUser();
  const { room, readings, targets, cleared, followed_targets } = document;
  if (!followed_targets.includes("temperature")) {
    const target = targets.temperature;
    if (target === undefined) return null;
    return (
      <div class="room-target">
        <p class="note">
          {t("target")} {format.temperature(Number(target.value))}. {t("notFollowed")}
        </p>
        <TargetActions room={room} target={{ ...target, undo: null }} />
      </div>
    );
  }

  const last = targets.temperature ?? cleared.temperature;
  const temperature = currentTemperature(readings.temperature);
  return (
    <>
      <div class="room-target">
        <Target room={room} target={targets.temperature} temperature={temperature} />
        {last !== undefined && <TargetActions room={room} target={last} />}
      </div>
      {!may(user, "use", room) && <HowToGetPermission to="use" />}
    </>
  );
}
