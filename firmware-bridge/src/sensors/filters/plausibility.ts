import { type Fault, fault } from "../../../../src/base/problems/fault.ts";
import { isPlausible, KINDS, type Kind, UNITS } from "../../../../src/base/readings/kind.ts";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../../../../src/base/time/time.ts";

/** Says why no room can have this value. Undefined if one can. */
export function whyImpossible(kind: Kind, value: number): string | undefined {
  if (isPlausible(kind, value)) return undefined;
  const { min, max, unit } = KINDS[kind];
  const range = `from ${min} to ${max} ${UNITS[unit].symbol}`.trim();
  return `${Number(value.toPrecision(6))} is not a possible ${kind} (${range})`;
}

/** After this time without a reading, every value is believed. A guess. */
const MEMORY_MS = 10 * MINUTE_MS;

/** Refuses a single value that jumps. Two similar values in a row are believed. */
export function createSpikeGate(kind: Kind): (value: number, nowMs: Millis) => boolean {
  const { jumpMax } = KINDS[kind];
  let last: { readonly value: number; readonly atMs: Millis } | undefined;
  let suspect: number | undefined;
  return (value, nowMs) => {
    const isNear = (other: number | undefined) =>
      other !== undefined && jumpMax !== undefined && Math.abs(value - other) <= jumpMax;
    const isFresh = last !== undefined && nowMs - last.atMs < MEMORY_MS;
    if (jumpMax !== undefined && isFresh && !isNear(last?.value) && !isNear(suspect)) {
      suspect = value;
      return false;
    }
    last = { value, atMs: nowMs };
    suspect = undefined;
    return true;
  };
}

/** Within a day, the value in a room must change. A guess. */
export const STUCK_MS = 24 * HOUR_MS;

export function stuckFault(kind: Kind, value: number): Fault {
  return fault("sensor-stuck", { kind, value, stuck_s: STUCK_MS / SECOND_MS });
}

/** Detects a sensor that has shown exactly the same value for a day. */
export function createStuckDetector(kind: Kind): (value: number, nowMs: Millis) => boolean {
  let value: number | undefined;
  let sinceMs: Millis = 0;
  return (next, nowMs) => {
    if (next !== value) {
      value = next;
      sinceMs = nowMs;
    }
    return KINDS[kind].jumpMax !== undefined && nowMs - sinceMs >= STUCK_MS;
  };
}
