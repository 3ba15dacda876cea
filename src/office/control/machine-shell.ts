// The base class of the controllers that run this Pi's actuators. A controller's logic is a pure
// state machine: given an event, it returns its next state and a list of effects, such as switching
// a relay. This "shell" stores the state and starts the effects. The subclasses `OwnActuator` and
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
  /**
   * Subclasses store their last call to the device here, and wait for it before closing the device.
   */
  protected call: Promise<void> | undefined;

  constructor(
    protected machine: Machine,
    private readonly transition: Transition<Machine, Event, Effect>,
  ) {}

  get state(): Switched {
    return this.machine.state;
  }

  /** When the current `state` (on or off) began, on the monotonic clock. */
  get sinceMs(): Millis {
    return this.machine.sinceMs;
  }

  get request(): ManualOverride | undefined {
    return this.machine.request;
  }

  /** The name of the safety cut-out that is keeping the device off, such as "overload", if any. */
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

  /**
   * Handles a "check", the event that makes the machine decide what the device should do now.
   * Returns that decision.
   */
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
