// Connects the filters from a sensor's settings into a chain. A chain has no timers of its own, so
// its owner has to call `tick` to collect delayed values.

import type { Millis } from "#base/time/time";
import { type FilterSpec, heartbeatOf } from "./filter-spec.ts";
import * as stages from "./filter-stages.ts";
import { delayed, type FilterStage, settle } from "./filter-stages.ts";

/** The filters of one sensor and kind. `nowMs` is monotonic. */
export interface FilterChain {
  /** Returns the value to report, if there is one. Ignores NaN and infinities. */
  input(value: number, nowMs: Millis): number | undefined;
  /** Call it at `dueMs`. Returns the value to report, if there is one. */
  tick(nowMs: Millis): number | undefined;
  /** Makes the next value a heartbeat, so that it is reported even if it is the same. */
  requestHeartbeat(): void;
  /** Returns when `tick` should next be called, or undefined if no value is waiting. */
  dueMs(): Millis | undefined;
}

/**
 * Creates a chain that applies the filters in order, to values that arrive every `intervalMs`.
 *
 * Filters can hold back an unchanged value, so a "heartbeat" makes them report it at regular
 * intervals anyway. The heartbeat never uses a timer, because a dead sensor must not repeat its
 * last value. Unlike ESPHome's heartbeat, it doesn't drop the values between two beats.
 */
export function createFilterChain(specs: readonly FilterSpec[], intervalMs = 0): FilterChain {
  const chain = specs.map(createStage);
  // Starting half an interval early selects the measurement that is closest to the due time.
  const heartbeatAfterMs = heartbeatOf(specs) - intervalMs / 2;
  let reportedMs = Number.NEGATIVE_INFINITY;

  const run = (value: number | undefined, nowMs: Millis) => {
    // "heartbeat" tells the stages to pass a value on even if it hasn't changed.
    const wanted = nowMs - reportedMs < heartbeatAfterMs ? "change" : "heartbeat";
    let carried = value;
    for (const stage of chain) {
      // A stage that gets no value can still release one that it has delayed.
      carried =
        carried === undefined ? stage.idle?.(nowMs) : finite(stage.accept(carried, nowMs, wanted));
    }
    if (carried !== undefined) reportedMs = nowMs;
    return carried;
  };

  return {
    input: (value, nowMs) => {
      const clean = finite(value);
      return clean === undefined ? undefined : run(clean, nowMs);
    },
    tick: (nowMs) => run(undefined, nowMs),
    requestHeartbeat: () => {
      reportedMs = Number.NEGATIVE_INFINITY;
    },
    dueMs: () => earliestDueMs(chain),
  };
}

/** Returns undefined for NaN and infinities, and turns -0 into 0. */
function finite(value: number | undefined): number | undefined {
  if (value === undefined || !Number.isFinite(value)) return undefined;
  return value === 0 ? 0 : value;
}

function earliestDueMs(chain: readonly FilterStage[]): Millis | undefined {
  const times = chain.flatMap((stage) => stage.dueMs?.() ?? []);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Applies only the calibration filters, which are `offset`, `multiply` and `calibrate_linear`. */
export function calibrated(specs: readonly FilterSpec[], value: number): number {
  return specs.reduce((carried, spec) => calibrationOf(spec)?.(carried) ?? carried, value);
}

/** Whether a filter changes what a value means, rather than smoothing it or holding it back. */
export function isCalibration(spec: FilterSpec): boolean {
  return calibrationOf(spec) !== undefined;
}

function calibrationOf(spec: FilterSpec): ((value: number) => number) | undefined {
  if ("offset" in spec) return (value) => value + spec.offset;
  if ("multiply" in spec) return (value) => value * spec.multiply;
  return "calibrate_linear" in spec ? stages.calibrateLinear(spec.calibrate_linear) : undefined;
}

function createStage(spec: FilterSpec): FilterStage {
  const calibration = calibrationOf(spec);
  if (calibration !== undefined) return { accept: calibration };
  if ("delayed_on" in spec) return delayed({ onMs: spec.delayed_on, offMs: 0 });
  if ("delayed_off" in spec) return delayed({ onMs: 0, offMs: spec.delayed_off });
  if ("settle" in spec) return settle(spec.settle);
  if ("median" in spec) return stages.median(spec.median);
  if ("delta" in spec) return stages.delta(spec.delta);
  if ("round" in spec) return { accept: (value) => stages.rounded(value, spec.round) };
  // Only the heartbeat is left, which the chain handles itself.
  return { accept: (value) => value };
}
