// Lets a page open the panel for editing a room. The panel's code is loaded on demand.

import { useState } from "preact/hooks";
import type { RoomDocument } from "#office/rooms/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { may, useUser } from "../connection/user.ts";
import { lazy } from "../parts/lazy.tsx";

const RoomPanel = lazy(async () => (await import("./room-panel.tsx")).RoomPanel);

/** Returns the `panel` to render and a function to `open` it. Only administrators get either. */
export function useRoomPanel(office: LiveOffice, room: RoomDocument) {
  // Store the room's key instead of a flag, so that the panel isn't open for the next room too.
  const [openKey, setOpenKey] = useState<string>();
  if (!may(useUser(), "administer")) return {};

  const isOpen = openKey === room.room;
  return {
    open: () => setOpenKey(room.room),
    panel: isOpen && <RoomPanel office={office} room={room} close={() => setOpenKey(undefined)} />,
  };
}
