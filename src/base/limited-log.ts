// Limits repeated log messages, so that a loose wire or a bad connection can't fill the SD card.

import { AUDIT_MESSAGE, type Log, type LogLevel } from "./log.ts";
import { HOUR_MS } from "./time/time.ts";
import type { Timers } from "./time/timers.ts";

/** How many times the same message about the same subject is written before it is held back. */
const BURST_COUNT = 5;
/** The most distinct messages that are counted separately. Any further ones share one limit. */
const MESSAGES_COUNT_MAX = 256;

interface Repetition {
  written: number;
  /** The last line that was held back, and the number of lines that were held back in total. */
  held: { readonly line: Parameters<Log["write"]>; readonly count: number } | undefined;
}

/**
 * Writes the first few repetitions of a message immediately. After that, it writes one line an
 * hour: the latest repetition, with the number of lines that it stands for.
 */
export class LimitedLog implements Log {
  private repetitions = new Map<string, Repetition>();
  /** "waiting" means that the timer for `endHour` is running. */
  private state: "idle" | "waiting" = "idle";
  private readonly log: Log;
  private readonly timers: Timers;

  constructor(log: Log, timers: Timers) {
    this.log = log;
    this.timers = timers;
  }

  write(level: LogLevel, message: string, fields: Parameters<Log["write"]>[2] = {}): void {
    // Somebody who turns on "debug" wants to see everything, and an audit trail must have no gaps.
    if (level === "debug" || message === AUDIT_MESSAGE)
      return this.log.write(level, message, fields);

    if (this.state === "idle") {
      this.state = "waiting";
      this.timers.set(HOUR_MS, () => this.endHour());
    }

    const subject = `${message} ${fields.sensor ?? fields.peer ?? fields.node ?? ""}`;
    const hasOwnLimit = this.repetitions.has(subject) || this.repetitions.size < MESSAGES_COUNT_MAX;
    // Once the map is full, all new messages share the key "".
    const key = hasOwnLimit ? subject : "";
    const repetition = this.repetitions.get(key) ?? { written: 0, held: undefined };

    // Move the message to the end of the map, so that held lines are written in the order in which
    // they happened. The last line in the log then shows the current state.
    this.repetitions.delete(key);
    this.repetitions.set(key, repetition);

    if (repetition.written < BURST_COUNT) {
      repetition.written += 1;
      return this.log.write(level, message, fields);
    }
    repetition.held = { line: [level, message, fields], count: (repetition.held?.count ?? 0) + 1 };
  }

  /** Writes the held lines. Their messages stay limited, while all other messages start afresh. */
  private endHour(): void {
    this.state = "idle";
    const ended = this.repetitions;
    this.repetitions = new Map();

    for (const [key, { held, written }] of ended) {
      if (held === undefined) continue;

      const [level, message, fields] = held.line;
      this.log.write(level, message, { ...fields, lines: held.count });
      this.repetitions.set(key, { written, held: undefined });
    }

    if (this.repetitions.size === 0) return;
    this.state = "waiting";
    this.timers.set(HOUR_MS, () => this.endHour());
  }
}
