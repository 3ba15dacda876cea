// A passage is a door counter's report that people have entered or left a room.

/**
 * The people who have just passed a door. Both counts are 0 if a sensor only announces its door.
 */
export interface Passage {
  /** The sensor's name, without the node's name. */
  readonly sensor: string;
  /** The room behind the door, if it is not the node's own room. */
  readonly room?: string;
  readonly ins: number;
  readonly outs: number;
}

export type PassageDirection = "in" | "out";

/** The most people in a single passage. It is large enough for a school class. */
export const PASSING_COUNT_MAX = 100;

/** Returns a passage's counts, or undefined unless `count` is from 1 to `PASSING_COUNT_MAX`. */
export function passageCounts(
  direction: PassageDirection,
  count: number,
): Pick<Passage, "ins" | "outs"> | undefined {
  if (!Number.isInteger(count) || count < 1 || count > PASSING_COUNT_MAX) return undefined;
  return direction === "in" ? { ins: count, outs: 0 } : { ins: 0, outs: count };
}
