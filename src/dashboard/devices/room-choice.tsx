// Form controls for choosing a room, either by tapping an existing room or by typing a name.

import { useRef, useState } from "preact/hooks";
import { tidyName } from "#base/text/name";
import { ROOM_NAME_LENGTH_MAX, roomKey } from "#base/text/room-name";
import type { LiveOffice } from "../connection/office.ts";
import type { FieldTexts } from "../forms/conflict-dialog.tsx";
import { InputField } from "../forms/forms.tsx";
import { Suggestions } from "../parts/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

/** More buttons would fill a phone's screen. The user can type the name of any other room. */
const BUTTONS_MAX = 12;

/**
 * Returns the key of the room with this name. An unknown name is returned unchanged, and the Pi
 * then creates that room.
 */
export function roomOfName(name: string, { rooms }: LiveOffice): string {
  const keys = [...rooms.keys()];
  const exact = keys.find((key) => roomName(key) === name);
  // Also accept a name in the form of a key, such as "sales" for "Sales". If we sent that text
  // unchanged, the Pi could choose another room that was once called "Sales" and still has that
  // key.
  return exact ?? keys.find((key) => roomKey(roomName(key)) === name) ?? name;
}

/** Suggests the rooms' names in any input whose `list` attribute is this `id`. */
export function RoomNames({ office, id }: { office: LiveOffice; id: string }) {
  return (
    <Suggestions id={id} values={[...office.rooms.keys()].sort().map((key) => roomName(key))} />
  );
}

/**
 * Sets the form's `room` field to a room's name. Tapping a room also submits the form. `proposed`
 * is the key of the room that is listed first and selected initially.
 */
export function RoomChoice({ office, proposed }: { office: LiveOffice; proposed: string }) {
  const t = useTexts("devices");
  const [typed, setTyped] = useState("");
  const [tapped, setTapped] = useState(proposed);
  const rooms = [...new Set([proposed, ...[...office.rooms.keys()].sort()])].slice(0, BUTTONS_MAX);
  const field = useRef<HTMLInputElement>(null);

  const tap = (room: string) => {
    setTapped(room);
    // Set the value directly, because the form is submitted before the next render.
    if (field.current !== null) field.current.value = roomName(room);
  };

  return (
    <>
      <input ref={field} type="hidden" name="room" value={tidyName(typed) || roomName(tapped)} />
      <fieldset class="room-choice" disabled={typed !== ""}>
        <legend>{t("whichRoom")}</legend>
        {rooms.map((room) => (
          <button
            key={room}
            type={typed === "" ? "submit" : "button"}
            class={room === tapped ? undefined : "secondary"}
            onClick={() => tap(room)}
          >
            {roomName(room)}
          </button>
        ))}
      </fieldset>
      <InputField
        label={t("otherRoom")}
        list="room-names"
        maxLength={ROOM_NAME_LENGTH_MAX}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <RoomNames office={office} id="room-names" />
    </>
  );
}

/** Returns the texts with which the conflict dialog shows the name and room of a device or Pi. */
export function useNameAndRoomTexts(): FieldTexts {
  const t = useTexts("common");
  return {
    labelOf: ([field]) => (field === "room" ? t("room") : t("name")),
    textOf: ([field], value) => (field === "room" ? roomName(String(value)) : String(value)),
  };
}
