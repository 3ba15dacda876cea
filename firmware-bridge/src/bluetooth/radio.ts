import type { Millis } from "#base/time/time";
import type { Advertisement } from "./advertisement.ts";

export interface RadioListener {
  /** A new packet. That of a steady sender is repeated about every 30 s while it is in reach. */
  hear(advertisement: Advertisement): void;
  /** One line that says what to do. The radio tries again by itself. */
  fail(problem: string): void;
}

/** A Bluetooth receiver. Its methods never throw. */
export interface Radio {
  /** Scans passively while there is a listener. Returns the function that removes this one. */
  listen(listener: RadioListener): () => void;
  /** While there is a listener, also asks senders for scan responses. This drains batteries. */
  scanActively(forMs: Millis): void;
}
