// Names a room that a setting refers to. The setting stays when its room is deleted.

import { roomKey } from "#base/text/room-name";
import type { LiveOffice } from "../connection/office.ts";
import { roomName } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";

/** Returns the room's name, or a text such as "Lab (missing)" if the office has no such room. */
export function storedRoomName(room: string, { rooms }: LiveOffice, t: Locale["t"]): string {
  const key = [room, roomKey(room)].find((candidate) => rooms.has(candidate));
  return key === undefined ? t("missing", { name: roomName(room) }) : roomName(key);
}
