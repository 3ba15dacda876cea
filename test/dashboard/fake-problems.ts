import type { Fault } from "../../src/base/problems/fault.ts";
import { type Problem, problemOf } from "../../src/base/problems/problem.ts";
import { nameOfRoomKey } from "../../src/base/text/room-name.ts";

/** A problem of a room, for the list of a `FakeOffice`. */
export function roomProblem(room: string, found: Fault, cause?: Problem): Problem {
  const subject = { kind: "room", id: room, name: nameOfRoomKey(room) } as const;
  return problemOf(found, { subject, room, cause: cause?.id });
}
