// Decides how long a value stays valid, and when the silence of its sensor becomes a problem.
//
// These are separate questions. A stale value is not used, so that no heater follows an old
// temperature. But silence is only a problem if a reading was expected. Both answers depend on how
// the sensor reports: periodically, on change, or per event, such as a "passage" through a door.
//
// For scripts and boards, `rhythm.ts` learns a "rhythm" from the pauses between their readings:
// - The beat is the regular interval of a sender that runs on a timer.
// - A gap is a pause of more than twice the usual length. `gapMs` is the longest recent one, or 0.
// - A rest is a gap of at least four hours (`REST_MS`), such as a night.
// - A burst is several readings in quick succession, which count as one.
// - `repeats` is 1 once the same value has arrived twice in a row, and `count` counts the pauses.
//
// States are stored as numbers. Motion and leaks are 1 while detected, and a contact is 0 while its
// door or window is open.

import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../time/time.ts";
import { isBooleanKind, isSlowKind, type Kind } from "./kind.ts";
import type { Reading } from "./reading.ts";
import {
  detectBeat,
  NO_RHYTHM,
  PAUSES_UNTIL_ESTABLISHED,
  REST_MS,
  type Rhythm,
  withPause,
} from "./rhythm.ts";

/** The time limits for one value, all counted from its last reading. */
export interface Validity {
  /** The longest normal pause until the next reading. */
  readonly everyMs: Millis;
  /** After this time the value is stale. */
  readonly validMs: Millis;
  /** After this time the silence is a problem. Infinity if no further reading is expected. */
  readonly overdueMs: Millis;
}

/** A reading as its driver gives it. Its `everyMs` is the configured interval, or 0 without one. */
type SentReading = Pick<Reading, "kind" | "value" | "everyMs" | "isPassage">;

/** The reading before the current one. */
export interface Previous {
  readonly value: number;
  readonly rhythm: Rhythm;
  /** The time since it arrived. Undefined after a restart, which leaves that time unknown. */
  readonly pauseMs: Millis | undefined;
}

/** A steady value is written again this often, so that it does not look like a dead sensor. */
export const HEARTBEAT_MS = 5 * MINUTE_MS;
/**
 * How late a reading may be before the previous one is stale. Actuators must reach a safe state
 * within two minutes, and need the remaining seconds to be notified and to switch.
 */
const LATE_MS = 110 * SECOND_MS;
/** An allowance for a busy node and for the reading's journey through the mesh. */
const TRANSIT_MS = 15 * SECOND_MS;
/**
 * The longest time for which actuators rely on a value without a new reading, unless
 * `update_interval` allows more. Some thermometers report hourly, and a report can get lost.
 */
const FOLLOWED_MS_MAX = 3 * HOUR_MS;
/** How long a door can go unused, so that its sensor has nothing to report. */
const LONG_WEEKEND_MS = 5 * DAY_MS;

/**
 * How long a wireless device may send nothing before it is reported as silent. This depends on
 * whether it reports regularly, or only when something changes.
 */
export const SILENCE_MS = {
  /** The regular limit covers three active scans, and is longer than sensors usually sleep. */
  bluetooth: { regularly: 15 * MINUTE_MS, changes: LONG_WEEKEND_MS },
  /** Zigbee thermometers report at least hourly. Zigbee2MQTT allows a contact sensor 25 hours. */
  mqtt: { regularly: FOLLOWED_MS_MAX, changes: 25 * HOUR_MS },
  /** A device that a Pi polls gets this time on top of its interval. */
  polled: 2 * MINUTE_MS,
};

/**
 * Returns the age at which every Pi treats a reading as stale, which allows for one lost reading.
 * This is a fallback: usually the sensor's own Pi marks the reading as stale sooner, or is seen to
 * be offline.
 */
export function freshMs(everyMs: Millis): Millis {
  return 2 * everyMs + TRANSIT_MS;
}

/**
 * Returns the validity of a value that arrives every `everyMs`. `heartbeatMs` is the longest time
 * for which the filters hold back an unchanged value.
 */
export function periodicValidity(
  { kind, everyMs }: Pick<SentReading, "kind" | "everyMs">,
  heartbeatMs: Millis,
): Validity {
  const stateValidMs = 2 * Math.max(everyMs, heartbeatMs, MINUTE_MS);
  const validMs = isState(kind) ? stateValidMs : everyMs + LATE_MS;
  return { everyMs, validMs, overdueMs: validMs };
}

/** Returns the rhythm of a script or a board, updated with the reading that it has just sent. */
export function rhythmAfter(sent: SentReading, previous: Previous | undefined): Rhythm {
  if (previous === undefined || sent.isPassage) return NO_RHYTHM;
  const { rhythm, pauseMs } = previous;
  if (pauseMs === undefined) return rhythm;

  // A state changes when people do something, so only repeated values reveal the sender's timer.
  const isRepeat = sent.value === previous.value;
  if (isState(sent.kind) && !isRepeat) return { ...rhythm, burstMs: 0 };

  // Some leak sensors repeat their alarm while they are wet, and sleep while they are dry. If we
  // learned that rhythm, a dry sensor would seem overdue.
  if (sent.kind === "leak" && sent.value !== 0) return rhythm;

  // Some motion sensors report every movement but never its end, so these aren't true repeats.
  const isMovement = sent.kind === "motion" && sent.value !== 0;
  const next = withPause(rhythm, pauseMs);
  return isRepeat && !isMovement ? { ...next, repeats: 1 } : next;
}

/**
 * Returns the validity of a value from a script or a board. `rhythm` must already include this
 * reading, and `before` is the previous value, if there was one.
 */
export function sentValidity(
  sent: SentReading,
  { rhythm, before }: { readonly rhythm: Rhythm; readonly before: number | undefined },
  heartbeatMs: Millis,
): Validity {
  if (sent.isPassage) return neverOverdue(LONG_WEEKEND_MS);
  if (isState(sent.kind)) {
    const everyMs = intervalOfState(sent, rhythm);
    if (everyMs === undefined) return neverOverdue(stateLifetimeMs(sent, before));

    const periodic = periodicValidity({ kind: sent.kind, everyMs }, heartbeatMs);
    return sent.everyMs > 0 ? periodic : allowingRests(periodic, rhythm);
  }

  if (sent.everyMs > 0) return periodicValidity(sent, heartbeatMs);
  return allowingRests(learnedValidity(rhythm), rhythm);
}

/**
 * Returns how long a wireless device's value stays valid while the device keeps sending other data.
 * A limit is needed because the device may simply omit a sensor that has failed. `silenceMs` is the
 * device's limit from `SILENCE_MS`.
 */
export function wirelessHoldMs(kind: Kind, silenceMs: Millis = Infinity): Millis {
  if (isState(kind)) return Infinity;
  return kind === "temperature" ? Math.min(silenceMs, FOLLOWED_MS_MAX) : silenceMs;
}

/**
 * Returns how often a Pi republishes a wireless value that is still valid. Detected motion soon
 * gets out of date, so it is republished as often as a measurement such as temperature.
 */
export function wirelessRepeatMs({ kind, value }: Pick<SentReading, "kind" | "value">): Millis {
  const needsFrequentRepeat = isSlowKind(kind) || (kind === "motion" && value !== 0);
  return needsFrequentRepeat ? MINUTE_MS : HEARTBEAT_MS;
}

/** Whether a kind is a state, such as motion or a count. These are often only sent on change. */
function isState(kind: Kind): boolean {
  return isBooleanKind(kind) || kind === "count";
}

/** Returns the validity of a value after which no further reading is expected. */
function neverOverdue(validMs: Millis): Validity {
  // Other Pis treat a value as stale after about twice `everyMs` (see `freshMs`).
  return { everyMs: validMs / 2, validMs, overdueMs: Infinity };
}

/** Returns how often a state is repeated, or undefined if it seems to be sent only on change. */
function intervalOfState({ everyMs }: SentReading, rhythm: Rhythm): Millis | undefined {
  // The configured interval may be meant for the device's other values, so we need evidence that
  // this state is repeated. Continued motion never sets `repeats`, but counts if it has no gaps.
  const isRepeated = rhythm.repeats === 1 || (rhythm.count > 0 && rhythm.gapMs === 0);
  if (!isRepeated) return undefined;
  return everyMs > 0 ? everyMs : detectBeat(rhythm);
}

/**
 * Returns how long a state stays valid if it is only sent on change. Motion and open windows expire
 * sooner, because they affect the heating.
 */
function stateLifetimeMs({ kind, value }: SentReading, before: number | undefined): Millis {
  const isChange = before !== undefined && before !== value;
  const isActive = (kind === "motion" && value !== 0) || (kind === "contact" && value === 0);
  if (isChange) return isActive ? FOLLOWED_MS_MAX : LONG_WEEKEND_MS;

  // The value is the first one or hasn't changed, so there is no evidence that the next change will
  // be reported. Someone may have sent it by hand.
  return isActive || kind === "motion" ? 2 * HEARTBEAT_MS : LONG_WEEKEND_MS;
}

/** Estimates the validity of a measurement that has no configured interval from its rhythm. */
function learnedValidity(rhythm: Rhythm): Validity {
  const beatMs = detectBeat(rhythm);
  if (beatMs !== undefined) {
    // A sender that only reports changes also looks regular while its value is rising or falling.
    // Until it has repeated a value, treat its longest recent gap as a normal pause.
    const mayOnlySendChanges = rhythm.repeats === 0 && rhythm.gapMs < REST_MS;
    const pauseMs = Math.max(beatMs, mayOnlySendChanges ? rhythm.gapMs : 0);
    return measurementValidity(pauseMs, 2 * pauseMs + LATE_MS);
  }

  // Without a beat, the sender is new, is a person typing readings, or only reports changes.
  const longestMs = Math.max(0, ...rhythm.pausesMs.filter((ms) => ms < REST_MS));
  const isEstablished = rhythm.count >= PAUSES_UNTIL_ESTABLISHED;
  return measurementValidity(
    Math.max(HEARTBEAT_MS, 3 * longestMs),
    isEstablished ? DAY_MS : Infinity,
  );
}

function measurementValidity(pauseMs: Millis, overdueMs: Millis): Validity {
  const validMs = Math.min(pauseMs + LATE_MS, FOLLOWED_MS_MAX);
  return { everyMs: Math.min(pauseMs, FOLLOWED_MS_MAX), validMs, overdueMs };
}

/**
 * Allows a long weekend of silence if the sender was recently off for a night, because it probably
 * only runs during working hours.
 */
function allowingRests(validity: Validity, { gapMs }: Rhythm): Validity {
  if (gapMs < REST_MS) return validity;
  return { ...validity, overdueMs: Math.max(validity.overdueMs, LONG_WEEKEND_MS) };
}
