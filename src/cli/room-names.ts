import * as v from "valibot";
import { nameOfRoomKey } from "#base/text/room-name";
import { roomSchema } from "#office/rooms/schemas";
import type { Cli } from "./cli.ts";
import { emptyIfFailed } from "./client.ts";
import { roomTitle } from "./format.ts";

/** Looks up the name of a room by its key, for sentences: "Meeting room". */
export async function roomNames(cli: Cli): Promise<(key: string) => string> {
  const names = await givenNames(cli);
  return (key) => names.get(key) || nameOfRoomKey(key);
}

/** Looks up the `roomTitle` of a room by its key, for tables. */
export async function roomTitles(cli: Pick<Cli, "api">): Promise<(key: string) => string> {
  const names = await givenNames(cli);
  return (room) => roomTitle({ room, name: names.get(room) ?? "" });
}

async function givenNames(cli: Pick<Cli, "api">): Promise<ReadonlyMap<string, string>> {
  const rooms = await cli.api.get("/v1/rooms", v.array(roomSchema)).catch(emptyIfFailed);
  return new Map(rooms.map(({ room, name }) => [room, name]));
}
