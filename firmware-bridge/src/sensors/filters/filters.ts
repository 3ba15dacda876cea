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
  /** When `tick` can next return a value. Undefined: not before the next input. */
  dueMs(): Millis | undefined;
}

/**
 * Applies the filters in the order of the list, to values that come every `intervalMs`.
 *
 * The heartbeat is the measurement nearest to its time, never a timer: a dead sensor must not
 * repeat its last value. Unlike ESPHome's, it drops no values between two beats.
 */
export function createFilterChain(specs: readonly FilterSpec[], intervalMs = 0): FilterChain {
  const chain = specs.map(stageOf);
  const quietMs = heartbeatOf(specs) - intervalMs / 2;
  let reportedMs = Number.NEGATIVE_INFINITY;
  const run = (value: number | undefined, nowMs: Millis) => {
    const wanted = nowMs - reportedMs < quietMs ? "change" : "heartbeat";
    let carried = value;
    for (const stage of chain) {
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
    dueMs: () => earliest(chain),
  };
}

/** Removes the sign of zero. Undefined for NaN and infinities. */
function finite(value: number | undefined): number | undefined {
  if (value === undefined || !Number.isFinite(value)) return undefined;
  return value === 0 ? 0 : value;
}

function earliest(chain: readonly FilterStage[]): Millis | undefined {
  const times = chain.flatMap((stage) => stage.dueMs?.() ?? []);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Applies only the calibrating filters of a list. */
export function calibrated(specs: readonly FilterSpec[], value: number): number {
  return specs.reduce((carried, spec) => calibrationOf(spec)?.(carried) ?? carried, value);
}

function calibrationOf(spec: FilterSpec): ((value: number) => number) | undefined {
  if ("offset" in spec) return (value) => value + spec.offset;
  if ("multiply" in spec) return (value) => value * spec.multiply;
  return "calibrate_linear" in spec ? stages.calibrateLinear(spec.calibrate_linear) : undefined;
}

function stageOf(spec: FilterSpec): FilterStage {
  const calibration = calibrationOf(spec);
  if (calibration !== undefined) return { accept: calibration };
  if ("delayed_on" in spec) return delayed({ onMs: spec.delayed_on, offMs: 0 });
  if ("delayed_off" in spec) return delayed({ onMs: 0, offMs: spec.delayed_off });
  if ("settle" in spec) return settle(spec.settle);
  if ("median" in spec) return stages.median(spec.median);
  if ("delta" in spec) return stages.delta(spec.delta);
  if ("round" in spec) return { accept: (value) => stages.rounded(value, spec.round) };
  return { accept: (value) => value };
}
