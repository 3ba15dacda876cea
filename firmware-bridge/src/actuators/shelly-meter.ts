// Reads the built-in power meter of a relay in a first-generation (Gen1) Shelly.

import * as v from "valibot";

const WATT_MINUTES_PER_KWH = 60_000;

const listsSchema = v.object({ relays: v.array(v.unknown()), meters: v.array(v.unknown()) });
const workingMeterSchema = v.object({
  power: v.number(),
  // This is the result of the meter's self-check.
  is_valid: v.optional(v.literal(true)),
  // A Shelly 1 has no power meter. It reports a configured number, without a timestamp.
  timestamp: v.number(),
  total: v.fallback(v.optional(v.number()), undefined),
});

interface RelayMeter {
  readonly powerW?: number;
  readonly energyKwh?: number | undefined;
}

/** Takes the response to `/status`. The result is empty unless the relay has a working meter. */
export function readGen1Meter(status: unknown, channel: number): RelayMeter {
  // A Shelly 2 has one meter for both relays, which would make a relay that is off look stuck.
  if (!v.is(listsSchema, status) || status.meters.length < status.relays.length) return {};

  const { success, output: meter } = v.safeParse(workingMeterSchema, status.meters[channel]);
  if (!success) return {};
  return { powerW: meter.power, energyKwh: meter.total && meter.total / WATT_MINUTES_PER_KWH };
}
