import { useState } from "preact/hooks";
import { linkUrl } from "#api/client/keys";
import { removeLink } from "#api/client/leaving";
import { DAY_MS } from "#base/time/time";
import type { LinkDocument } from "#office/access/schemas";
import { lastingUrl } from "#office/status/shared/lasting-url";
import type { LiveOffice } from "../connection/office.ts";
import { administer } from "../connection/requests.ts";
import {
  Choice,
  Copyable,
  type Fields,
  Form,
  QrCode,
  useAccessTexts,
  useDocument,
} from "../forms/forms.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

const DAYS = [30, 1, 7, 365];

interface Props {
  readonly office: LiveOffice;
  /** Names the Pis that are out of contact. Empty if there are none. */
  readonly warning: string;
}

/** The links of colleagues, wall screens and scripts, and the form that makes one. */
export function Links({ office, warning }: Props) {
  const { texts, format } = useLocale();
  const words = useAccessTexts();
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
    words.roles[role],
    room && roomName(room),
    floor && texts.floor(floor),
    ends === null ? words.noEnd : isEnded ? words.ended : words.until(format.date(ends)),
    words.madeBy(by),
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
              button={words.revoke}
              question={`${warning}\n\n${words.revokeLink(link.name)}`.trim()}
              submit={() => administer((session) => removeLink(session, link.key).then(setLost))}
            />
            {link.key === made?.id && (
              <div role="status">
                <p>{words.shownOnce}</p>
                <Copyable text={made.url} />
                <QrCode text={made.url} />
              </div>
            )}
          </li>
        ))}
      </ul>
      {lost.length > 0 && <p role="status">{words.changesLost(lost.length)}</p>}
      <details key={made?.id}>
        <summary class="small">{words.addLink}</summary>
        <Form button={words.createLink} submit={create}>
          <label>
            {words.linkFor}
            <input name="name" maxLength={NAME_LENGTH_MAX} autocomplete="off" required />
          </label>
          <Choice label={words.role} name="role" options={Object.entries(words.roles)} />
          <Choice
            label={words.place}
            name="place"
            options={[
              ["{}", texts.allRooms],
              ...floors.map((floor) => [JSON.stringify({ floor }), texts.floor(floor)] as const),
              ...rooms.map(({ room }) => [JSON.stringify({ room }), roomName(room)] as const),
            ]}
          />
          <Choice
            label={words.validFor}
            name="days"
            options={[
              ...DAYS.map((days) => [`${days}`, words.days(days)] as const),
              ["", words.noEnd],
            ]}
          />
        </Form>
      </details>
    </>
  );
}
