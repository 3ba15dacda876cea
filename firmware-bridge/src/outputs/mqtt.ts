import type { DeviceBroker } from "../../../src/base/device-broker.ts";
import type { Switched } from "../../../src/base/readings/output.ts";
import type { Millis } from "../../../src/base/time/time.ts";
import {
  hasSeconds,
  type OutputDeps,
  type OutputDriver,
  type OutputStatus,
  withSeconds,
} from "./driver.ts";

interface MqttOutputConfig {
  readonly topic: string;
  readonly state_topic?: string;
  readonly on_text: string;
  readonly off_text: string;
  readonly safe: Switched;
}

/** The word alone, or the field of Zigbee2MQTT, Tasmota or Shelly in a JSON object. */
const STATE =
  /(?:^|"(?:state|POWER|output)"\s*:\s*"?)(?:(ON|on|true|1)|OFF|off|false|0)\s*(?:$|[",}])/;

/** The platform `mqtt`: publishes a text to the topic of a device, and listens to its reports. */
export class MqttOutput implements OutputDriver {
  readonly hasTimer: boolean;
  readonly read?: () => Promise<OutputStatus | undefined>;
  private readonly broker: DeviceBroker;
  private reported: Switched | undefined;
  private hasReportedSinceCommand = true;

  constructor(
    private readonly config: MqttOutputConfig,
    { openBroker }: Pick<OutputDeps, "openBroker">,
  ) {
    const { safe, on_text, off_text, state_topic: topic } = config;
    this.hasTimer = hasSeconds(safe === "off" ? on_text : off_text);
    this.broker = openBroker({
      topics: () => new Set(topic ? [topic] : []),
      hear: (message) => (!message || message.topic === topic) && this.hear(message?.text),
    });
    if (!topic) return;
    this.read = async () => {
      await this.broker.connect();
      return this.reported && { state: this.reported };
    };
  }

  async switch(state: Switched, forMs: Millis): Promise<void> {
    const { topic, on_text, off_text } = this.config;
    // A report can be lost and a device can be gone, so the last report may no longer count.
    if (this.reported !== state || !this.hasReportedSinceCommand) this.reported = undefined;
    this.hasReportedSinceCommand = false;
    await this.broker.publish(topic, withSeconds(state === "on" ? on_text : off_text, forMs));
  }

  async close(): Promise<void> {
    this.broker.close();
  }

  private hear(text: string | undefined): void {
    const found = STATE.exec(text ?? "");
    this.hasReportedSinceCommand ||= found !== null;
    if (found !== null) this.reported = found[1] === undefined ? "off" : "on";
    else if (text === undefined) this.reported = undefined;
  }
}
