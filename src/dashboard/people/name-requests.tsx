// Lets administrators approve or decline requests to register a phone or laptop (a "host") under an
// existing person's name. People normally prove that the name is theirs with a secret code from a
// device that is already registered. They make a request if they don't have that code.

import "./name-requests.css";
import type { HostDocument } from "#office/network/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { send, type WriteResult } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";
import { makerOf } from "./hosts.ts";
import { newCode, phonePath } from "./registration.ts";

/**
 * Assigns a host to a person, with a new random code. Because it has a code, the host receives a
 * cookie for its registration when it next opens the dashboard.
 */
export function assignHost(mac: string, person: string): Promise<WriteResult> {
  return send("PUT", phonePath(person, mac, newCode()));
}

/**
 * Whether a host can be assigned to a person. The API refuses a host whose absence raises an alert
 * (`watched`), and a MAC address that several devices use (`shared`). Pis and routers never leave
 * the network, so their owner would always be in.
 */
export function canHaveOwner({ watched, shared, node_name: pi, router }: HostDocument): boolean {
  return !watched && !shared && !router && pi === undefined;
}

/** Lists the requests that are waiting for approval. Renders nothing if there are none. */
export function NameRequests({ office }: { office: LiveOffice }) {
  const t = useTexts("people");
  const waiting = [...office.network.values()].filter((host) => host.requested_for !== undefined);
  if (waiting.length === 0) return null;

  return (
    <section class="name-requests" aria-labelledby="requests-title">
      <h3 id="requests-title">{t("requests")}</h3>
      <ul>
        {waiting.map((host) => (
          <NameRequest key={host.mac} host={host} />
        ))}
      </ul>
    </section>
  );
}

function NameRequest({ host }: { host: HostDocument }) {
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const { mac, requested_for: person } = host;
  if (person === undefined) return null;

  return (
    <li class="panel actions">
      <p>
        <b>{t("claims", { name: person })}</b>
        <br />
        <span class="note">
          {[host.ip, mac, makerOf(host, tCommon)].filter(Boolean).join(" · ")}
        </span>
        <br />
        <span class="note poor">{t("unchecked", { name: person })}</span>
      </p>
      {canHaveOwner(host) && (
        <Form
          button={t("giveTo", { name: person })}
          question={t("confirmGiving", { name: person, mac })}
          submit={() => assignHost(mac, person)}
        />
      )}
      <Form
        isMinor
        button={t("decline")}
        submit={() => send("DELETE", `/v1/network/${mac}/request`)}
      />
    </li>
  );
}
