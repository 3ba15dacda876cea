// Decides whether a whole device has gone silent, from the deadlines of its channels.

import { type Fault, fault } from "#base/problems/fault";
import { FIRST_LIMITS, isState } from "#base/readings/validity";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Channel } from "./channel.ts";
import type { Sensor } from "./sensor.ts";

/**
 * Returns a fault if the device has gone silent. All channels with a deadline must have missed it.
 * In addition, the channels without one (`overdueMs` is Infinity) must have been quiet for the
 * shortest of those deadlines.
 */
export function detectSilence(
  driver: Sensor,
  channels: readonly Channel[],
  nowMs: Millis,
): Fault | undefined {
  const expected = channels.filter(({ limits }) => limits.overdueMs < Infinity);
  if (expected.length === 0) return detectEarlySilence(driver, channels, nowMs);
  if (!expected.every(({ isOverdue }) => isOverdue)) return undefined;

  const silentMs = Math.min(...expected.map(({ limits }) => limits.overdueMs));
  if (channels.some(({ heardMs }) => nowMs - heardMs < silentMs)) return undefined;
  return silentFor(silentMs);
}

/** Reports a device that stops before its interval is known, once all its readings have expired. */
function detectEarlySilence(
  driver: Sensor,
  channels: readonly Channel[],
  nowMs: Millis,
): Fault | undefined {
  const outageMs = driver.lastOutageMs?.() ?? -Infinity;
  const sinceMs = Math.max(outageMs, ...channels.map(({ heardMs }) => heardMs));
  if (nowMs - sinceMs < FIRST_LIMITS.validMs || !shouldKeepSending(driver, channels)) {
    return undefined;
  }
  return silentFor(FIRST_LIMITS.validMs);
}

/** Whether a device can be expected to send measurements, even if nothing happens around it. */
function shouldKeepSending(driver: Sensor, channels: readonly Channel[]): boolean {
  // A script's first readings may have been sent by hand.
  if (driver.platform === "push") return false;

  // The drivers of polled and sleeping devices have their own limits.
  const { type = "unknown" } = driver.timing?.() ?? {};
  if (type !== "unknown") return false;

  // A door, motion or leak sensor may only send its measurements when its state changes, and a
  // button may only send its battery's voltage when it is pressed.
  const kinds = channels.map(({ kind }) => kind);
  return !kinds.some(isState) && kinds.some((kind) => kind !== "voltage");
}

function silentFor(silentMs: Millis): Fault {
  return fault("sensor-silent", { silent_s: Math.round(silentMs / SECOND_MS) });
}
