// Detects readings that can't be trusted: impossible values, sudden spikes, and values that never
// change. `FilteredSensor` runs these checks before the filters.

import { diagnose } from "#base/problems/diagnoses";
import type { CodedDiagnosis } from "#base/problems/diagnosis";
import { type Fault, fault } from "#base/problems/fault";
import { isPlausible, KINDS, type Kind, UNITS } from "#base/readings/kind";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** Returns an explanation if the value is outside its kind's range, or undefined if it's inside. */
export function whyImpossible(kind: Kind, value: number): CodedDiagnosis | undefined {
  if (isPlausible(kind, value)) return undefined;
  return diagnoseImpossible("value-sent-impossible", kind, value);
}

/** Explains that a value, which a sensor measured or someone sent, is outside its kind's range. */
export function diagnoseImpossible(
  code: "value-impossible" | "value-sent-impossible",
  kind: Kind,
  value: number,
): CodedDiagnosis {
  const { min, max, unit } = KINDS[kind];
  const withUnit = (amount: number) =>
    `${Number(amount.toPrecision(6))} ${UNITS[unit].symbol}`.trim();
  return diagnose(code, { kind, value: withUnit(value), min, max: withUnit(max) });
}

/**
 * The timing of the spike check for each type of source.
 * - `memoryMs`: after this long without a reading, any value is accepted. A wireless sensor may
 *   only send once an hour.
 * - `echoMs`: an identical value within this time counts as the same measurement. The pvvx
 *   firmware, for example, repeats each measurement for 7.5 s.
 */
const SPIKE_TIMES = {
  chip: { memoryMs: 10 * MINUTE_MS, echoMs: 0 },
  wireless: { memoryMs: 3 * HOUR_MS, echoMs: 9 * SECOND_MS },
  program: { memoryMs: 3 * HOUR_MS, echoMs: 0 },
};

/** An "echo" is a retransmission of the preceding spike, so it doesn't confirm that spike. */
type SpikeResult = "believed" | "spike" | "echo";

/**
 * Returns a function that checks each value of one kind from one sensor for a sudden jump. A jump
 * is believed once a second, similar value confirms it, or if a temperature keeps climbing. For
 * example, 35 °C after 21 °C is a spike. The next value is believed if it is near either of them,
 * or above 35 °C. Pass `ageMs` for a value that comes from a cache.
 *
 * For sources other than chips, only the temperature is checked, because other values really do
 * jump between infrequent messages.
 */
export function createSpikeGate(
  kind: Kind,
  source: keyof typeof SPIKE_TIMES,
): (value: number, nowMs: Millis, ageMs?: Millis) => SpikeResult {
  const { jumpMax } = KINDS[kind];
  const isChecked = source === "chip" || kind === "temperature";
  if (!isChecked || jumpMax === undefined) return () => "believed";

  const { memoryMs, echoMs } = SPIKE_TIMES[source];
  let lastBelieved: { readonly value: number; readonly atMs: Millis } | undefined;
  let unconfirmedSpike: typeof lastBelieved;

  return (value, nowMs, ageMs = 0) => {
    const hasRecentValue = lastBelieved !== undefined && nowMs - lastBelieved.atMs < memoryMs;

    // A cached copy of a spike shouldn't confirm it, so a drop is dated back by its age, which
    // makes it an echo. However, a value that looks cached may simply be steady. A rise therefore
    // counts as measured now, because believing it errs on the side of stopping heaters.
    const isDrop = hasRecentValue && value < Number(lastBelieved?.value);
    const measuredMs = isDrop ? nowMs - ageMs : nowMs;
    if (
      value === unconfirmedSpike?.value &&
      Math.max(0, measuredMs - unconfirmedSpike.atMs) < echoMs
    )
      return "echo";

    const isNear = (other: typeof lastBelieved) =>
      other && Math.abs(value - other.value) <= jumpMax;
    const hasRisenTwice =
      lastBelieved &&
      unconfirmedSpike &&
      lastBelieved.value < unconfirmedSpike.value &&
      unconfirmedSpike.value < value;
    const isClimbing = kind === "temperature" && hasRisenTwice;
    if (hasRecentValue && !isNear(lastBelieved) && !isNear(unconfirmedSpike) && !isClimbing) {
      unconfirmedSpike = { value, atMs: nowMs };
      return "spike";
    }

    lastBelieved = { value, atMs: nowMs };
    unconfirmedSpike = undefined;
    return "believed";
  };
}

/** A real room's values always change within this time. */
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

    // Only the kinds that are checked for spikes are also expected to keep changing.
    return KINDS[kind].jumpMax !== undefined && nowMs - sinceMs >= STUCK_MS;
  };
}
