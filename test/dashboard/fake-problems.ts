import type { Fault } from "#base/problems/fault";
import { type Problem, problemOf } from "#base/problems/problem";
import { nameOfRoomKey } from "#base/text/room-name";

/** A problem of a room, for a test that mocks the list of problems. */
export function roomProblem(room: string, found: Fault, cause?: Problem): Problem {
  const subject = { kind: "room", id: room, name: nameOfRoomKey(room) } as const;
  return problemOf(found, { subject, room, cause: cause?.id });
}
