import type { Millis } from "../time/time.ts";
import type { Kind } from "./kind.ts";
import type { Rhythm } from "./rhythm.ts";

/** A filtered value from a sensor of this node. Booleans are 1 and 0. */
export interface Reading {
  /** The sensor's name, without that of its node. */
  readonly sensor: string;
  readonly kind: Kind;
  readonly value: number;
  /** The room, if it is not the node's own room. */
  readonly room?: string;
  /** Whether the value is simulated rather than measured. */
  readonly simulated: boolean;
  /**
   * Longest normal pause between two readings. After a few of these, a reading is stale. 0: it is
   * stale now, because its sensor has since been silent, or given only impossible values.
   */
  readonly everyMs: Millis;
  /** Time since the measurement. Missing: 0. */
  readonly ageMs?: Millis;
  /** The sensor hasn't just sent it: a Pi or a broker repeats it. This only matters for leaks. */
  readonly isCached?: true;
  /** For a count that is sent only when somebody passes a door. */
  readonly isPassage?: true;
  /** Only a value from a script or a board has this. */
  readonly sending?: Sending | undefined;
}

/** The known facts about the sender of a value. */
export interface Sending extends Rhythm {
  /** The age of the value from which it is a problem that no newer one came. Missing: never. */
  readonly overdueMs?: Millis | undefined;
}

/** The longest name that people can give to a device. */
export const DEVICE_NAME_LENGTH_MAX = 40;
export const NAME_LENGTH_MAX = 63;
/** Names of sensors and nodes, and keys of rooms, for URLs, metric labels and stored data. */
export const NAME_PATTERN = /^[a-z0-9](?:[a-z0-9._-]{0,61}[a-z0-9])?$/;

export function isName(text: string): boolean {
  return NAME_PATTERN.test(text);
}
