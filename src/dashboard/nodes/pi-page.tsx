import { useState } from "preact/hooks";
import { NAME_LENGTH_MAX } from "#base/readings/reading";
import { roomKey } from "#base/text/room-name";
import type { FindingDocument } from "#doctor/schemas";
import type { NodeDocument } from "#office/nodes/schemas";
import { roomHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { change } from "../connection/requests.ts";
import { usePolled } from "../connection/use-polled.ts";
import { DeviceList } from "../devices/device-list.tsx";
import { placed, RoomNames } from "../devices/room-choice.tsx";
import { Rename } from "../forms/rename.tsx";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { PiUpdate } from "../updates/pi-update.tsx";
import { Facts, PiState, Problems } from "./pi-list.tsx";
import { RemovePi } from "./remove-pi.tsx";

/** How often to ask for the results of the checks. A guess. */
const FINDINGS_MS = 10_000;
const SIGNS = { ok: "✓", warn: "!", fail: "✕" } as const;

interface Props {
  readonly office: LiveOffice;
  readonly pi: NodeDocument;
}

/** One Pi, found by its id or name. Any Pi can serve this page. */
export function PiPage({ office, idOrName }: { office: LiveOffice; idOrName: string }) {
  const { texts } = useLocale();
  const [removal, setRemoval] = useState("");
  const pi =
    office.nodes.get(idOrName) ?? [...office.nodes.values()].find(({ name }) => name === idOrName);
  if (pi === undefined || removal !== "") {
    return (
      <p class="empty" role="status">
        {removal || texts.noSuchPi} <a href="#/pis">{texts.allPis}</a>
      </p>
    );
  }
  return (
    <div key={pi.id} class="pi-page">
      <section aria-labelledby="pi-title">
        <div class="title">
          <a href="#/pis">‹ {texts.allPis}</a>
          <h2 id="pi-title">{pi.name}</h2>
          <PiState pi={pi} />
          <a href={roomHref(pi.room)}>{roomName(pi.room)}</a>
          <span class="muted">
            {texts.version} {pi.version}
          </span>
        </div>
        <Problems pi={pi} />
        <RenamePi office={office} pi={pi} />
      </section>
      <DeviceList office={office} pi={pi.id} />
      <PiUpdate pi={pi} />
      <Findings pi={pi} />
      <RemovePi office={office} pi={pi} removed={setRemoval} />
      <Details office={office} pi={pi} />
    </div>
  );
}

/** The name and room of a Pi. They take precedence over its configuration file. */
function RenamePi({ office, pi }: Props) {
  const { texts } = useLocale();
  const lengthMax = NAME_LENGTH_MAX;
  const save = ({ name = "", room = "" }) => {
    const place = placed(room || roomName(pi.room), office);
    const value = { name: name ? roomKey(name) : pi.name, room: place.room };
    return change([...place.changes, { key: `pi/${pi.id}`, value }]);
  };
  return (
    <>
      <Rename
        title={texts.renamePi}
        fields={[
          { key: "name", label: texts.name, value: pi.name, lengthMax },
          { key: "room", label: texts.room, value: roomName(pi.room), lengthMax, list: "rooms" },
        ]}
        save={save}
      />
      <RoomNames office={office} id="rooms" />
    </>
  );
}

/** The results of `doctor`, as the Pi last published them. */
function Findings({ pi }: Pick<Props, "pi">) {
  const { texts } = useLocale();
  const [findings] = usePolled<readonly FindingDocument[]>(`/v1/doctor/${pi.id}`, FINDINGS_MS, []);
  return (
    <section aria-labelledby="checks-title">
      <h2 id="checks-title">{texts.checks}</h2>
      <ul class="panel findings">
        {findings.map(({ check, state, says, mend }) => (
          <li key={`${check} ${says}`} class={state}>
            <span role="img" aria-label={texts.checkStates[state]}>
              {SIGNS[state]}
            </span>
            <span>
              <b>{texts.checkNames[check] ?? check}</b>: {says}
            </span>
            {mend !== undefined && <p class="muted">{mend}</p>}
          </li>
        ))}
      </ul>
      <p class="note">{pi.state === "alive" ? texts.checksHelp : texts.checksOld}</p>
    </section>
  );
}

function Details({ office: { mesh }, pi }: Props) {
  const { texts, format } = useLocale();
  const rttMs = mesh.links.find(({ id }) => id === pi.id)?.rtt_ms ?? null;
  return (
    <details class="details">
      <summary class="small">{texts.details}</summary>
      <Facts
        facts={[
          [texts.addresses, pi.api.join(", ")],
          [texts.responseTime, rttMs === null ? "" : `${format.number(rttMs, 1)} ms`],
          [texts.identity, pi.id],
        ]}
      />
    </details>
  );
}
