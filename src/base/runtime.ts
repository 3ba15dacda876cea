// The dependencies that most long-running parts of a node have in common.

import type { Log } from "./log.ts";
import type { Random } from "./random.ts";
import type { Clock } from "./time/time.ts";
import type { Timers } from "./time/timers.ts";

/** Time, randomness and logging. They are passed in, so that tests can control them. */
export interface Runtime {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Log;
}
