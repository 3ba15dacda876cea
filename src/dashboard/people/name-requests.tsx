import type { HostDocument } from "#office/network/schemas";
import { phoneChange } from "#office/people/changes";
import type { LiveOffice } from "../connection/office.ts";
import { change, type WriteResult } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useLocale } from "../texts/locale.ts";
import { makerOf } from "./hosts.ts";
import { usePeopleTexts } from "./people-texts.ts";
import { newCode } from "./registration.ts";

/** The code is new, so that the device gets a cookie at its next visit. */
export function giveHost(mac: string, person: string): Promise<WriteResult> {
  return change([phoneChange(mac, person, newCode())]);
}

/** The Pi refuses an owner for a watched or shared host. A Pi or a router is never away. */
export function canHaveOwner({ watched, shared, pi, router }: HostDocument): boolean {
  return !watched && !shared && !router && pi === undefined;
}

/** The devices whose users wait for an administrator to give them a name. */
export function NameRequests({ office }: { office: LiveOffice }) {
  const { texts } = useLocale();
  const words = usePeopleTexts();
  const waiting = [...office.network.values()].filter((host) => host.requested_for !== undefined);
  if (waiting.length === 0) return null;
  return (
    <section class="name-requests" aria-labelledby="requests-title">
      <h2 id="requests-title">{words.requests}</h2>
      <ul>
        {waiting.map((host) => (
          <li key={host.mac} class="panel">
            <p class="note">
              {[host.ip, host.mac, makerOf(host, texts)].filter(Boolean).join(" · ")}
            </p>
            <NameRequest host={host} />
          </li>
        ))}
      </ul>
    </section>
  );
}

/** The request of one device, if it has one. Only for administrators. */
export function NameRequest({ host }: { host: HostDocument }) {
  const words = usePeopleTexts();
  const { mac, requested_for: person } = host;
  if (person === undefined) return null;
  return (
    <div class="name-request">
      <p>
        <b>{words.claims(person)}</b>
        <br />
        <span class="note poor">⚠ {words.unchecked(person)}</span>
      </p>
      {canHaveOwner(host) && (
        <Form
          button={words.giveTo(person)}
          question={words.confirmGiving(person, mac)}
          submit={() => giveHost(mac, person)}
        />
      )}
    </div>
  );
}
