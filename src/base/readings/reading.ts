// The form in which a node's sensors pass their readings to the rest of the program, and the rules
// for the names of sensors.

import type { Diagnosis } from "../problems/diagnosis.ts";
import type { Millis } from "../time/time.ts";
import type { Kind } from "./kind.ts";
import type { Pauses } from "./pauses.ts";

/** A filtered value from a sensor of this node. Booleans are 1 and 0. */
export interface Reading {
  /** The sensor's name, without the node's name. */
  readonly sensor: string;
  readonly kind: Kind;
  readonly value: number;
  /** The value before the user's calibration offset was added. Only set if there is an offset. */
  readonly uncorrected?: number | undefined;
  /** The room, if it is not the node's own room. */
  readonly room?: string;
  /** Whether the value is simulated rather than measured. */
  readonly simulated: boolean;
  /**
   * The longest normal interval between two readings. The reading becomes stale after about two
   * intervals (see `freshMs`). 0 means that it is already stale, because the sensor has since been
   * silent or has only given impossible values.
   */
  readonly everyMs: Millis;
  /** The time since the measurement. The default is 0. */
  readonly ageMs?: Millis;
  /** The Unix time that its sender gave a leak state, even if that lies in the future. */
  readonly ownTimeMs?: Millis | undefined;
  /** Set if a Pi or a broker is repeating an earlier value. This only matters for leaks. */
  readonly isCached?: true;
  /** Set for a count that is only sent when someone passes through a door. */
  readonly isPassage?: true;
  /** Why the driver couldn't read the value, which is then NaN. */
  readonly unreadable?: Diagnosis;
  /** Only set for a sensor that decides for itself when to send. */
  readonly pauses?: Pauses | undefined;
  /** For such a sensor, the age at which the lack of a newer value is a problem, or Infinity. */
  readonly overdueMs?: Millis | undefined;
  /** Identifies the settings that the value was read with. The office adds it after the driver. */
  readonly settingsHash?: number | undefined;
}

/** The longest name that people can give to a device. */
export const DEVICE_NAME_LENGTH_MAX = 40;
export const NAME_LENGTH_MAX = 63;
/** The form of sensor names, node names and room keys, as used in URLs, metrics and storage. */
export const NAME_PATTERN = /^[a-z0-9](?:[a-z0-9._-]{0,61}[a-z0-9])?$/;

export function isName(text: string): boolean {
  return NAME_PATTERN.test(text);
}
