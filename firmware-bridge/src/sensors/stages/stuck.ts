// Finds a device that is stuck, however it is connected. A device is stuck if it has gone a whole day
// without a change that had to come:
// - It measures the air in fine steps, but none of its values has changed.
// - It has reported motion without a pause.
//
// Any other value can rightly stay the same, such as whole degrees, darkness or a closed door. Such a
// value never makes a device stuck, but its changes show that the device is working.

import { isDeepStrictEqual } from "node:util";
import { type Fault, fault } from "#base/problems/fault";
import { isRoomKind, isSlowKind, type Kind, propertiesOf } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { DAY_MS, SECOND_MS } from "#base/time/time";
import type { Channel, CreateStage, Streak } from "../channel.ts";
import { calibrated } from "../filters/filters.ts";

const STUCK_MS = DAY_MS;
/** A few measurements can be equal by chance. */
const MEASUREMENTS_MIN = 10;
/** The kinds that always drift. CO₂ isn't one, because many sensors never go below 400 ppm. */
const DRIFTING_KINDS: readonly Kind[] = ["temperature", "humidity", "pressure"];
/**
 * The largest step that counts as fine, in °C, percent or hPa. In the recordings of a real office, a
 * temperature in tenths stayed the same for 5 hours at most, but one in whole degrees for a day.
 */
const FINE_STEP_MAX = 0.25;

export const refuseStuck: CreateStage = (channel, next) =>
  channel.kind === "motion" ? refuseEndlessMotion(channel, next) : refuseFrozen(channel, next);

const refuseFrozen: CreateStage = (channel, next) => {
  // A door's state, a leak or a plug's power is used even if the device's measurements are frozen.
  const isMeasurement = isSlowKind(channel.kind) && isRoomKind(channel.kind);
  let published: number | undefined;

  return {
    take(reading) {
      extendStreak(channel, reading);
      const stuck = isMeasurement ? findFrozen(channel) : undefined;
      if (stuck === undefined) return next(reading);

      channel.fail(stuck);
      return undefined;
    },
    adopt({ value }) {
      // Another Pi may have heard a change that this Pi has missed.
      const isChange = published !== undefined && published !== value;
      if (isChange && channel.streak) channel.streak.changedMs = channel.nowMs();
      published = value;
    },
  };
};

/** Uses a timer, because a radar reports motion once, and that state holds until its next report. */
const refuseEndlessMotion: CreateStage = (channel, next) => {
  const { deps, driver } = channel.device;
  const stuck = stuckFault("motion", 1);
  let state: "resting" | "moving" | "stuck" = isDeepStrictEqual(deps.lastFault, stuck)
    ? "stuck"
    : "resting";

  const rest = () => {
    state = "resting";
    channel.cancelTimer("stuck");
  };
  const fail = () => {
    state = "stuck";
    channel.fail(stuck);
  };
  // A device that is offline couldn't have reported a pause.
  const judge = () => (driver.status?.()?.isAlive === false ? rest() : fail());

  return {
    take(reading) {
      extendStreak(channel, reading);
      if (calibrated(channel.filters, reading.value) === 0) {
        rest();
        return next(reading);
      }

      if (state === "stuck") {
        fail();
        return undefined;
      }

      if (state === "resting") channel.setTimer("stuck", STUCK_MS, judge);
      state = "moving";
      return next(reading);
    },
    adopt({ value, takenMs = -Infinity }) {
      // Another Pi has heard the pause that this Pi has missed.
      if (value !== 0 || takenMs <= (channel.streak?.lastMs ?? -Infinity)) return;

      rest();
      if (channel.fault === stuck) channel.fault = undefined;
    },
    onStale() {
      // Some sensors only ever send "motion", and rest by falling silent.
      if (state === "moving") rest();
    },
  };
};

/** Adds a reading to its channel's streak, or begins a new streak if its value is different. */
function extendStreak(channel: Channel, { value, ageMs = 0 }: Reading): Streak {
  const { streak, filters, kind, device } = channel;
  const measuredMs = channel.nowMs() - ageMs;
  if (streak?.value === value) {
    // A copy from a cache isn't another measurement.
    if (measuredMs - streak.lastMs >= SECOND_MS) {
      streak.count += 1;
      streak.lastMs = measuredMs;
    }
    return streak;
  }

  const step = streak && Math.abs(calibrated(filters, value) - calibrated(filters, streak.value));
  channel.streak = {
    value,
    firstMs: measuredMs,
    lastMs: measuredMs,
    count: 1,
    changedMs: streak ? channel.nowMs() : -Infinity,
    stepMin: Math.min(streak?.stepMin ?? Infinity, step ?? Infinity),
    wasStuck: !streak && isDeepStrictEqual(device.deps.lastFault, stuckFault(kind, value)),
  };
  return channel.streak;
}

/** Returns a fault that names a value which had to change, if none of the device's values has. */
function findFrozen(asking: Channel): Fault | undefined {
  // This is the usual case, and saves looking at the other channels.
  if (asking.nowMs() - (asking.streak?.changedMs ?? -Infinity) < STUCK_MS) return undefined;

  const channels = [...asking.device.channels.values()];
  const changedMs = Math.max(...channels.map(({ streak }) => streak?.changedMs ?? -Infinity));
  for (const channel of channels) {
    const { kind, streak } = channel;
    if (streak === undefined || !DRIFTING_KINDS.includes(kind)) continue;

    const steadyMs = streak.lastMs - Math.max(streak.firstMs, changedMs);
    const isSteady = steadyMs >= STUCK_MS && streak.count >= MEASUREMENTS_MIN;
    const isStillStuck = streak.wasStuck && changedMs === -Infinity;
    if (isStillStuck || (isSteady && mustDrift(channel, streak))) {
      return stuckFault(kind, streak.value);
    }
  }
  return undefined;
}

/** Whether a sensor is fine enough to notice the drift of a calm day. */
function mustDrift({ kind, filters }: Channel, { value, stepMin }: Streak): boolean {
  // Saturated air stays at 100%.
  if (calibrated(filters, value) >= propertiesOf(kind).max) return false;
  if (stepMin < Infinity) return stepMin <= FINE_STEP_MAX;

  // Until the value has changed, only its digits can tell. It may have been converted from °F.
  const isWholeFahrenheit = kind === "temperature" && isWhole(value * 1.8 + 32, 0.01);
  return !isWhole(2 * value, 0.001) && !isWholeFahrenheit;
}

function isWhole(value: number, tolerance: number): boolean {
  return Math.abs(value - Math.round(value)) < tolerance;
}

function stuckFault(kind: Kind, value: number): Fault {
  const wording = kind === "motion" && { variant: kind };
  return fault("sensor-stuck", { kind, value, stuck_s: STUCK_MS / SECOND_MS, ...wording });
}
