import { adviceIn } from "../../base/settings/ready-rules.ts";
import type { RoomDocument, RoomReadingDocument } from "../../office/rooms/schemas.ts";
import { HowToGetPermission } from "../access/allowed.tsx";
import { may, useUser } from "../access/user.ts";
import type { LiveOffice } from "../connection/office.ts";
import { outputsIn, RoomOutputs } from "../control/outputs.tsx";
import { History, roomSource } from "../history/history-view.tsx";
import { peopleByRoom } from "../people/people-view.tsx";
import { Icon } from "../shell/icon.tsx";
import { lazy } from "../shell/lazy.tsx";
import { type ReadingKind, roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { PresenceTag } from "./presence.tsx";
import { RenameRoom } from "./rename.tsx";
import { currentTemperature, KIND_ORDER, shownReadings } from "./room-card.tsx";
import { Target, TargetActions } from "./target.tsx";

const DeviceList = lazy(async () => (await import("../devices/device-list.tsx")).DeviceList);

/** One room: its current readings, and a chart that can compare it with other rooms. */
export function RoomView({ office, room }: { office: LiveOffice; room: string }) {
  const { texts } = useLocale();
  const document = office.rooms.get(room)?.document;
  if (document === undefined) {
    return (
      <p class="empty">
        {texts.noRoom(room)} <a href="#/">{texts.rooms}</a>
      </p>
    );
  }
  const outputs = outputsIn(office, room);
  const others = [...office.rooms.keys()].filter((name) => name !== room).sort();
  const [first = "temperature", ...more] = (["temperature", ...KIND_ORDER] as const).filter(
    (kind) => document.readings[kind] !== undefined,
  );
  const measurement = (kind: ReadingKind) => {
    const target = document.targets[kind]?.value;
    return { title: texts.kinds[kind], kind, source: roomSource(room), target };
  };
  return (
    <>
      <CurrentReadings document={document} people={peopleByRoom(office).get(room)} />
      <History
        key={room}
        measurements={[measurement(first), ...more.map(measurement)]}
        others={others}
      />
      {outputs !== undefined && <RoomOutputs outputs={outputs} room={document} />}
      <DeviceList key={`devices ${room}`} office={office} room={room} />
    </>
  );
}

interface CurrentProps {
  readonly document: RoomDocument;
  readonly people: string | undefined;
}

function CurrentReadings({ document, people }: CurrentProps) {
  const { texts, settings } = useLocale();
  const { readings, targets } = document;
  const target = targets.temperature ?? document.cleared.temperature;
  const advice = document.advice.map((text) => adviceIn(settings.language, text));
  const percent = Math.round((document.occupancy.likelihood ?? 0) * 100);
  const all = Object.values(readings);
  const sensors = [...new Set(all.flatMap((reading) => reading.sensors))].sort();
  return (
    <section aria-labelledby="room-title">
      <div class="title">
        <a href="#/">‹ {texts.allRooms}</a>
        <h2 id="room-title">{roomName(document.room)}</h2>
        <PresenceTag room={document} />
        {people !== undefined && (
          <p>
            <Icon name="people" /> {people}
          </p>
        )}
        {all.some(({ simulated }) => simulated) && <span class="tag">{texts.simulated}</span>}
        <RenameRoom room={document} />
      </div>
      <div class="panel current-readings">
        <dl>
          {shownReadings(document).map(({ kind, reading }) => (
            <Value key={kind} title={texts.kinds[kind]} kind={kind} reading={reading} />
          ))}
        </dl>
        <div class="room-target">
          <Target
            room={document.room}
            target={targets.temperature}
            temperature={currentTemperature(readings.temperature)}
          />
          {target !== undefined && <TargetActions room={document.room} target={target} />}
        </div>
        {!may(useUser(), "use", document.room) && <HowToGetPermission to="use" />}
        {advice.length > 0 && <p class="advice">{advice.join(" ")}</p>}
        <p class="source">
          {percent > 0 && percent < 100 && `${texts.likelihood(percent)}. `}
          {texts.measuredBy(sensors.join(", "))}
        </p>
      </div>
    </section>
  );
}

interface ValueProps {
  readonly title: string;
  readonly kind: ReadingKind;
  readonly reading: RoomReadingDocument;
}

/** A value with its age, in the `dl` of a `.current-readings`. */
export function Value({ title, kind, reading }: ValueProps) {
  const { value, unit, stale, age_s, mounted_on } = reading;
  const { texts, format } = useLocale();
  return (
    <div class={stale ? "stale" : undefined}>
      <dt>{mounted_on ? texts.contacts[mounted_on] : title}</dt>
      <dd>
        <span class="value">{format.value(kind, value)}</span> {format.unit(unit)}
      </dd>
      <dd class="source">{stale ? texts.noUpdateFor(format.span(age_s)) : format.ago(age_s)}</dd>
    </div>
  );
}
