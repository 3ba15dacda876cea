import { MINUTE_MS, type Millis } from "../../base/time/time.ts";

/** In °C. */
const SHIFT_MAX = 6;
const STEP = 0.5;
/** Many valves open only this far below their setpoint, in °C. */
const SLACK = 1;
/** Each change costs battery, and a radiator needs this long to follow it. */
const HOLD_MS = 30 * MINUTE_MS;

/** A room with a radiator valve. Temperatures are in °C. Undefined: there is no fresh value. */
export interface ValveRoom {
  /** Undefined: the thermostat does not ask the valve to keep a temperature. */
  readonly target: number | undefined;
  readonly temperature: number | undefined;
  /** Undefined: the valve has not reported. */
  readonly valve:
    | { readonly temperature: number | undefined; readonly isHeating: boolean | undefined }
    | undefined;
}

/**
 * A valve measures beside its radiator. The shift is added to its setpoint, so that it opens and
 * closes as the room's thermometer says.
 */
export class ValveShift {
  /** From -6 to 6, in steps of 0.5. */
  degC = 0;
  private changedMs = Number.NEGATIVE_INFINITY;

  /** Call it at each check. Only the end of the shift does not wait for the last change. */
  follow({ target, temperature, valve }: ValveRoom, nowMs: Millis): void {
    if (temperature === undefined) {
      this.change(0, nowMs);
      return;
    }
    if (target === undefined || valve === undefined || nowMs - this.changedMs <= HOLD_MS) return;

    const missing = target - temperature;
    if (valve.temperature !== undefined) {
      this.change(valve.temperature - temperature + within(missing, 0, SLACK), nowMs);
      return;
    }

    // A closed valve can't cool the room. Lowering it further would only delay the next morning.
    const lowest = valve.isHeating ? -SHIFT_MAX : Math.min(this.degC, 0);
    this.change(Math.max(this.degC + within(missing, -SLACK, SLACK), lowest), nowMs);
  }

  private change(wanted: number, nowMs: Millis): void {
    const degC = within(wanted, -SHIFT_MAX, SHIFT_MAX);
    if (Math.abs(degC - this.degC) < STEP) return;
    this.degC = Math.round(degC / STEP) * STEP;
    this.changedMs = nowMs;
  }
}

function within(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
