// Adds, changes and deletes rooms.

import * as v from "valibot";
import { ROOM_NAME_PATTERN } from "#base/text/room-name";
import { described, textParameter } from "#feature/fields";
import { type Operation, operation } from "#feature/operation";
import { roomChange } from "./changes.ts";
import type { Rooms } from "./feature.ts";
import { additionOf, deletionOf } from "./room-life.ts";
import { knownView } from "./room-of-request.ts";
import {
  newRoomBody,
  roomChangesBody,
  roomChangesSchema,
  roomDocument,
  roomSchema,
  roomSettingsBody,
} from "./schemas.ts";

/** The examples go on with the room that `POST /v1/rooms` has added. */
const ofRoom = v.object({
  room: described(textParameter("library", ROOM_NAME_PATTERN.source), "The key or name of a room."),
});
const NO_ROOM = "Unknown room.";
const NAME_TAKEN = "Another room has this name.";
const NOT_EMPTY = "A Pi or a device is in the room.";

export const roomLifeOperations: readonly Operation<Rooms>[] = [
  operation({
    at: "POST /v1/rooms",
    summary: "Add a room",
    needs: "administrator",
    body: newRoomBody,
    returns: roomSchema,
    answers: { 201: "The new room.", 409: NAME_TAKEN },
    run: async ({ body, caller }, rooms) => {
      const { room, changes } = additionOf(body, rooms);
      await caller.change(changes);
      return roomDocument(knownView(room, rooms));
    },
  }),
  operation({
    at: "PUT /v1/rooms/{room}",
    summary: 'Change a room. A missing field stays, and "" deletes a floor or a building',
    needs: "administrator",
    params: ofRoom,
    body: roomSettingsBody,
    returns: roomSchema,
    answers: { 404: NO_ROOM, 409: NAME_TAKEN },
    run: async ({ params, body, caller }, rooms) => {
      const before = roomDocument(knownView(params.room, rooms));
      await caller.change([roomChange(before, body)]);
      return roomDocument(knownView(before.room, rooms));
    },
  }),
  operation({
    at: "DELETE /v1/rooms/{room}",
    summary: "Delete a room with its targets, rules, calendar and links. Its history stays",
    needs: "administrator",
    params: ofRoom,
    answers: { 204: "Deleted.", 404: NO_ROOM, 409: NOT_EMPTY },
    run: ({ params, caller }, rooms) =>
      caller.change(deletionOf(knownView(params.room, rooms), rooms).changes),
  }),
  operation({
    at: "POST /v1/changes/room",
    summary: "The changes that add or delete a room, for you to sign. It stores nothing",
    needs: "administrator",
    body: roomChangesBody,
    returns: roomChangesSchema,
    answers: { 404: NO_ROOM, 409: `${NAME_TAKEN} Or: ${NOT_EMPTY}` },
    run: ({ body }, rooms) =>
      "add" in body
        ? additionOf(body.add, rooms)
        : deletionOf(knownView(body.delete, rooms), rooms),
  }),
];
