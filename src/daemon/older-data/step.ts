// Defines the result of a conversion step.

import type { Result } from "#base/result";
import type { WriteRefusal } from "#base/service";

/** A step is a generator that yields the result of each write. */
export type Writes = Iterable<Result<void, WriteRefusal>>;
