import { useState } from "preact/hooks";
import { roomChange } from "../../office/rooms/changes.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import { change, errorText } from "../connection/requests.ts";
import { useLocale } from "../texts/locale.ts";

/** For administrators: whether a room can be booked, and so can count as free. */
export function Bookable({ room }: { readonly room: RoomDocument }) {
  const { texts } = useLocale();
  const [error, setError] = useState("");
  // After a quick second tap, `room` does not have the first one yet.
  const save = async ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    const result = await change([roomChange(room, { bookable: currentTarget.checked })]);
    setError(result.ok ? "" : errorText(result, texts));
  };
  return (
    <>
      <label>
        <input type="checkbox" checked={room.bookable} onChange={save} /> {texts.bookable}
      </label>
      {error !== "" && <span role="alert">{error}</span>}
    </>
  );
}
