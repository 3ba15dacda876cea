// The interface to a Bluetooth receiver. `bluez.ts` implements it on Linux, and tests use a fake.

import type { Diagnosis } from "#base/problems/diagnosis";
import type { Millis } from "#base/time/time";
import type { Advertisement } from "./advertisement.ts";

export interface RadioListener {
  /**
   * Called for each new packet. An unchanged packet is repeated about every 30 s while in range.
   */
  hear(advertisement: Advertisement): void;
  /** Called with a one-line message that says what to do. The radio retries automatically. */
  fail(problem: Diagnosis): void;
}

/** A Bluetooth receiver. Its methods never throw. */
export interface Radio {
  /**
   * True if the radio used to hear sensors, and resetting its adapter hasn't brought any of them
   * back. This isn't a failure in itself, because some sensors are quiet for days.
   */
  readonly isSilentAfterReset?: boolean;
  /**
   * Adds a listener, and returns a function that removes it. The radio scans passively for as long
   * as it has listeners.
   */
  listen(listener: RadioListener): () => void;
  /**
   * Also requests scan responses for the next `forMs`, provided that there is a listener. Use this
   * sparingly, because it drains the senders' batteries.
   */
  scanActively(forMs: Millis): void;
}
