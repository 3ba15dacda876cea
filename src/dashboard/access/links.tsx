import { useState } from "preact/hooks";
import { linkUrl } from "#api/client/keys";
import { removeLink } from "#api/client/leaving";
import { DAY_MS } from "#base/time/time";
import type { LinkDocument } from "#office/access/schemas";
import { lastingUrl } from "#office/status/shared/lasting-url";
import type { LiveOffice } from "../connection/office.ts";
import { storeLink } from "../connection/own-key.ts";
import { administer } from "../connection/requests.ts";
import { useUser } from "../connection/user.ts";
import { Choice, Copyable, type Fields, Form, QrCode, useDocument } from "../forms/forms.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { authorName } from "../texts/author-name.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

const ROLES = ["use", "view", "push"] as const;

const DAYS = [30, 1, 7, 365];
const OWN_LINK_DAYS = 30;

interface Props {
  readonly office: LiveOffice;
  /** Names the Pis that are out of contact. Empty if there are none. */
  readonly warning: string;
}

/** The links of colleagues, wall screens and scripts, and the form that makes one. */
export function Links({ office, warning }: Props) {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const links = useDocument<LinkDocument[]>("/v1/links") ?? [];
  const [made, setMade] = useState<{ readonly id: string; readonly url: string }>();
  const [lost, setLost] = useState<readonly string[]>([]);
  const rooms = [...office.rooms.values()];
  const named = new Set(rooms.flatMap(({ floor }) => floor ?? []));
  const floors = named.size > 1 ? [...named].sort() : [];
  const create = ({ name = "", role, days, place = "{}" }: Fields) =>
    administer(async (session, client) => {
      const endsMs = days === "" ? null : await client.endAfter(session, Number(days) * DAY_MS);
      const key = await client.makeLink(session, {
        name: name.trim(),
        role,
        endsMs,
        ...JSON.parse(place),
      });
      setMade({
        id: key.id,
        url: linkUrl(lastingUrl(location.origin, office.self.office_url), key),
      });
    });
  const factsOf = ({ role, room, floor, ends, is_ended: isEnded, by }: LinkDocument) => [
    t(`roles.${role}`),
    room && roomName(room),
    floor && tCommon("floor", { floor }),
    ends === null ? t("noEnd") : isEnded ? t("ended") : t("until", { date: format.date(ends) }),
    t("madeBy", { name: authorName(by, tCommon) }),
  ];
  return (
    <>
      <ul class="rows">
        {links.map((link) => (
          <li key={link.key}>
            <span>
              <b>{link.name}</b>
              <small>{factsOf(link).filter(Boolean).join(" · ")}</small>
            </span>
            <Form
              button={t("revoke")}
              question={`${warning}\n\n${t("revokeLink", { name: link.name })}`.trim()}
              submit={() => administer((session) => removeLink(session, link.key).then(setLost))}
            />
            {link.key === made?.id && (
              <div role="status">
                <p>{t("shownOnce")}</p>
                <Copyable text={made.url} />
                <QrCode text={made.url} />
              </div>
            )}
          </li>
        ))}
      </ul>
      {lost.length > 0 && <p role="status">{t("changesLost", { count: lost.length })}</p>}
      <details key={made?.id}>
        <summary class="small">{t("addLink")}</summary>
        <Form button={t("createLink")} submit={create}>
          <label>
            {t("linkFor")}
            <input name="name" maxLength={NAME_LENGTH_MAX} autocomplete="off" required />
          </label>
          <Choice
            label={t("role")}
            name="role"
            options={ROLES.map((one) => [one, t(`roles.${one}`)])}
          />
          <Choice
            label={t("place")}
            name="place"
            options={[
              ["{}", tCommon("allRooms")],
              ...floors.map(
                (floor) => [JSON.stringify({ floor }), tCommon("floor", { floor })] as const,
              ),
              ...rooms.map(({ room }) => [JSON.stringify({ room }), roomName(room)] as const),
            ]}
          />
          <Choice
            label={t("validFor")}
            name="days"
            options={[
              ...DAYS.map((days) => [`${days}`, t("days", { count: days })] as const),
              ["", t("noEnd")],
            ]}
          />
        </Form>
      </details>
      <OwnLink />
    </>
  );
}

/** A reload signs an administrator out. With a link, her browser can still switch. */
function OwnLink() {
  const t = useTexts("access");
  const tCommon = useTexts("common");
  const owner = useUser()?.you.name ?? "";
  // Under her own name, `watercooler access remove` could not tell the link from her.
  const name = tCommon("phoneOf", { owner }).slice(0, NAME_LENGTH_MAX).trim();
  const create = () =>
    administer(async (session, client) => {
      const endsMs = await client.endAfter(session, OWN_LINK_DAYS * DAY_MS);
      const key = await client.makeLink(session, { name, role: "use", endsMs });
      storeLink(key.secret);
    });
  const success = t("ownLinkMade", { days: OWN_LINK_DAYS });
  return <Form button={t("ownLink")} isMinor submit={create} success={success} />;
}
