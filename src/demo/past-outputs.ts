// Switches the demo's heater, cooler and fan in the made-up past, as its Pis do from the start on.

import type { OutputKind } from "#base/readings/output";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import { COOLING, HEATING } from "#office/control/thermostat-wish";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { aimOf } from "#office/thermostats/aim";
import { hourOf, isWorkday } from "./habits.ts";
import type { DemoReading } from "./office-day.ts";

/** The usual temperatures of the rooms with a heater, and of those with a cooler. */
export const HEATED_TO_DEGC = { lab: 21 };
export const COOLED_TO_DEGC = { "open-space": 23 };
/** For each missing °C. The lab's heater is a little slower, so its head start never pauses. */
export const HEAD_START_MINUTES = 15;

/** These are the defaults of an office's settings, which the demo keeps. */
const WORK = { from: 8, to: 18 };
const POLICY = { saving: 16, savingCooling: 28, headStartMsMax: 6 * HOUR_MS };

interface Output {
  readonly id: string;
  readonly kind: OutputKind;
  readonly usual: number;
}

const OUTPUTS: Readonly<Record<string, Output>> = {
  lab: { id: "heater", kind: "heating", usual: HEATED_TO_DEGC.lab },
  "open-space": { id: "cooler", kind: "cooling", usual: COOLED_TO_DEGC["open-space"] },
  "meeting-room": { id: "fan", kind: "ventilation", usual: 0 },
};

/** The output of one room. In a room without one, nothing ever runs. */
export class PastOutput {
  private readonly output: Output | undefined;
  private isOn = false;
  private isEarly = false;

  constructor(room: string) {
    this.output = OUTPUTS[room];
  }

  get running(): readonly OutputKind[] {
    return this.output && this.isOn ? [this.output.kind] : [];
  }

  /** Switches by the room's readings. Returns the readings that a Pi records of the output. */
  follow(date: Date, readings: readonly DemoReading[]): readonly DemoReading[] {
    if (this.output === undefined) return [];
    const { id: sensor, kind } = this.output;
    const measured = (wanted: string) => readings.find((one) => one.kind === wanted)?.value ?? 0;

    if (kind === "ventilation") {
      const { above, hysteresis } = READY_RULES.fan;
      this.isOn = measured("co2") > above - (this.isOn ? hysteresis : 0);
      return [{ sensor, kind: "relay", value: Number(this.isOn) }];
    }

    const temperature = measured("temperature");
    const job = kind === "heating" ? "heating" : "cooling";
    const { state, heatTo, coolTo } = aimOf(
      {
        ...POLICY,
        mode: job === "heating" ? "heat" : "cool",
        usual: this.output.usual,
        headStartMs: HEAD_START_MINUTES * MINUTE_MS,
      },
      {
        workInMs: hoursUntilWork(date) * HOUR_MS,
        isEarly: this.isEarly,
        isOccupied: measured("motion") > 0,
        isWindowOpen: false,
      },
      { temperature, isHeating: this.isOn },
    );
    const edge = this.isOn ? "stop" : "start";
    this.isEarly = state === "early";
    this.isOn =
      temperature < (heatTo ?? -Infinity) + HEATING[edge] ||
      temperature > (coolTo ?? Infinity) + COOLING[edge];

    const value = Number(this.isOn);
    return [
      { sensor, kind: "relay", value },
      { sensor, kind: job, value },
    ];
  }
}

/** 0 in working hours. Work on a later day is further away than any head start. */
function hoursUntilWork(date: Date): number {
  const hour = hourOf(date);
  return isWorkday(date) && hour < WORK.to ? Math.max(0, WORK.from - hour) : Infinity;
}
