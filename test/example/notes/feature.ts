import * as v from "valibot";
import type { Feature, FeatureContext } from "../../../src/feature/feature.ts";
import { roomParameter } from "../../../src/feature/fields.ts";
import { liveList } from "../../../src/feature/live-list.ts";
import { operation } from "../../../src/feature/operation.ts";
import { roomsFeature } from "../../../src/office/rooms/feature.ts";
import { knownRoom } from "../../../src/office/rooms/room-of-request.ts";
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
