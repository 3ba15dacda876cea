// The pins of an emulated board, which let tests and the demo run GPIO drivers without hardware.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type {
  GpioLine,
  LineEvents,
  LineLevel,
  LineRequest,
  OutputLine,
  OutputLineRequest,
} from "../buses/gpio/port.ts";

/** GPIO pins in memory, by BCM number. As on a Pi, only one driver can have a pin open. */
export class EmulatedPins {
  protected readonly levels = new Map<number, LineLevel>();
  protected readonly listeners = new Map<number, LineEvents>();

  /** Opens an input. A pin that has never been driven follows its pull resistor. */
  async openInput({ pin, pull }: LineRequest, events: LineEvents): Promise<GpioLine> {
    if (this.listeners.has(pin)) throw new DiagnosisError(diagnose("gpio-in-use", { pin }));

    this.listeners.set(pin, events);
    const reread = () => events.level(this.levels.get(pin) ?? (pull === "up" ? 1 : 0));
    reread();
    return { reread, close: async () => void this.listeners.delete(pin) };
  }

  /** Opens an output, which has nothing connected to it. */
  async openOutput({ pin }: OutputLineRequest): Promise<OutputLine> {
    // Opening the pin as an input marks it as in use.
    const { close } = await this.openInput({ pin }, { level: () => {}, closed: () => {} });
    return { set: async () => {}, close };
  }

  /** Sets a pin's level, as the sensor that is wired to it would. */
  drive(pin: number, level: LineLevel): void {
    if (this.levels.get(pin) === level) return;

    this.levels.set(pin, level);
    this.listeners.get(pin)?.level(level);
  }
}
