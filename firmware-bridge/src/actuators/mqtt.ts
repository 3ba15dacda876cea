// The driver for the `mqtt` platform, for devices whose topics and commands are entered manually.
// Switches that are discovered automatically use `../mqtt/switch.ts` instead.

import type { DeviceBroker } from "#base/device-broker";
import type { Switched } from "#base/readings/actuator";
import { hasSeconds } from "#base/readings/fail-safe";
import type { Millis } from "#base/time/time";
import type { MqttPlugDriver } from "../mqtt/last-will.ts";
import { type ActuatorDeps, type ActuatorStatus, withSeconds } from "./driver.ts";
import { parseReportedState } from "./mqtt-report.ts";

interface MqttActuatorConfig {
  readonly topic: string;
  readonly state_topic?: string;
  readonly on_text: string;
  readonly off_text: string;
  readonly safe: Switched;
}

/** Publishes commands to a device. It only has a `read` method if `state_topic` is set. */
export class MqttActuator implements MqttPlugDriver {
  readonly hasTimer: boolean;
  readonly read?: () => Promise<ActuatorStatus | undefined>;
  private readonly broker: DeviceBroker;
  /** The last reported state. "other" means that it was neither on nor off. */
  private reported: Switched | "other" | undefined;
  private hasReportedSinceCommand = true;
  private readonly config: MqttActuatorConfig;

  constructor(config: MqttActuatorConfig, { openBroker }: Pick<ActuatorDeps, "openBroker">) {
    this.config = config;
    const { safe, on_text, off_text, state_topic: topic } = config;

    // The device has a timer if the command that leaves the safe state contains `{seconds}`.
    this.hasTimer = hasSeconds(safe === "off" ? on_text : off_text);
    this.broker = openBroker({
      topics: () => new Set(topic ? [topic] : []),
      hear: (message) => {
        // A call without a message means that the connection was lost.
        if (!message || message.topic === topic) this.handleReport(message?.text);
      },
    });
    if (!topic) return;

    this.read = async () => {
      await this.broker.connect();
      const state = this.reported;
      return state === undefined || state === "other" ? undefined : { state };
    };
  }

  get offMessage(): MqttPlugDriver["offMessage"] {
    const { topic, off_text, safe } = this.config;
    return { topic, text: withSeconds(off_text, { state: "off", safe, forMs: 0 }) };
  }

  get hasOtherState(): boolean {
    return this.reported === "other";
  }

  async switch(state: Switched, forMs: Millis): Promise<void> {
    const { topic, on_text, off_text, safe } = this.config;
    // Only keep the last report if it matches the new state, and if it arrived after the previous
    // command. So when we repeat "on", one lost report changes nothing, but a device that is gone
    // doesn't appear to confirm "on" forever.
    if (this.reported !== state || !this.hasReportedSinceCommand) this.reported = undefined;
    this.hasReportedSinceCommand = false;

    const command = state === "on" ? on_text : off_text;
    await this.broker.publish(topic, withSeconds(command, { state, safe, forMs }));
  }

  async close(): Promise<void> {
    this.broker.close();
  }

  /** Handles a state report. Without `text`, the last report is forgotten. */
  private handleReport(text: string | undefined): void {
    if (text === undefined) {
      this.reported = undefined;
      return;
    }

    const state = parseReportedState(text, { on: this.config.on_text, off: this.config.off_text });
    if (state === undefined) return;
    this.reported = state;
    this.hasReportedSinceCommand = true;
  }
}
