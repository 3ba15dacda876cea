// Classifies a room's problems, so that cards, floor plans and wall screens highlight the same
// rooms. A room's "look" is the main reason why it is highlighted.

import { isOfType } from "#base/problems/fault";
import { type Problem, withEffects } from "#base/problems/problem";
import type { Discomfort } from "#config/shared/comfort-range";
import type { RoomDocument } from "#office/rooms/schemas";

/** `silent` means that no readings arrive, and `other` stands for any other serious alert. */
type RoomLook = "silent" | Discomfort | "other";

/** The kind of reading that causes each discomfort. */
const CAUSES = { stuffy: "co2", warm: "temperature", cold: "temperature" } as const;

/** Decides how to highlight a room with these problems. Returns undefined if the room is fine. */
export function decideRoomLook(
  room: RoomDocument,
  problems: readonly Problem[],
): RoomLook | undefined {
  const own = problems.flatMap(withEffects).filter((problem) => problem.room === room.room);
  if (own.some((problem) => isOfType(problem, "room-silent"))) return "silent";
  return room.out_of_range[0] ?? (problems.some(isSerious) ? "other" : undefined);
}

/** Returns how a room's reading is outside the comfort range, or undefined if it isn't. */
export function findDiscomfort(room: RoomDocument, kind: string): Discomfort | undefined {
  return room.out_of_range.find((discomfort) => CAUSES[discomfort] === kind);
}

/** Leaves out the problems about stale readings, because the room's values already show those. */
export function withoutStaleAlerts<T extends Problem>(problems: readonly T[]): readonly T[] {
  return problems.filter((problem) => !isOfType(problem, "reading-stale", "room-silent"));
}

/** A low battery can wait for days, so lists and headlines name it after all other problems. */
export function canWait(problem: Problem): boolean {
  return isOfType(problem, "battery-low");
}

export function isCritical({ severity }: Problem): boolean {
  return severity === "critical";
}

/** Whether an alert is a warning or critical. An info alert means that nothing is broken. */
export function isSerious({ severity }: Problem): boolean {
  return severity !== "info";
}

/** Whether an alert is a rule's friendly message for the people in a room. */
export function isSuggestion(problem: Problem): boolean {
  return isOfType(problem, "rule") && !isSerious(problem);
}
