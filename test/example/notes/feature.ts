import * as v from "valibot";
import type { Feature, FeatureContext } from "#feature/feature";
import { roomParameter } from "#feature/fields";
import { liveList } from "#feature/live-list";
import { operation } from "#feature/operation";
import { roomsFeature } from "#office/rooms/feature";
import { knownRoom } from "#office/rooms/room-of-request";
import { noteBody, noteSchema } from "./schemas.ts";
import { noteTable } from "./tables.ts";

export const notesFeature: Feature<FeatureContext> = {
  tables: [noteTable],
  operations: [
    operation({
      at: "PUT /v1/notes/{room}",
      summary: "Leave a note in a room",
      needs: "use",
      params: v.object({ room: roomParameter }),
      body: noteBody,
      run: async ({ params, body, caller, context }) => {
        const room = knownRoom(params.room, context.use(roomsFeature));
        await caller.change([{ key: noteTable.entryKey(room), value: body.text }]);
      },
    }),
  ],
  live: [
    liveList({
      name: "notes",
      schema: noteSchema,
      read: ({ replica }: FeatureContext) =>
        noteTable.rows(replica).map(({ key, value }) => ({ room: key, text: value })),
      keyOf: ({ room }) => room,
    }),
  ],
  create: (context) => context,
};
