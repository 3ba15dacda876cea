import type { Switched } from "#base/readings/actuator";
import type { FakeBroker } from "./broker.ts";

/**
 * A device as Zigbee2MQTT 2.14 shows it with its default settings. Each message has all cached
 * values and a new link quality. Nothing is retained, and nothing says that a device is gone.
 */
export class ZigbeeDevice {
  private cache: Readonly<Record<string, unknown>> = {};
  private messages = 0;

  constructor(
    protected readonly broker: FakeBroker,
    protected readonly topic: string,
  ) {}

  /** The device reports these values over the air. */
  report(values: Readonly<Record<string, unknown>>): void {
    this.messages += 1;
    this.cache = { ...this.cache, ...values, linkquality: 90 + (this.messages % 30) };
    this.broker.publish(this.topic, this.cache);
  }
}

/** A plug that takes all that the Pis publish. Zigbee2MQTT only logs a command that fails. */
export class ZigbeePlug extends ZigbeeDevice {
  state: Switched = "off";
  /** Some plugs can't be asked, but confirm each command. */
  answers: "all" | "commands" | "nothing" = "all";
  /** The number of further commands that get lost. */
  loseCommands = 0;

  /** `later` runs an answer after its time on the air. */
  constructor(broker: FakeBroker, topic: string, later: (answer: () => void) => void) {
    super(broker, topic);
    broker.onPublish = (to, text) => {
      const isCommand = to === `${topic}/set`;
      if (this.answers === "nothing" || (!isCommand && this.answers === "commands")) return;
      if (isCommand && this.loseCommands-- > 0) return;

      if (isCommand) this.state = text === "ON" ? "on" : "off";
      const state = this.state.toUpperCase();
      later(() => this.report({ state }));
    };
  }
}
