// For administrators: the one place where a room is added, changed and deleted.

import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { deletesLink, fetchContactWarning } from "#api/client/out-of-contact";
import type { Change } from "#base/change";
import { isRoomName, PLACE_LENGTH_MAX, ROOM_NAME_LENGTH_MAX } from "#base/text/room-name";
import { calendarChange } from "#office/calendars/changes";
import type { FeedCheckDocument } from "#office/calendars/schemas";
import type { RoomChangesDocument, RoomDocument } from "#office/rooms/schemas";
import { deviceHref, piHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { change, errorText, type FailedRequest, send, withEdits } from "../connection/requests.ts";
import { focusOnOpen, SecondaryButton, SmallButton, submitting } from "../parts/controls.tsx";
import { compareNames, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import "./room-panel.css";

const CONFLICT = 409;
const ADDRESS_LENGTH_MAX = 2_000;

interface Props {
  readonly office: LiveOffice;
  /** Undefined: a new room. */
  readonly room: RoomDocument | undefined;
  close(): void;
}

/** The fields that somebody has edited. Only these are saved, so others keep a newer value. */
interface Edited {
  readonly name?: string;
  readonly floor?: string;
  readonly bookable?: boolean;
}

export function RoomPanel({ office, room, close }: Props) {
  const tCommon = useTexts("common");
  const t = useTexts("room-panel");
  const [edited, setEdited] = useState<Edited>({});
  const [address, setAddress] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [status, setStatus] = useState("");
  const [error, setError] = useState("");
  const { name = room ? roomName(room.room) : "", floor = room?.floor ?? "" } = edited;
  const hasCalendar = room !== undefined && office.bookings.has(room.room);
  const floors = new Set([...office.rooms.values()].flatMap((one) => one.floor ?? []));

  const fail = (failed: FailedRequest) => {
    const isTaken = failed.status === CONFLICT && failed.errors?.[0]?.place.at(-1) === "name";
    setStatus("");
    setError(isTaken ? t("nameTaken", { name: name.trim() }) : errorText(failed, tCommon));
  };

  const store = async () => {
    if (!isRoomName(name.trim())) return setError(t("badName"));

    // The Pi tries an address before it is saved, and never shows it again.
    const feed = address.trim();
    setStatus(feed && t("reading"));
    const read = feed ? await send("POST", "/v1/calendars/check", { address: feed }) : undefined;
    if (read?.ok === false) return fail(read);

    const wanted = await changesFor(room, edited);
    if ("status" in wanted) return fail(wanted);

    const changes = withCalendar(wanted, feed);
    const result = changes.length > 0 ? await change(changes) : undefined;
    if (result?.ok === false) return fail(result);
    if (read === undefined || room === undefined) return close();

    const { bookings, skipped } = read.document as FeedCheckDocument;
    setStatus(
      `${t("found", { count: bookings })} ${skipped > 0 ? t("skipped", { count: skipped }) : ""}`,
    );
    setAddress("");
  };

  const save = async () => {
    if (isBusy) return;
    setError("");
    setBusy(true);
    await store();
    setBusy(false);
  };

  const removeCalendar = async (key: string) => {
    const result = await change([calendarChange(key, undefined)]);
    if (result.ok) setStatus("");
    else fail(result);
  };

  return (
    <section class="panel room-panel" aria-labelledby="room-panel-title">
      <h3 id="room-panel-title">{room ? t("settings") : t("newRoom")}</h3>
      <form onSubmit={submitting(save)} onInput={() => setError("")}>
        <div>
          <label for="room-name">{tCommon("name")}</label>
          <input
            id="room-name"
            ref={focusOnOpen}
            value={name}
            maxLength={ROOM_NAME_LENGTH_MAX}
            dir="auto"
            autocomplete="off"
            required
            onInput={(event) => setEdited({ ...edited, name: event.currentTarget.value })}
          />
        </div>
        <div>
          <label for="room-floor">{tCommon("floorLabel")}</label>
          <input
            id="room-floor"
            value={floor}
            maxLength={PLACE_LENGTH_MAX}
            list="room-floors"
            autocomplete="off"
            onInput={(event) => setEdited({ ...edited, floor: event.currentTarget.value })}
          />
          <datalist id="room-floors">
            {[...floors].sort(compareNames).map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
          {floors.size < 2 && <p class="note">{t("floorHint")}</p>}
        </div>
        <div class="wide">
          <label>
            <input
              type="checkbox"
              checked={edited.bookable ?? room?.bookable ?? true}
              onChange={(event) => setEdited({ ...edited, bookable: event.currentTarget.checked })}
            />{" "}
            {t("bookable")}
          </label>
          <p class="note">{t("bookableHint")}</p>
        </div>
        <div class="wide">
          <label for="room-calendar">{t("calendar")}</label>
          <input
            id="room-calendar"
            value={address}
            maxLength={ADDRESS_LENGTH_MAX}
            placeholder="https://"
            inputMode="url"
            autocomplete="off"
            aria-describedby="room-calendar-hint"
            onInput={(event) => setAddress(event.currentTarget.value)}
          />
          <p class="note" id="room-calendar-hint">
            {hasCalendar ? t("calendarIsSet") : t("calendarHint")}
          </p>
          {hasCalendar && (
            <SmallButton onClick={() => removeCalendar(room.room)}>
              {t("removeCalendar")}
            </SmallButton>
          )}
        </div>
        {error !== "" && (
          <p class="wide" role="alert">
            {error}
          </p>
        )}
        <p class="wide actions">
          <button type="submit" aria-busy={isBusy}>
            {room ? tCommon("save") : t("add")}
          </button>
          <SecondaryButton onClick={close}>{tCommon("close")}</SecondaryButton>
          <span role="status">{status}</span>
        </p>
      </form>
      {room && <DeleteRoom room={room.room} />}
    </section>
  );
}

/** The changes that save the fields of a room, or that add a new one. */
async function changesFor(
  room: RoomDocument | undefined,
  { name, floor, bookable }: Edited,
): Promise<RoomChangesDocument | FailedRequest> {
  const fields = { name: name?.trim(), floor: floor?.trim(), bookable };
  if (room !== undefined && (name ?? floor ?? bookable) === undefined) {
    return { room: room.room, changes: [] };
  }

  const result = await withEdits(async (session, client) =>
    room === undefined
      ? client.roomAddition(session, { ...fields, name: fields.name ?? "" })
      : { room: room.room, changes: [await client.roomEdit(session, room, fields)] },
  );
  return result.ok ? result.document : result;
}

/** The new address takes the place of a change that clears the calendar of an earlier room. */
function withCalendar({ room, changes }: RoomChangesDocument, address: string): readonly Change[] {
  if (address === "") return changes;

  const calendar = calendarChange(room, address);
  return [...changes.filter(({ key }) => key !== calendar.key), calendar];
}

/** Asks the Pi first, so that nobody confirms a deletion which is then refused. */
function DeleteRoom({ room }: { readonly room: string }) {
  const { settings } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("room-panel");
  const [failed, setFailed] = useState<FailedRequest>();
  const inside = (failed?.status === CONFLICT && failed.errors) || [];

  const remove = async () => {
    const listed = await withEdits(async (session, client) => {
      const deletion = await client.roomDeletion(session, room);
      const warning = deletesLink(deletion.changes)
        ? await fetchContactWarning(session, settings.language)
        : "";
      return { ...deletion, warning };
    });
    setFailed(listed.ok ? undefined : listed);
    if (!listed.ok) return;

    const question = t("deleteQuestion", { room: roomName(listed.document.room) });
    if (!confirm(`${listed.document.warning}\n\n${question}`.trim())) return;

    const result = await change(listed.document.changes);
    if (result.ok) location.hash = "#/";
    else setFailed(result);
  };

  return (
    <div class="delete-room">
      <p class="actions">
        <SmallButton onClick={remove}>{t("delete")}</SmallButton>
        <span class="note">{t("deleteHint")}</span>
      </p>
      {failed && (
        <p role="alert">
          {inside.length > 0 ? t("notEmpty", { room: roomName(room) }) : errorText(failed, tCommon)}
          {inside.map(({ place: [table, id = ""], detail }, at) => (
            <Fragment key={id}>
              {at === 0 ? " " : ", "}
              <a href={table === "pi" ? piHref(id) : deviceHref(id)}>{detail}</a>
            </Fragment>
          ))}
        </p>
      )}
    </div>
  );
}
