// Runs the filters from a sensor's settings. A "heartbeat" is a repeated report of a value that the
// filters would hold back because it hasn't changed.

import { fitToRange, propertiesOf } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { SECOND_MS } from "#base/time/time";
import type { Channel, CreateStage, Stage, Take } from "../channel.ts";
import type { FilterSpec } from "../filters/filter-spec.ts";
import { createFilterChain, type FilterChain } from "../filters/filters.ts";

/** A reading this close to the time of a heartbeat counts as that heartbeat. */
const JITTER_MS = 10 * SECOND_MS;
const SCRIPT_HEARTBEAT_MS = 15 * SECOND_MS;

/** Without configured filters, this stage passes every value on. */
export const applyFilters: CreateStage = (channel, next) =>
  channel.filters.length === 0 ? { take: next } : runFilters(channel, channel.filters, next);

/** Without configured filters, this stage only passes changes and heartbeats on. */
export const applyFiltersOrDeadband: CreateStage = (channel, next) => {
  const { kind, device } = channel;
  const specs = device.config.filters[kind] ?? [{ delta: propertiesOf(kind).deadband }];
  return runFilters(channel, specs, next);
};

/**
 * Like `applyFiltersOrDeadband`, but it also passes a repeated value on, unless it comes within
 * about 10 seconds. People check a reading's age to see whether their script is running.
 */
export const applyFiltersOrLimitRepeats: CreateStage = (channel, next) => {
  const { kind, device } = channel;
  const defaults = [{ delta: propertiesOf(kind).deadband }, { heartbeat: SCRIPT_HEARTBEAT_MS }];
  return runFilters(channel, device.config.filters[kind] ?? defaults, next);
};

function runFilters(channel: Channel, specs: readonly FilterSpec[], next: Take): Stage {
  let chain: FilterChain | undefined;
  let everyMs = 0;

  /** Passes the filters' output on, if there is any, and comes back for a delayed value. */
  const passOn = (reading: Reading, value: number | undefined) => {
    const delayMs = (chain?.dueMs() ?? Infinity) - channel.nowMs();
    channel.setTimer("filters", delayMs, () => passOn(reading, chain?.tick(channel.nowMs())));

    if (value === undefined) return;
    if (fitToRange(channel.kind, value) !== undefined) next({ ...reading, value });
    else channel.device.countRefusal(`implausible ${channel.kind}`);
  };

  return {
    take(reading) {
      // Passages bypass the filters, because even a repeated value changes the room's count.
      if (reading.isPassage) return next(reading);

      chain ??= createFilterChain(specs, channel.device.config.updateIntervalMs || JITTER_MS);
      // A new interval has to be stored even if the value is the same.
      if (reading.everyMs !== everyMs) chain.requestHeartbeat();
      everyMs = reading.everyMs;

      passOn(reading, chain.input(reading.value, channel.nowMs()));
      return undefined;
    },
    onStale() {
      // Values from before a fault or a silence must not affect a median.
      chain = undefined;
    },
  };
}
