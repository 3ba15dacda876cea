/** People who have just gone through a door. Both counts are 0 when a sensor reports its door. */
export interface Passage {
  /** The sensor's name, without that of its node. */
  readonly sensor: string;
  /** The room behind the door, if it is not the node's own room. */
  readonly room?: string;
  readonly ins: number;
  readonly outs: number;
}

export type PassageDirection = "in" | "out";

/** People who go through a door at once. A school class. */
export const PASSING_COUNT_MAX = 100;

/** Returns undefined if `count` is not between 1 and PASSING_COUNT_MAX. */
export function passageCounts(
  direction: PassageDirection,
  count: number,
): Pick<Passage, "ins" | "outs"> | undefined {
  if (!Number.isInteger(count) || count < 1 || count > PASSING_COUNT_MAX) return undefined;
  return direction === "in" ? { ins: count, outs: 0 } : { ins: 0, outs: count };
}
