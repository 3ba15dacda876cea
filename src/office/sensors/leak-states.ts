// Puts the states of a leak sensor in order, across all Pis that report it.
//
// A leak sensor may say "wet" once and then sleep, so an older "dry" must never take its place. The
// age of a reading can't ensure that, because Pis repeat values, and a restart loses their ages.
// Instead, each new state gets a higher `changedMs` than all known ones, like a Lamport timestamp.
//
// A reading's `value` is 1 for wet and 0 for dry. `everyMs` is the expected time until the next
// reading, and 0 marks the value as stale. `isCached` marks a stored value that is being repeated.

import { isAlarmKind } from "#base/readings/kind";
import { DELAY_MS_MAX } from "#base/readings/measurement";
import type { Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { matchesSettings } from "../devices/settings-hash.ts";
import { compareLeakStates, readingsIn, writtenAt } from "../devices/stored-readings.ts";
import { sampleTable } from "../devices/tables.ts";

/** Finds a sensor's latest state, however stale it is, and the Pi that wrote it last. */
export function findLeakState({ replica }: NodeContext, sensor: string) {
  const states = [...replica.origins()].flatMap(({ origin }) => {
    const entry = sampleTable.row(replica, origin, sensor)?.entry;
    const reading = entry && readingsIn(entry).find(({ kind }) => isAlarmKind(kind));
    if (entry === undefined || reading === undefined || !matchesSettings(replica, reading))
      return [];

    const { value, changedMs = 0, heldMs = 0 } = reading;
    const measuredMs = (reading.wallMs ?? writtenAt(entry, reading)) - heldMs;
    return { origin, reading, value, changedMs, measuredMs, stampMs: entry.stamp.wallMs };
  });

  // Sort by `changedMs`, with wet counting as later in a tie. Equal states are ordered by when they
  // were written.
  states.sort(
    (left, right) =>
      compareLeakStates(left, right) ||
      left.stampMs - right.stampMs ||
      compareTexts(left.origin, right.origin),
  );
  return states.at(-1);
}

/** Returns the age of a sensor's latest "wet", or Infinity if it is dry or a clock was wrong. */
export function findLeakAge(context: NodeContext, sensor: string): Millis {
  const state = findLeakState(context, sensor);
  if (state === undefined || state.value === 0) return Infinity;

  const ageMs = context.clock.wallMs() - state.measuredMs;
  return ageMs < -DELAY_MS_MAX ? Infinity : Math.max(0, ageMs);
}

/** Whether this Pi's entry has a sensor's latest state, and must therefore be kept. */
export function hasLatestLeakState(context: NodeContext, sensor: string): boolean {
  return findLeakState(context, sensor)?.origin === context.self;
}

/** Whether a reading is a leak state, and the office's latest state is the opposite. */
export function contradictsLeakState(
  context: NodeContext,
  { sensor, kind, value }: Pick<Reading, "sensor" | "kind" | "value">,
): boolean {
  if (!isAlarmKind(kind)) return false;

  const latestValue = findLeakState(context, sensor)?.value ?? value;
  return latestValue !== value;
}

/**
 * Whether a reading may replace the latest state. A stale reading never may. A cached one can
 * report a leak that began while all Pis were off, but it can never end a leak.
 */
export function mayChangeLeakState({ value, everyMs, isCached }: Reading): boolean {
  const isWet = value !== 0;
  return everyMs > 0 && (isWet || !isCached);
}

/** Returns the `changedMs` for a leak reading that this Pi is about to write. */
export function stampLeakState(context: NodeContext, reading: Reading): Millis {
  const { value, changedMs = 0 } = findLeakState(context, reading.sensor) ?? {};
  // Repeating the latest state isn't a change, so it keeps that state's stamp.
  const isRepeat = reading.isCached || reading.everyMs === 0;
  if (isRepeat && value === reading.value) return changedMs;

  // The lowest possible stamp keeps this reading from replacing a later state.
  if (!mayChangeLeakState(reading)) return 0;

  const measuredMs = context.clock.wallMs() - (reading.ageMs ?? 0);
  const nextMs = Math.max(Math.floor(measuredMs), changedMs + 1);
  return Math.min(nextMs, Number.MAX_SAFE_INTEGER);
}
