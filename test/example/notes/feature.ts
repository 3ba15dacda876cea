import type { Feature, FeatureContext } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { permission } from "#feature/permission";
import { parts } from "#feature/reference";
import { mayUseRoom } from "#office/rooms/permissions";
import { allNotes, noteOperations } from "./operations.ts";
import { noteSchema } from "./schemas.ts";
import { noteTable } from "./tables.ts";

export const notesFeature: Feature<FeatureContext> = {
  tables: [noteTable],
  operations: noteOperations,
  live: [
    liveList({ name: "notes", schema: noteSchema, read: allNotes, keyOf: ({ room }) => room }),
  ],
  // API tokens may write the notes of their own rooms. Visitors may not write any.
  permissions: [
    permission(
      noteTable,
      ({ key: room }, requester, replica) =>
        requester.kind === "token" && mayUseRoom(requester, room, replica),
    ),
  ],
  // A note is a part of its room, so deleting the room also deletes the note.
  references: [parts(noteTable, ["room"], (room) => ({ room }))],
  create: (context) => context,
};
