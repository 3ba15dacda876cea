// The part of a controller that connects a pure state machine to a real driver. `OwnActuator` and
// `OwnValve` each add their own machine, and the calls to their kind of device.

import type { Switched } from "#base/readings/actuator";
import type { Millis } from "#base/time/time";
import {
  type ControlCore,
  type ManualOverride,
  trippedProtection,
  type Verdict,
} from "./machine/core.ts";

type Transition<Machine, Event, Effect> = (
  machine: Machine,
  event: Event,
) => { readonly machine: Machine; readonly effects: readonly Effect[] };

/** Holds the state of a machine, feeds it events, and performs the effects that it returns. */
export abstract class MachineShell<Machine extends ControlCore, Event, Effect> {
  /** The last call to the device, which has to finish before the device is closed. */
  protected call: Promise<void> | undefined;

  constructor(
    protected machine: Machine,
    private readonly transition: Transition<Machine, Event, Effect>,
  ) {}

  get state(): Switched {
    return this.machine.state;
  }

  get sinceMs(): Millis {
    return this.machine.sinceMs;
  }

  get request(): ManualOverride | undefined {
    return this.machine.request;
  }

  get tripped(): string | undefined {
    return trippedProtection(this.machine);
  }

  /** Carries out one effect. It must not reject, but report a failure as an event. */
  protected abstract perform(effect: Effect): Promise<void> | undefined;

  /** Handles an event, and starts its effects. */
  protected dispatch(event: Event): void {
    for (const effect of this.advance(event)) void this.perform(effect);
  }

  /** Handles an event, and waits for each of its effects before it starts the next. */
  protected async dispatchAndWait(event: Event): Promise<void> {
    for (const effect of this.advance(event)) await this.perform(effect);
  }

  /** Handles a check, and returns its decision. */
  protected dispatchCheck(check: Event): Verdict {
    this.dispatch(check);

    const { verdict } = this.machine;
    if (verdict === undefined) throw new Error("The check has ended without a decision.");
    return verdict;
  }

  private advance(event: Event): readonly Effect[] {
    const { machine, effects } = this.transition(this.machine, event);
    this.machine = machine;
    return effects;
  }
}
