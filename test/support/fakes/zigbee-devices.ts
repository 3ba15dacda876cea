import type { Switched } from "#base/readings/actuator";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { FakeBroker } from "./broker.ts";

/**
 * A device as Zigbee2MQTT 2.14 shows it with its default settings. Each message has all cached
 * values and a new link quality. Nothing is retained, and nothing says that a device is gone.
 */
export class ZigbeeDevice {
  private cache: Readonly<Record<string, unknown>> = {};
  private messages = 0;
  protected readonly broker: FakeBroker;
  protected readonly topic: string;

  constructor(broker: FakeBroker, topic: string) {
    this.broker = broker;
    this.topic = topic;
  }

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

/**
 * A plug with a button and a power-on state. It also has Tuya's `countdown`, which toggles the relay
 * when it ends. Every command to switch cancels the countdown, but the button doesn't.
 */
export class TimedZigbeePlug extends ZigbeeDevice {
  state: Switched = "off";
  readonly changes: Switched[] = [];
  /** The values that were written to its options, such as `power_outage_memory on`. */
  readonly writes: string[] = [];
  /** Without Zigbee2MQTT and the broker, nothing reaches the plug, and nobody hears it. */
  isCutOff = false;
  private cancelCountdown = () => {};
  private readonly timers: Timers;

  constructor(broker: FakeBroker, topic: string, timers: Timers) {
    super(broker, topic);
    this.timers = timers;
    broker.onPublish = (to, text) => {
      if (this.isCutOff || !to.startsWith(topic)) return;

      const [, verb, option] = to.slice(topic.length).split("/");
      if (option !== undefined) {
        this.writes.push(`${option} ${text}`);
        this.answer({ [option]: text });
      } else if (verb === "set")
        this.obey(text.startsWith("{") ? JSON.parse(text) : { state: text });
      else this.answer({});
    };
  }

  press(): void {
    this.relay(this.state === "on" ? "off" : "on");
  }

  private obey({
    state,
    countdown,
  }: {
    readonly state: string;
    readonly countdown?: number;
  }): void {
    this.cancelCountdown();
    this.relay(state === "ON" ? "on" : "off");
    if (countdown)
      this.cancelCountdown = this.timers.set(countdown * SECOND_MS, () => this.press());
  }

  private relay(state: Switched): void {
    if (state !== this.state) this.changes.push(state);
    this.state = state;
    this.answer({});
  }

  private answer(values: Readonly<Record<string, unknown>>): void {
    const state = this.state.toUpperCase();
    if (!this.isCutOff) this.timers.set(50, () => this.report({ ...values, state }));
  }
}
