// The driver for the `simulated` platform, which needs no hardware. Its values come from the model
// in `simulated-office.ts`, and are marked as simulated.

import type { Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { MINUTE_MS } from "#base/time/time";
import { repeatEvery } from "#base/time/timers";
import {
  type BaseConfig,
  type Sensor,
  type SensorDeps,
  type SensorHealth,
  toReading,
} from "./sensor.ts";
import type { SimulatedKind } from "./simulated-office.ts";
import { SimulatedOffice } from "./simulated-office.ts";

/** The simulated time before the first reading, so that rooms differ from the start. */
const WARM_UP_MS = 90 * MINUTE_MS;

interface SimulatedConfig extends BaseConfig {
  readonly kinds: readonly SimulatedKind[];
}

export class SimulatedDriver implements Sensor {
  readonly platform = "simulated";
  readonly name: string;
  private readonly office: SimulatedOffice;
  private cancelInterval: (() => void) | undefined;
  private lastMs: Millis;
  private readonly config: SimulatedConfig;
  private readonly deps: Omit<SensorDeps, "log">;

  constructor(config: SimulatedConfig, deps: Omit<SensorDeps, "log">) {
    this.config = config;
    this.deps = deps;
    this.name = config.name;
    this.office = new SimulatedOffice(deps.random);
    this.lastMs = deps.clock.monotonicMs() - WARM_UP_MS;
  }

  start(emit: (reading: Reading) => void): void {
    const measure = () => this.measure(emit);
    this.cancelInterval = repeatEvery(this.deps.timers, this.config.updateIntervalMs, measure);
    measure();
  }

  health(): SensorHealth {
    return { state: "simulated" };
  }

  async stop(): Promise<void> {
    this.cancelInterval?.();
  }

  private measure(emit: (reading: Reading) => void): void {
    const { clock } = this.deps;
    const nowMs = clock.monotonicMs();
    const hour = localHour(clock.wallMs());
    this.office.advance(nowMs - this.lastMs, hour, nowMs);
    this.lastMs = nowMs;

    for (const kind of this.config.kinds) {
      const value = this.office.measure(kind, hour);
      emit({ ...toReading(this.config, { kind, value }), simulated: true });
    }
  }
}

/** The local time of day in hours, from 0 to 24. */
function localHour(wallMs: Millis): number {
  const date = new Date(wallMs);
  return date.getHours() + date.getMinutes() / 60;
}
