import { type Fault, fault } from "../../base/problems/fault.ts";
import type { Switched } from "../../base/readings/output.ts";
import { HOUR_MS, type Millis, SECOND_MS } from "../../base/time/time.ts";

/** A run has to gain this many °C within this time. With heavy walls, it gains 0.4 in an hour. */
const GAIN_MIN = 0.3;
const RUN_MS_MAX = 2 * HOUR_MS;
/** A room this close to its setpoint has it, in °C. */
const REACHED = 0.5;

/** A room that a device is to heat or cool. Temperatures are in °C. */
export interface RoomNeed {
  readonly kind: "heating" | "cooling";
  /** Its name, for people. */
  readonly room: string;
  readonly temperature: number;
  readonly setpoint: number;
}

/** Notices a heater or cooler that runs without bringing its room closer to the setpoint. */
export class EffectWatch {
  fault: Fault | undefined;
  /** Since the last gain: the worst temperature, negated for cooling, and the time of runs. */
  private trial: { readonly room: string; worst: number; ranMs: Millis } | undefined;
  private notedMs: Millis = 0;

  /** Call it at each check. "paused": the device's bounds interrupt the run. */
  note(need: RoomNeed | "paused" | undefined, state: Switched, nowMs: Millis): void {
    const ranMs = state === "on" ? nowMs - this.notedMs : 0;
    this.notedMs = nowMs;
    if (need === "paused") return;
    const sign = need?.kind === "cooling" ? -1 : 1;
    this.fault = undefined;
    if (need === undefined || sign * (need.setpoint - need.temperature) <= REACHED) {
      this.trial = undefined;
      return;
    }
    const { room, kind } = need;
    const level = sign * need.temperature;
    if (this.trial?.room !== room || level >= this.trial.worst + GAIN_MIN) {
      this.trial = { room, worst: level, ranMs: 0 };
      return;
    }
    this.trial.worst = Math.min(this.trial.worst, level);
    this.trial.ranMs += ranMs;
    if (this.trial.ranMs < RUN_MS_MAX) return;
    const type = kind === "heating" ? "heating-without-effect" : "cooling-without-effect";
    this.fault = fault(type, { room, run_s: RUN_MS_MAX / SECOND_MS });
  }
}
