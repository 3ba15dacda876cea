// Decides how long a value stays valid, and when the silence of its sensor becomes a problem.
//
// These are separate questions. A stale value is not used, so that no heater follows an old
// temperature. But only a value that was expected and did not come is a problem. Both answers
// depend on how the sensor reports: periodically, on change, or per event.

import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../time/time.ts";
import { isBooleanKind, isSlowKind, type Kind } from "./kind.ts";
import type { Reading } from "./reading.ts";
import {
  beatOf,
  NO_RHYTHM,
  PAUSES_UNTIL_ESTABLISHED,
  REST_MS,
  type Rhythm,
  withPause,
} from "./rhythm.ts";

/** All times count from the last reading. */
export interface Validity {
  /** The longest normal pause until the next reading. */
  readonly everyMs: Millis;
  /** After this time the value is stale. */
  readonly validMs: Millis;
  /** After this time the silence is a problem. Infinity if no further reading is expected. */
  readonly overdueMs: Millis;
}

/** A reading as its driver gives it. Its `everyMs` is the configured interval, or 0 without one. */
type Sent = Pick<Reading, "kind" | "value" | "everyMs" | "isPassage">;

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
 * A value may be this late. Actuators are safe within two minutes, and need the rest of that time
 * to hear of it and to switch.
 */
const LATE_MS = 110 * SECOND_MS;
/** Extra time for a busy node and the way through the mesh. */
const TRANSIT_MS = 15 * SECOND_MS;
/**
 * The longest time for which actuators follow a value without news, unless `update_interval` allows
 * more. Some thermometers report hourly, and lose a report.
 */
const FOLLOWED_MS_MAX = 3 * HOUR_MS;
/** A door rests for a long weekend. */
const LONG_WEEKEND_MS = 5 * DAY_MS;

/** The time without a message after which a wireless device is silent. */
export const SILENCE_MS = {
  /** Three active scans, or more than the longest usual sleep. */
  bluetooth: { regularly: 15 * MINUTE_MS, changes: LONG_WEEKEND_MS },
  /** Zigbee thermometers report at least hourly. Zigbee2MQTT gives a contact 25 hours. */
  mqtt: { regularly: FOLLOWED_MS_MAX, changes: 25 * HOUR_MS },
  /** A device that a Pi polls gets this time on top of its interval. */
  polled: 2 * MINUTE_MS,
};

/**
 * The age at which any Pi takes a reading for stale, given its `everyMs`: one reading may be lost.
 * Usually the reading's own Pi says so sooner, or is silent itself.
 */
export function freshMs(everyMs: Millis): Millis {
  return 2 * everyMs + TRANSIT_MS;
}

/**
 * The validity of a value that comes every `everyMs`. `heartbeatMs` is the longest time for which
 * the filters hold back an unchanged value.
 */
export function periodicValidity(
  { kind, everyMs }: Pick<Sent, "kind" | "everyMs">,
  heartbeatMs: Millis,
): Validity {
  const eventMs = 2 * Math.max(everyMs, heartbeatMs, MINUTE_MS);
  const validMs = isState(kind) ? eventMs : everyMs + LATE_MS;
  return { everyMs, validMs, overdueMs: validMs };
}

/** The rhythm of a script or a board after it has sent this reading. */
export function rhythmAfter(sent: Sent, previous: Previous | undefined): Rhythm {
  if (previous === undefined || sent.isPassage) return NO_RHYTHM;
  const { rhythm, pauseMs } = previous;
  if (pauseMs === undefined) return rhythm;

  // People cause the changes of a state, so only its repeats show a timer.
  const isRepeat = sent.value === previous.value;
  if (isState(sent.kind) && !isRepeat) return { ...rhythm, burstMs: 0 };

  // Some leak sensors repeat their alarm while they are wet, and sleep while they are dry.
  if (sent.kind === "leak" && sent.value !== 0) return rhythm;

  // Some motion sensors send "motion" for each movement, and never its end.
  const isMovement = sent.kind === "motion" && sent.value !== 0;
  const next = withPause(rhythm, pauseMs);
  return isRepeat && !isMovement ? { ...next, repeats: 1 } : next;
}

/**
 * The validity of a value from a script or a board. `rhythm` includes this reading, and `before` is
 * the value before it, if there was one.
 */
export function sentValidity(
  sent: Sent,
  { rhythm, before }: { readonly rhythm: Rhythm; readonly before: number | undefined },
  heartbeatMs: Millis,
): Validity {
  if (sent.isPassage) return unexpected(LONG_WEEKEND_MS);
  if (isState(sent.kind)) {
    const everyMs = intervalOfState(sent, rhythm);
    if (everyMs === undefined) return unexpected(lastingMs(sent, before));

    const periodic = periodicValidity({ kind: sent.kind, everyMs }, heartbeatMs);
    return sent.everyMs > 0 ? periodic : allowingRests(periodic, rhythm);
  }

  if (sent.everyMs > 0) return periodicValidity(sent, heartbeatMs);
  return allowingRests(learnedValidity(rhythm), rhythm);
}

/**
 * How long the value of a living wireless device holds, given the time after which the device is
 * silent. The device may leave out a sensor that has failed.
 */
export function wirelessHoldMs(kind: Kind, silenceMs: Millis = Infinity): Millis {
  if (isState(kind)) return Infinity;
  return kind === "temperature" ? Math.min(silenceMs, FOLLOWED_MS_MAX) : silenceMs;
}

/** How often a Pi writes a wireless value again while it holds. Motion fades, like a slow value. */
export function wirelessRepeatMs({ kind, value }: Pick<Sent, "kind" | "value">): Millis {
  const isSlow = isSlowKind(kind) || (kind === "motion" && value !== 0);
  return isSlow ? MINUTE_MS : HEARTBEAT_MS;
}

/** Motion, contacts and counts are often sent only when they change. */
function isState(kind: Kind): boolean {
  return isBooleanKind(kind) || kind === "count";
}

function unexpected(validMs: Millis): Validity {
  return { everyMs: validMs / 2, validMs, overdueMs: Infinity };
}

/** How often a state is repeated. Undefined if it seems to be sent only when it changes. */
function intervalOfState({ everyMs }: Sent, rhythm: Rhythm): Millis | undefined {
  // The configured interval may be meant for the other values of the device.
  const isRepeated = rhythm.repeats === 1 || (rhythm.count > 0 && rhythm.gapMs === 0);
  if (!isRepeated) return undefined;
  return everyMs > 0 ? everyMs : beatOf(rhythm);
}

/** How long a state holds that is sent on change. Motion and open windows steer the heating. */
function lastingMs({ kind, value }: Sent, before: number | undefined): Millis {
  const isChange = before !== undefined && before !== value;
  const isActive = (kind === "motion" && value !== 0) || (kind === "contact" && value === 0);
  if (isChange) return isActive ? FOLLOWED_MS_MAX : LONG_WEEKEND_MS;

  // Nothing shows that the sender will report the next change. It may be a person.
  return isActive || kind === "motion" ? 2 * HEARTBEAT_MS : LONG_WEEKEND_MS;
}

/** The validity of a measurement without a configured interval. */
function learnedValidity(rhythm: Rhythm): Validity {
  const beatMs = beatOf(rhythm);
  if (beatMs !== undefined) {
    // A sender of changes keeps a beat too, while its value is rising or falling.
    const mayBeChanges = rhythm.repeats === 0 && rhythm.gapMs < REST_MS;
    const pauseMs = Math.max(beatMs, mayBeChanges ? rhythm.gapMs : 0);
    return measurement(pauseMs, 2 * pauseMs + LATE_MS);
  }

  // These are first readings, readings typed by hand, or changes.
  const longestMs = Math.max(0, ...rhythm.pausesMs.filter((ms) => ms < REST_MS));
  const isEstablished = rhythm.count >= PAUSES_UNTIL_ESTABLISHED;
  return measurement(Math.max(HEARTBEAT_MS, 3 * longestMs), isEstablished ? DAY_MS : Infinity);
}

function measurement(pauseMs: Millis, overdueMs: Millis): Validity {
  const validMs = Math.min(pauseMs + LATE_MS, FOLLOWED_MS_MAX);
  return { everyMs: Math.min(pauseMs, FOLLOWED_MS_MAX), validMs, overdueMs };
}

/** A sender that was recently away for a night probably runs only in office hours. */
function allowingRests(validity: Validity, { gapMs }: Rhythm): Validity {
  if (gapMs < REST_MS) return validity;
  return { ...validity, overdueMs: Math.max(validity.overdueMs, LONG_WEEKEND_MS) };
}
