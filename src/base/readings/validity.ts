// Decides how long a value stays valid, and when the silence of its sensor becomes a problem.
//
// These are separate questions. A stale value is not used, so that no heater follows an old
// temperature. But silence is only a problem if a reading was expected. Both answers depend on how
// the sensor reports, and not on how it is connected:
// - It reports regularly if it has an interval, or if `rhythm.ts` finds that it runs on a timer.
// - Otherwise, we assume that it only reports changes, so that silence means a steady value.
//
// States are stored as numbers. Motion and leaks are 1 while detected, and a contact is 0 while its
// door or window is open.

import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../time/time.ts";
import { isBooleanKind, isSlowKind, type Kind } from "./kind.ts";
import type { Limits, Reading } from "./reading.ts";
import {
  BEATS_UNTIL_REGULAR,
  detectBeat,
  NO_RHYTHM,
  PAUSES_UNTIL_ESTABLISHED,
  REST_MS,
  type Rhythm,
  withPause,
} from "./rhythm.ts";

export interface Validity extends Limits {
  /** The longest normal pause until the next reading. */
  readonly everyMs: Millis;
}

/** A reading as its driver gives it. Its `everyMs` is the configured interval, or 0 without one. */
type SentReading = Pick<Reading, "kind" | "value" | "everyMs" | "isPassage">;

/** The reading before the current one. */
export interface Previous {
  readonly value: number;
  readonly rhythm: Rhythm;
  /** The time since it arrived. Undefined after a restart, which leaves that time unknown. */
  readonly pauseMs: Millis | undefined;
  /** The time since any of the device's values last changed. */
  readonly steadyMs?: Millis;
}

/** A steady value is written again this often, so that it does not look like a dead sensor. */
export const HEARTBEAT_MS = 5 * MINUTE_MS;
/**
 * How late a reading may be before the previous one is stale. Actuators must reach a safe state
 * within two minutes, and need the remaining seconds to be notified and to switch.
 */
export const LATE_MS = 110 * SECOND_MS;
/** An allowance for a busy node and for the reading's journey through the mesh. */
const TRANSIT_MS = 15 * SECOND_MS;
/**
 * The longest time for which actuators rely on a value without a new reading, unless
 * `update_interval` allows more. Some thermometers report hourly, and a report can get lost.
 */
const FOLLOWED_MS_MAX = 3 * HOUR_MS;
/** How long a door can go unused, so that its sensor has nothing to report. */
const LONG_WEEKEND_MS = 5 * DAY_MS;

/** How long a device may send nothing at all, depending on what is known about how it reports. */
export const SILENCE_MS = {
  /** It is said to broadcast regularly. This covers three active Bluetooth scans. */
  regularly: 15 * MINUTE_MS,
  /** It has something to report every day. Zigbee2MQTT also allows 25 hours. */
  daily: 25 * HOUR_MS,
  /** It sleeps until something happens. */
  changes: LONG_WEEKEND_MS,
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

/** Returns the rhythm of a sensor, updated with the reading that it has just sent. */
export function rhythmAfter(sent: SentReading, previous: Previous | undefined): Rhythm {
  if (previous === undefined || sent.isPassage) return NO_RHYTHM;
  const { rhythm, pauseMs, steadyMs = Infinity } = previous;
  if (pauseMs === undefined) return rhythm;

  // A state changes when people do something, so only repeated values reveal the sender's timer.
  const isRepeat = sent.value === previous.value;
  if (isState(sent.kind) && !isRepeat) return { ...rhythm, burstMs: 0 };

  // Some leak sensors repeat their alarm while they are wet, and sleep while they are dry. If we
  // learned that rhythm, a dry sensor would seem overdue.
  if (sent.kind === "leak" && sent.value !== 0) return rhythm;

  // Some motion sensors report every movement but never its end, so these aren't true repeats.
  if (sent.kind === "motion" && sent.value !== 0) return withPause(rhythm, pauseMs, 0);

  // A message without news proves that there is a timer. A single repeated value doesn't, because
  // many devices send all of their values whenever one of them changes.
  const hasNoNews = isRepeat && steadyMs > pauseMs + SECOND_MS;
  const next = withPause(rhythm, pauseMs, hasNoNews ? BEATS_UNTIL_REGULAR : 1);
  return isRepeat ? { ...next, repeats: 1 } : next;
}

/**
 * Returns the validity of a value from a sensor that decides when to send. `rhythm` must already
 * include this reading, and `before` is the previous value, if there was one.
 */
export function sentValidity(
  sent: SentReading,
  { rhythm, before }: { readonly rhythm: Rhythm; readonly before: number | undefined },
  heartbeatMs: Millis,
): Validity {
  if (sent.isPassage) return validFor(LONG_WEEKEND_MS, Infinity);

  // The configured interval may be meant for the device's other values, so we need evidence that
  // a state is repeated. Continued motion never sets `repeats`, but counts if it has no gaps.
  const isRepeated = rhythm.repeats === 1 || (rhythm.count > 0 && rhythm.gapMs === 0);
  const hasInterval = sent.everyMs > 0 && (isRepeated || !isState(sent.kind));
  if (hasInterval) return periodicValidity(sent, heartbeatMs);

  const regular = regularValidity(sent.kind, rhythm);
  if (regular !== undefined) return regular;
  if (isState(sent.kind)) return validFor(stateLifetimeMs(sent, before), Infinity);

  // Nothing more is expected after a few readings, because someone may have typed them.
  const isEstablished = rhythm.count >= PAUSES_UNTIL_ESTABLISHED;
  const overdueMs = isEstablished ? SILENCE_MS.daily : Infinity;
  return allowingRests(validFor(FOLLOWED_MS_MAX, overdueMs), rhythm);
}

/**
 * Returns the validity of a value that is sent on a timer, which allows for one lost reading.
 * Returns undefined if its sensor may only be sending changes.
 */
export function regularValidity(kind: Kind, rhythm: Rhythm): Validity | undefined {
  const beatMs = rhythm.beats === BEATS_UNTIL_REGULAR ? detectBeat(rhythm.pausesMs) : undefined;
  if (beatMs === undefined) return undefined;

  // After an interruption, such as a spell of poor reception, further short ones are likely.
  const everyMs = Math.max(beatMs, Math.min(rhythm.gapMs, HEARTBEAT_MS));
  if (isState(kind))
    return allowingRests(periodicValidity({ kind, everyMs }, HEARTBEAT_MS), rhythm);

  const overdueMs = 2 * everyMs + LATE_MS;
  return allowingRests(validFor(Math.min(overdueMs, FOLLOWED_MS_MAX), overdueMs), rhythm);
}

/**
 * Returns how long a value that is sent on change stays valid while its device shows signs of life.
 * `kinds` are all that it has reported, and `silenceMs` is its limit from `SILENCE_MS`. A door
 * sensor that also measures the light, for example, sleeps for as long as its door is unused.
 */
export function wirelessHoldMs(kind: Kind, kinds: readonly Kind[], silenceMs = Infinity): Millis {
  if (isState(kind)) return Infinity;

  const maySleep = kind !== "temperature" && (kinds.length === 0 || kinds.some(isState));
  return maySleep ? silenceMs : Math.min(silenceMs, FOLLOWED_MS_MAX);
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

function validFor(validMs: Millis, overdueMs: Millis): Validity {
  // Other Pis treat a value as stale after about twice `everyMs` (see `freshMs`).
  return { everyMs: validMs / 2, validMs, overdueMs };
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

/**
 * Allows a long weekend of silence if the sender was recently off for a night, because it probably
 * only runs during working hours.
 */
function allowingRests(validity: Validity, { gapMs }: Rhythm): Validity {
  if (gapMs < REST_MS) return validity;
  return { ...validity, overdueMs: Math.max(validity.overdueMs, LONG_WEEKEND_MS) };
}
