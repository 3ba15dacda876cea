import { useState } from "preact/hooks";
import { roomChange } from "../../office/rooms/changes.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import { change, errorText } from "../connection/requests.ts";
import { useLocale } from "../texts/locale.ts";

/** For administrators: whether a room can be booked, and so can count as free. */
export function Bookable({ room }: { readonly room: RoomDocument }) {
  const { texts } = useLocale();
  const [error, setError] = useState("");
  const toggle = async () => {
    const result = await change([roomChange(room, { bookable: !room.bookable })]);
    setError(result.ok ? "" : errorText(result, texts));
  };
  return (
    <>
      <label>
        <input type="checkbox" checked={room.bookable} onChange={toggle} /> {texts.bookable}
      </label>
      {error !== "" && <span role="alert">{error}</span>}
    </>
  );
}
