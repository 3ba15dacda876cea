import assert from "node:assert/strict";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { systemTimers } from "#base/time/timers";
import type { OutputDeps } from "#firmware-bridge/outputs/driver";
import type { PlugConfig } from "#firmware-bridge/outputs/plug";
import { ShellyOutput } from "#firmware-bridge/outputs/shelly";
import { TasmotaOutput } from "#firmware-bridge/outputs/tasmota";
import { ManualClock } from "../../support/manual-time.ts";
import type { PlugModel } from "../../support/stand-ins/plugs.ts";

export const MODELS: readonly PlugModel[] = ["shelly1", "shelly-plus", "tasmota"];

/** The real driver for a model of plug. */
export function driverFor(
  model: PlugModel,
  config: Partial<PlugConfig> & Pick<PlugConfig, "address">,
  deps: Partial<OutputDeps> = {},
): ShellyOutput | TasmotaOutput {
  return new (model === "tasmota" ? TasmotaOutput : ShellyOutput)(
    { channel: 0, username: "admin", safe: "off", ...config },
    {
      clock: new ManualClock(),
      timers: systemTimers,
      random: new SeededRandom(1),
      log: silentLog,
      openBroker: () => assert.fail("a plug needs no broker"),
      ...deps,
    },
  );
}
