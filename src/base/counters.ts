// Keeps track of things that happen too often to be logged every time.

import type { Log, LogLevel } from "./log.ts";
import type { Fault } from "./problems/fault.ts";
import { problemSentence } from "./problems/sentence.ts";
import { counter, type Metric, samplesBy } from "./service.ts";
import { type Clock, MINUTE_MS, type Millis } from "./time/time.ts";

/** The most distinct warnings that are tracked, so that a hostile peer can't fill the memory. */
const WARNINGS_MAX = 64;

/**
 * How long a reached limit is reported as a fault. This is longer than the interval between two
 * readings, so that a lasting cause is shown without interruption.
 */
const LIMIT_SHOWN_MS = 6 * MINUTE_MS;

interface Warning {
  count: number;
  loggedMs: Millis;
}

/** The node's counters, rate-limited warnings about input from outside, and reached limits. */
export class Counters {
  private readonly values = new Map<string, Map<string, number>>();
  private readonly warnings = new Map<string, Warning>();
  private readonly limits = new Map<string, { readonly fault: Fault; readonly untilMs: Millis }>();
  private readonly log: Log;
  private readonly clock: Clock;

  constructor(log: Log, clock: Clock) {
    this.log = log;
    this.clock = clock;
  }

  /** Adds to the counter `name` for one value of its label. */
  add(name: string, label: string, amount = 1): void {
    const byLabel = this.values.get(name) ?? new Map<string, number>();
    byLabel.set(label, (byLabel.get(label) ?? 0) + amount);
    this.values.set(name, byLabel);
  }

  /** Logs a problem with input from outside: at once, then once a minute with the count. */
  warn(message: string, detail: string, level: LogLevel = "warn"): void {
    const nowMs = this.clock.monotonicMs();
    const warning = this.warnings.get(message) ?? { count: 0, loggedMs: Number.NEGATIVE_INFINITY };
    warning.count += 1;

    if (nowMs - warning.loggedMs >= MINUTE_MS) {
      this.log.write(level, message, { detail, times: warning.count });
      warning.count = 0;
      warning.loggedMs = nowMs;
    }

    if (this.warnings.size < WARNINGS_MAX || this.warnings.has(message)) {
      this.warnings.set(message, warning);
    }
  }

  /** Reports that a limit has just dropped or refused something. The fault then lasts `forMs`. */
  reached(fault: Fault, forMs = LIMIT_SHOWN_MS): void {
    const name = String(fault.figures.limit ?? fault.type);
    this.warn(`a limit was reached (${name})`, problemSentence(fault, "en"));
    this.limits.set(name, { fault, untilMs: this.clock.monotonicMs() + forMs });
  }

  /** Returns a fault for each limit that was reached recently. */
  faults(): readonly Fault[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.limits.values()]
      .filter(({ untilMs }) => nowMs < untilMs)
      .map(({ fault }) => fault);
  }

  /** Returns the sum of a counter over all values of its label. */
  total(name: string): number {
    return [...(this.values.get(name)?.values() ?? [])].reduce((sum, value) => sum + value, 0);
  }

  /** Returns a counter as a Prometheus metric. `label` is the name of its label. */
  metric(name: string, label: string, help: string): Metric {
    return counter(name, help, samplesBy(label, this.values.get(name) ?? []));
  }
}
