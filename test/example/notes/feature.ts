import type { Feature, FeatureContext } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { permission } from "#feature/permission";
import { mayUseRoom } from "#office/rooms/permissions";
import { roomTable } from "#office/rooms/tables";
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
  // Deleting a room also deletes its note.
  impliedChanges: (changes) =>
    roomTable
      .writtenBy(changes)
      .filter(({ value }) => value?.deleted)
      .map(({ key: room }) => noteTable.change(room)),
  create: (context) => context,
};
