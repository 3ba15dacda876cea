import { nameKey } from "#mesh/tables/keys";
import { register } from "#mesh/tables/register";
import { decidesOnRoomUsers, roomUser } from "#office/rooms/tables";
import { noteText } from "./schemas.ts";

/** The note of each room. Administrators and the links for that room may write it. */
export const noteTable = register({
  name: "note",
  key: nameKey,
  schema: noteText,
  writers: {
    dependsOn: decidesOnRoomUsers,
    author: (replica, signer, { key }) => roomUser(replica, signer, key),
  },
  example: { key: "lab", value: "Wet paint" },
  lists: ["notes"],
});
