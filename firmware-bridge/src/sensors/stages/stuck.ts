// Fails a channel whose value hasn't changed for a day.

import { isDeepStrictEqual } from "node:util";
import { type Fault, fault } from "#base/problems/fault";
import { propertiesOf } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { DAY_MS, SECOND_MS } from "#base/time/time";
import type { CreateStage } from "../channel.ts";

/** A real room's values always change within this time. */
const STUCK_MS = DAY_MS;

/** Refuses the value of a chip that keeps measuring exactly the same. */
export const refuseStuck: CreateStage = (channel, next) => {
  // Only the kinds that are checked for spikes are also expected to keep changing.
  if (propertiesOf(channel.kind).jumpMax === undefined) return { take: next };

  let changedMs = 0;
  return {
    take(reading) {
      const { accepted, device } = channel;
      if (reading.value !== accepted?.value) changedMs = channel.nowMs();

      // A sensor that was stuck at this value before a restart is still stuck.
      const wasStuck = !accepted && isDeepStrictEqual(device.deps.lastFault, stuckFault(reading));
      if (!wasStuck && channel.nowMs() - changedMs < STUCK_MS) return next(reading);

      channel.fail(stuckFault(reading));
      return undefined;
    },
  };
};

function stuckFault({ kind, value }: Reading): Fault {
  return fault("sensor-stuck", { kind, value, stuck_s: STUCK_MS / SECOND_MS });
}
