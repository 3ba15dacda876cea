import { type Fault, fault } from "#base/problems/fault";
import { isPlausible, KINDS, type Kind, UNITS } from "#base/readings/kind";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** Says why no room can have this value. Undefined if one can. */
export function whyImpossible(kind: Kind, value: number): string | undefined {
  if (isPlausible(kind, value)) return undefined;
  const { min, max, unit } = KINDS[kind];
  const range = `from ${min} to ${max} ${UNITS[unit].symbol}`.trim();
  return `${Number(value.toPrecision(6))} is not a possible ${kind} (${range})`;
}

/**
 * `memoryMs`: after this time without a reading, every value is believed. A wireless sensor may
 * send only hourly. `echoMs`: it also sends one measurement several times, as pvvx's firmware does
 * for 7.5 s.
 */
const SPIKE_TIMES = {
  chip: { memoryMs: 10 * MINUTE_MS, echoMs: 0 },
  wireless: { memoryMs: 3 * HOUR_MS, echoMs: 9 * SECOND_MS },
  program: { memoryMs: 3 * HOUR_MS, echoMs: 0 },
};

/** "echo": the same measurement as the spike before it. */
type SpikeVerdict = "believed" | "spike" | "echo";

/**
 * Refuses a single value that jumps. Two similar values in a row are believed, and so is a
 * temperature that keeps climbing. Except for a chip, it checks only the temperature, because other
 * values do jump between rare messages. `ageMs` is the age of a value that comes from a cache.
 */
export function createSpikeGate(
  kind: Kind,
  source: keyof typeof SPIKE_TIMES,
): (value: number, nowMs: Millis, ageMs?: Millis) => SpikeVerdict {
  const { jumpMax } = KINDS[kind];
  const isChecked = source === "chip" || kind === "temperature";
  if (!isChecked || jumpMax === undefined) return () => "believed";

  const { memoryMs, echoMs } = SPIKE_TIMES[source];
  let last: { readonly value: number; readonly atMs: Millis } | undefined;
  let suspect: typeof last;
  return (value, nowMs, ageMs = 0) => {
    const isFresh = last !== undefined && nowMs - last.atMs < memoryMs;
    // A cached value may also be a steady one. In doubt a rise counts, because it stops heaters.
    const measuredMs = isFresh && value < Number(last?.value) ? nowMs - ageMs : nowMs;
    if (value === suspect?.value && Math.max(0, measuredMs - suspect.atMs) < echoMs) return "echo";

    const isNear = (other: typeof last) => other && Math.abs(value - other.value) <= jumpMax;
    const hasRisenTwice = last && suspect && last.value < suspect.value && suspect.value < value;
    const isClimbing = kind === "temperature" && hasRisenTwice;
    if (isFresh && !isNear(last) && !isNear(suspect) && !isClimbing) {
      suspect = { value, atMs: nowMs };
      return "spike";
    }

    last = { value, atMs: nowMs };
    suspect = undefined;
    return "believed";
  };
}

/** Within a day, the value in a room must change. */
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
