import { MINUTE_MS, type Millis } from "#base/time/time";

/** In °C. */
const SHIFT_MAX = 6;
/** For an air conditioner that reports no temperature. Each warm morning would add to it. */
const BLIND_SHIFT_MAX = 2;
const STEP = 0.5;
/** Many valves open only this far below their setpoint, in °C. */
const SLACK = 1;
/** Each change costs battery, and a radiator needs this long to follow it. */
const HOLD_MS = 30 * MINUTE_MS;
/** An air conditioner beeps at each change. This allows 16 in a day. */
const UNIT_HOLD_MS = 90 * MINUTE_MS;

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
  private measuredMs = Number.NEGATIVE_INFINITY;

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

  /** The same for an air conditioner. Its shift outlasts a short silence of the thermometer. */
  followUnit(room: ValveRoom, job: "heating" | "cooling", nowMs: Millis): void {
    const { target, temperature, valve } = room;
    if (temperature !== undefined) this.measuredMs = nowMs;
    if (nowMs - this.changedMs <= UNIT_HOLD_MS) return;
    if (nowMs - this.measuredMs > UNIT_HOLD_MS) this.change(0, nowMs);
    if (target === undefined || temperature === undefined || valve === undefined) return;

    const missing = within(target - temperature, -SLACK, SLACK);
    if (valve.temperature !== undefined) {
      const push = job === "cooling" ? Math.min(missing, 0) : Math.max(missing, 0);
      this.change(valve.temperature - temperature + push / 2, nowMs);
    } else {
      this.change(within(this.degC + missing, -BLIND_SHIFT_MAX, BLIND_SHIFT_MAX), nowMs);
    }
  }

  /** Goes on with the shift of another Pi, or of an earlier process. */
  resume(degC: number, nowMs: Millis): void {
    this.change(degC, nowMs);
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
