import { useEffect, useState } from "preact/hooks";
import { type Leaving, previewLeaving, removeAdministrator } from "#api/client/leaving";
import { shortId } from "#base/id";
import type { DeviceDocument } from "#office/devices/schemas";
import { administer, errorText, type WriteResult } from "../connection/requests.ts";
import { type Fields, Form, useDocument } from "../forms/forms.tsx";
import { settingsTexts } from "../forms/settings-texts.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

interface Props {
  readonly person: { readonly name: string; readonly key: string };
  close(message?: string): void;
}

/** Shows what ends with an administrator, lets the owner keep links, and removes her. */
export function RemoveAdministrator({ person: { name, key }, close }: Props) {
  const locale = useLocale();
  const { t: tCommon } = locale;
  const t = useTexts("access");
  const devices = useDocument<DeviceDocument[]>("/v1/devices");
  const [found, setFound] = useState<WriteResult<Leaving>>();
  useEffect(() => {
    void administer((session) => previewLeaving(session, key)).then(setFound);
  }, [key]);
  if (found?.ok === false) return <p role="status">{errorText(found, tCommon)}</p>;
  if (found === undefined) return <p role="status">{tCommon("loading")}</p>;

  const { links, pis } = found.document;
  const trusted = pis.filter(({ isSuspect }) => !isSuspect).map((one) => one.name);
  const suspect = pis.filter(({ isSuspect }) => isSuspect);
  const secrets = found.document.secrets.map((secret) => {
    const [table, id = ""] = secret.split("/");
    if (table === "setting") return settingsTexts(locale).names.fullTitle(id);
    if (table === "calendar") return t("calendarOf", { room: roomName(id) });
    return t("passwordOf", { device: devices?.find((one) => one.id === id)?.name ?? id });
  });
  const changeSecrets =
    secrets.length > 0 && t("changeSecrets", { name, secrets: secrets.join("; ") });

  const submit = (kept: Fields) =>
    administer(async (session) => {
      const { endedLinks, lost } = await removeAdministrator(
        session,
        found.document,
        Object.keys(kept),
      );
      const sentences = [
        t("isRemoved", { name }),
        endedLinks.length > 0 &&
          t("linksStopped", { links: endedLinks.map((one) => one.name).join(", ") }),
        lost.length > 0 && t("changesLost", { count: lost.length }),
        changeSecrets,
        t("endSsh", { name }),
      ];
      close(sentences.filter(Boolean).join(" "));
    });
  return (
    <Form button={`${t("remove")} ${name}`} submit={submit} cancel={() => close()}>
      <p>{t("whatStays", { name })}</p>
      {links.length > 0 && <p>{t("linksStop", { name })}</p>}
      {links.map((link) => (
        <Keep key={link.key} id={link.key} text={`${link.name} · ${t(`roles.${link.role}`)}`} />
      ))}
      {trusted.length > 0 && <p>{t("addedPis", { name, pis: trusted.join(", ") })}</p>}
      {suspect.length > 0 && <p>{t("suspectPis")}</p>}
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
