import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { groupBy } from "../../base/group-by.ts";
import { renameChanges } from "../../office/people/changes.ts";
import type { PersonDocument } from "../../office/people/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { change, errorText } from "../connection/requests.ts";
import { RenamePerson } from "../rooms/rename.tsx";
import { SmallButton } from "../shell/controls.tsx";
import { useScrollTo } from "../shell/route.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { loadRegistration, MyPhone } from "./my-phone.tsx";

/** A device not seen for this long is treated as gone. */
const DEVICE_AGE_S_MAX = 900;

/** Sorted by name, with the people who are in first. */
function sortedPeople(office: LiveOffice): readonly PersonDocument[] {
  return [...office.people.values()].sort(
    (left, right) => Number(right.in) - Number(left.in) || left.person.localeCompare(right.person),
  );
}

/** The names of the people in each room. */
export function peopleByRoom(office: LiveOffice): ReadonlyMap<string, string> {
  const inside = sortedPeople(office).filter((person) => person.in);
  const rooms = [...groupBy(inside, ({ room = "" }) => room)];
  return new Map(rooms.map(([room, some]) => [room, some.map(({ person }) => person).join(", ")]));
}

export function peopleIn(office: LiveOffice): readonly string[] {
  return sortedPeople(office).flatMap((person) => (person.in ? [person.person] : []));
}

/**
 * Counts the devices that nobody has registered, without the Pis themselves. The page never shows
 * them one by one.
 */
function countUnknownDevices(office: LiveOffice): number {
  const pis = new Set(
    [...office.nodes.values()].flatMap(({ addresses }) =>
      addresses.map((address) => address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "")),
    ),
  );
  return [...office.network.values()].filter(
    ({ person, age_s: ageS, ips }) =>
      person === undefined && ageS < DEVICE_AGE_S_MAX && !ips.some((ip) => pis.has(ip)),
  ).length;
}

/** More people would not fit into the tile. */
const NAMES_MAX = 12;

/** A tile with the people who are in. */
export function WhosIn({ office }: { office: LiveOffice }) {
  const { texts } = useLocale();
  const inside = peopleIn(office);
  const unknown = countUnknownDevices(office);
  const isRegistered = office.people.has(loadRegistration()?.name ?? "");
  return (
    <section class="whos-in" aria-labelledby="in-title">
      <h2 id="in-title">{texts.whosIn}</h2>
      <p class="names">
        {inside.slice(0, NAMES_MAX).map((person) => (
          <span key={person} class="chip">
            <Initials name={person} /> {person}
          </span>
        ))}
        {inside.length > NAMES_MAX && (
          <a href="#/people">{texts.morePeople(inside.length - NAMES_MAX)}</a>
        )}
        {inside.length === 0 && <span class="muted">{texts.nobodyRegistered}</span>}
      </p>
      <p class="whos-in-foot">
        {!isRegistered && <a href="#/people/register">{texts.registerPhone}</a>}
        {unknown > 0 && <span class="muted">{texts.unknownDevices(unknown)}</span>}
      </p>
    </section>
  );
}

function Initials({ name }: { name: string }) {
  const parts = name.split(/\s+/).filter((part) => part !== "");
  const letters = [parts[0], parts.length > 1 ? parts.at(-1) : undefined]
    .map((part) => (part === undefined ? "" : ([...part][0] ?? "")))
    .join("");
  return (
    <span class="initials" aria-hidden="true">
      {letters.toUpperCase()}
    </span>
  );
}

export function PeopleView({ office, part }: { office: LiveOffice; part: string }) {
  const { texts } = useLocale();
  useScrollTo(part === "register" ? "mine-title" : "");
  const [renamed, setRenamed] = useState<{ readonly from: string; readonly to: string }>();
  const [error, setError] = useState("");
  const undo = async ({ from, to }: NonNullable<typeof renamed>) => {
    const person = office.people.get(to);
    const result = await change(person === undefined ? [] : renameChanges(person, from));
    setError(result.ok ? "" : errorText(result, texts));
    setRenamed(undefined);
  };
  const people = sortedPeople(office);
  const unknown = countUnknownDevices(office);
  const inside = people.filter((person) => person.in).length;
  return (
    <>
      <section aria-labelledby="people-title">
        <div class="title">
          <h2 id="people-title">{texts.whosIn}</h2>
          <p class="muted">
            {texts.peopleIn(inside)}
            {unknown > 0 && ` · ${texts.unknownDevices(unknown)}`}
          </p>
        </div>
        {people.length === 0 && <p class="empty">{texts.noPhones}</p>}
        <ul class="people">
          {people.map((person) => (
            <Person
              key={person.person}
              person={person}
              renamed={(from, to) => setRenamed({ from, to })}
            />
          ))}
        </ul>
        <p role="status">
          {error}
          {renamed !== undefined && (
            <>
              {texts.personRenamed(renamed.from, renamed.to)}{" "}
              <SmallButton onClick={() => void undo(renamed)}>{texts.undo}</SmallButton>
            </>
          )}
        </p>
      </section>
      <div class="people-panels">
        {/* Looks for the phone's owner again after a change of names. */}
        <MyPhone
          key={renamed?.to}
          people={people.map(({ person }) => person)}
          isWanted={part === "register"}
        />
      </div>
    </>
  );
}

function Person(props: ComponentProps<typeof RenamePerson>) {
  const { person } = props;
  const { texts, format } = useLocale();
  const { room } = person;
  const time = person.since === null ? "" : format.clock(person.since);
  return (
    <li class={person.in ? "in" : "out"}>
      <Initials name={person.person} />
      <div>
        <h3>{person.person}</h3>
        <p class="muted">
          {person.in && <b class="state">● {texts.isIn}</b>}
          {!person.in && <span>○ {texts.isOut}</span>}
          {time !== "" && ` · ${person.in ? texts.since(time) : texts.lastSeen(time)}`}
          {person.since === null && ` · ${texts.neverSeen}`}
          {room !== undefined && person.in && ` · ${roomName(room)}`}
        </p>
        {person.devices.map(
          ({ mac, shared }) =>
            shared && (
              <p key={mac} class="note poor">
                ⚠ {texts.sharedDevice(mac)}
              </p>
            ),
        )}
      </div>
      <RenamePerson {...props} />
    </li>
  );
}
