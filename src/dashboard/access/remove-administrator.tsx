import { useEffect, useState } from "preact/hooks";
import { type Leaving, previewLeaving, removeAdministrator } from "#api/client/leaving";
import { shortId } from "#base/id";
import type { DeviceDocument } from "#office/devices/schemas";
import { administer, errorText, type WriteResult } from "../connection/requests.ts";
import { type Fields, Form, useAccessTexts, useDocument } from "../forms/forms.tsx";
import { settingsTexts } from "../forms/settings-texts.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { settingTitle } from "./log.tsx";

interface Props {
  readonly person: { readonly name: string; readonly key: string };
  close(message?: string): void;
}

/** Shows what ends with an administrator, lets the owner keep links, and removes her. */
export function RemoveAdministrator({ person: { name, key }, close }: Props) {
  const locale = useLocale();
  const { texts } = locale;
  const words = useAccessTexts();
  const devices = useDocument<DeviceDocument[]>("/v1/devices");
  const [found, setFound] = useState<WriteResult<Leaving>>();
  useEffect(() => {
    void administer((session) => previewLeaving(session, key)).then(setFound);
  }, [key]);
  if (found?.ok === false) return <p role="status">{errorText(found, texts)}</p>;
  if (found === undefined) return <p role="status">{texts.loading}</p>;

  const { links, pis } = found.document;
  const trusted = pis.filter(({ isSuspect }) => !isSuspect).map((one) => one.name);
  const suspect = pis.filter(({ isSuspect }) => isSuspect);
  const secrets = found.document.secrets.map((secret) => {
    const [table, id = ""] = secret.split("/");
    if (table === "setting") return settingTitle(id, settingsTexts(locale));
    if (table === "calendar") return words.calendarOf(roomName(id));
    return words.passwordOf(devices?.find((one) => one.id === id)?.name ?? id);
  });
  const changeSecrets = secrets.length > 0 && words.changeSecrets(name, secrets.join("; "));

  const submit = (kept: Fields) =>
    administer(async (session) => {
      const { endedLinks, lost } = await removeAdministrator(
        session,
        found.document,
        Object.keys(kept),
      );
      const sentences = [
        words.isRemoved(name),
        endedLinks.length > 0 && words.linksStopped(endedLinks.map((one) => one.name).join(", ")),
        lost.length > 0 && words.changesLost(lost.length),
        changeSecrets,
        words.endSsh(name),
      ];
      close(sentences.filter(Boolean).join(" "));
    });
  return (
    <Form button={`${words.remove} ${name}`} submit={submit} cancel={() => close()}>
      <p>{words.whatStays(name)}</p>
      {links.length > 0 && <p>{words.linksStop(name)}</p>}
      {links.map((link) => (
        <Keep key={link.key} id={link.key} text={`${link.name} · ${words.roles[link.role]}`} />
      ))}
      {trusted.length > 0 && <p>{words.addedPis(name, trusted.join(", "))}</p>}
      {suspect.length > 0 && <p>{words.suspectPis}</p>}
      {suspect.map((pi) => (
        <Keep key={pi.id} id={pi.id} text={`${pi.name} · ${shortId(pi.id)}`} />
      ))}
      {changeSecrets && <p>{changeSecrets}</p>}
    </Form>
  );
}

function Keep({ id, text }: { readonly id: string; readonly text: string }) {
  return (
    <label class="tick">
      <input type="checkbox" name={id} />
      <span>{text}</span>
    </label>
  );
}
