import type { Switched } from "#base/readings/actuator";
import type { Millis } from "#base/time/time";
import type { ActuatorDriver, ActuatorStatus } from "#firmware-bridge/actuators/driver";

/** A device that answers at once, and notes when it was switched in simulated time. */
export class FakeActuator implements ActuatorDriver {
  state: Switched = "off";
  isBroken = false;
  /** It accepts this many further commands without following them. */
  loseCommands = 0;
  readonly changes: { readonly state: Switched; readonly atMs: Millis }[] = [];
  readonly hasTimer: boolean;
  readonly read?: () => Promise<ActuatorStatus>;
  /** Each command that it got. */
  readonly commands: { readonly state: Switched; readonly atMs: Millis }[] = [];
  private readonly nowMs: () => Millis;
  private readonly platform: string;

  constructor(nowMs: () => Millis, platform: string) {
    this.nowMs = nowMs;
    this.platform = platform;
    this.hasTimer = ["shelly", "tasmota"].includes(platform);
    if (["ir", "http", "mqtt"].includes(platform)) return;
    this.read = async () => {
      this.failIfBroken();
      return { state: this.state };
    };
  }

  async switch(state: Switched): Promise<void> {
    this.failIfBroken();
    this.commands.push({ state, atMs: this.nowMs() });
    if (this.loseCommands > 0) this.loseCommands -= 1;
    else this.set(state);
  }

  async close(): Promise<void> {
    this.lose();
  }

  /** Its Pi has let go of it. Only a relay falls off. */
  lose(): void {
    if (this.platform === "relay") this.set("off");
  }

  set(state: Switched): void {
    if (state !== this.state) this.changes.push({ state, atMs: this.nowMs() });
    this.state = state;
  }

  private failIfBroken(): void {
    if (this.isBroken) throw new Error("no route to the plug: check its power");
  }
}
