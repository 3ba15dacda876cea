// Decides how long a wireless value stays valid. The office republishes the value for that long
// (see `holds` in `filtered-sensor.ts`), whichever Pi has received it.

import { FIRST_READING } from "#base/readings/pauses";
import type { Reading } from "#base/readings/reading";
import {
  FIRST_LIMITS,
  hasOutlivedCache,
  isState,
  LATE_MS,
  type Limits,
  limitsOfInterval,
  limitsOfPauses,
} from "#base/readings/validity";
import type { Channel, CreateStage } from "../channel.ts";
import { watchSilence } from "./freshness.ts";
import { adoptPauses, countPause } from "./pause-counter.ts";

type Value = Pick<Reading, "kind" | "value">;

/** The limits of a value that holds for as long as its device shows signs of life. */
const WHILE_ALIVE: Limits = { validMs: Infinity, overdueMs: Infinity };

export const expireWirelessValue: CreateStage = (channel, next) => {
  let before: number | undefined;

  // This Pi may have missed a change of state, so it must not report its last state again.
  const onOverdue = isState(channel.kind) ? undefined : () => channel.markStale();
  const watch = (latest: Value) => {
    before = latest.value;
    channel.findLimits = () => findLimits(channel, latest);
    watchSilence(channel, onOverdue);
  };

  return {
    take(reading) {
      if (hasOutlivedCache(channel.kind, reading.ageMs ?? 0, channel.limits)) {
        channel.markStale();
        return undefined;
      }

      channel.pauses = countPause(channel, reading, before);
      channel.accept(reading);
      watch(reading);
      return next(reading);
    },
    adopt(known) {
      if (adoptPauses(channel, known)) watch(known);
    },
  };
};

/** Combines the formula with what the driver knows about the device. */
function findLimits(channel: Channel, value: Value): Limits {
  const { kind, device } = channel;
  const { type = "unknown", silenceMs = Infinity } = device.driver.timing?.() ?? {};
  if (isState(kind)) return type === "unknown" ? applyFormula(channel, value) : WHILE_ALIVE;
  if (type === "polled" || (type === "sleeping" && followsState(channel)))
    return { validMs: silenceMs, overdueMs: Infinity };

  const { validMs, overdueMs } = applyFormula(channel, value);
  return {
    validMs: Math.min(validMs, silenceMs),
    overdueMs: type === "sleeping" ? Infinity : overdueMs,
  };
}

/**
 * Whether a measurement may only be sent with a state, like the light at a motion sensor. A
 * temperature must expire all the same, because a heater may follow it.
 */
function followsState({ kind, device }: Channel): boolean {
  return (
    kind !== "temperature" && [...device.channels.values()].some((other) => isState(other.kind))
  );
}

function applyFormula({ kind, pauses = FIRST_READING, device }: Channel, value: Value): Limits {
  const { updateIntervalMs } = device.config;
  const learned = limitsOfPauses(value, pauses);
  if (isState(kind) && learned === undefined) return WHILE_ALIVE;
  if (updateIntervalMs === 0) return learned ?? FIRST_LIMITS;

  // A configured interval can be longer than the three hours.
  const { validMs, overdueMs } = limitsOfInterval(value, updateIntervalMs);
  return { validMs: Math.max(validMs, updateIntervalMs + LATE_MS), overdueMs };
}
