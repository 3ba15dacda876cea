import { useId, useState } from "preact/hooks";
import { HOST_NAME_LENGTH_MAX, type HostDocument } from "#office/network/schemas";
import { send, type WriteResult } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { canHaveOwner, giveHost } from "../people/name-requests.tsx";
import { knownName, phonePath } from "../people/registration.ts";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly host: HostDocument;
  /** The names of all registered people. */
  readonly people: readonly string[];
  close(): void;
}

/** Lets an administrator name a host, watch it, and say whose it is. */
export function HostForms({ host, people, close }: Props) {
  const tCommon = useTexts("common");
  const t = useTexts("network");
  const listId = useId();
  const { mac, person } = host;
  const [name, setName] = useState(host.name ?? "");
  const [isWatched, setWatched] = useState(host.watched === true);

  const closing = async (request: Promise<WriteResult>) => {
    const result = await request;
    if (result.ok) close();
    return result;
  };
  const saveLabel = () => {
    const label = { name, ...(isWatched && person === undefined && { watched: true }) };
    const path = `/v1/network/${mac}`;
    return closing(name.trim() === "" ? send("DELETE", path) : send("PUT", path, label));
  };
  const give = ({ owner = "" }) => closing(giveHost(mac, knownName(owner, people) ?? owner));
  return (
    <div class="host-forms">
      <Form button={tCommon("save")} submit={saveLabel}>
        <label>
          {t("hostName")}
          <input
            value={name}
            placeholder={t("nameExample")}
            maxLength={HOST_NAME_LENGTH_MAX}
            autocomplete="off"
            required={isWatched}
            pattern={isWatched ? ".*\\S.*" : undefined}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        {person === undefined && (
          <label class="tick">
            <input
              type="checkbox"
              checked={isWatched}
              onChange={(event) => setWatched(event.currentTarget.checked)}
            />
            {t("watch")}
          </label>
        )}
      </Form>
      {person !== undefined && (
        <Form
          button={t("takeFrom", { name: person })}
          question={t("confirmTaking", { name: person })}
          submit={() => closing(send("DELETE", phonePath(person, mac)))}
        >
          <p class="muted">{t("belongsTo", { name: person })}</p>
        </Form>
      )}
      {person === undefined && canHaveOwner(host) && (
        <Form button={t("give")} submit={give}>
          <label>
            {t("owner")}
            <input
              name="owner"
              list={listId}
              placeholder={t("ownerHelp")}
              maxLength={NAME_LENGTH_MAX}
              autocomplete="off"
              required
            />
          </label>
          <datalist id={listId}>
            {people.map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
          <p class="note">{t("givingHelp")}</p>
        </Form>
      )}
    </div>
  );
}
