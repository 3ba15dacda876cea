// The driver for the `relay` platform, which switches a relay that is wired to a GPIO pin.

import type { Switched } from "#base/readings/actuator";
import { openOutputLine } from "../buses/gpio/open.ts";
import type { LineLevel, OpenOutputLine, OutputLine } from "../buses/gpio/port.ts";
import type { ActuatorDeps, ActuatorDriver, ActuatorStatus } from "./driver.ts";

interface GpioActuatorConfig {
  readonly pin: number;
  readonly chip?: string;
  /** Whether the relay is active-low, which means that it is on while the pin is low. */
  readonly inverted: boolean;
  readonly safe: Switched;
}

/** Opens the GPIO line on first use, and again after an error. */
export class GpioActuator implements ActuatorDriver {
  readonly hasTimer = false;
  private readonly open: OpenOutputLine;
  private line: Promise<OutputLine> | undefined;
  private state: Switched | undefined;
  private readonly config: GpioActuatorConfig;

  constructor(
    config: GpioActuatorConfig,
    { openLine = openOutputLine }: Pick<ActuatorDeps, "openLine">,
  ) {
    this.config = config;
    this.open = openLine;
  }

  /**
   * Returns the state that the kernel last confirmed. If there is none, the relay is first switched
   * to its safe state. We can't detect whether the relay's contact has actually moved.
   */
  async read(): Promise<ActuatorStatus> {
    const { state = this.config.safe } = this;
    if (this.state === undefined) await this.switch(state);
    return { state };
  }

  async switch(state: Switched): Promise<void> {
    const { pin, chip, safe } = this.config;
    const place = chip === undefined ? { pin } : { pin, chip };
    const opening = this.line ?? this.open({ ...place, safe: this.levelOf(safe) });
    this.line = opening;

    try {
      const line = await opening;
      await line.set(this.levelOf(state));
      this.state = state;
    } catch (error) {
      this.state = undefined;
      // The next call opens the line again.
      if (this.line === opening) this.line = undefined;
      await opening.then((line) => line.close()).catch(() => {});
      throw error;
    }
  }

  async close(): Promise<void> {
    await this.line?.then((line) => line.close()).catch(() => {});
  }

  private levelOf(state: Switched): LineLevel {
    if (this.config.inverted) return state === "on" ? 0 : 1;
    return state === "on" ? 1 : 0;
  }
}
