import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import type { Discomfort } from "#config/shared/comfort-range";
import type { RoomDocument } from "#office/rooms/schemas";

type RoomLook = "silent" | Discomfort | "other";

/** The kind of reading that causes each discomfort. */
const CAUSES = { stuffy: "co2", warm: "temperature", cold: "temperature" } as const;

/** How to draw a room with these problems. Undefined if it is fine. */
export function lookOf(room: RoomDocument, problems: readonly Problem[]): RoomLook | undefined {
  if (problems.some((one) => isOfType(one, "room-silent"))) return "silent";
  return room.out_of_range[0] ?? (problems.some(isSerious) ? "other" : undefined);
}

/** The way in which one of a room's readings is out of range. Undefined if it isn't. */
export function findDiscomfort(room: RoomDocument, kind: string): Discomfort | undefined {
  return room.out_of_range.find((discomfort) => CAUSES[discomfort] === kind);
}

/** The problems that a room has to name, because its values don't show them. */
export function withoutLook<T extends Problem>(problems: readonly T[]): readonly T[] {
  return problems.filter((one) => !isOfType(one, "reading-stale", "room-silent"));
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
