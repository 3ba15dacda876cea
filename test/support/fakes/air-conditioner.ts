import type { FakeBroker } from "./broker.ts";

/** A split unit with Home Assistant's MQTT discovery. It retains its state. */
export class FakeAirConditioner {
  mode = "off";
  setpoint = 26;
  /** It loses all commands. */
  isDeaf = false;
  /** The text of each message that was sent to it: a mode or a setpoint. */
  readonly commands: string[] = [];
  readonly settings;
  private temperature = 27;
  private readonly broker: FakeBroker;
  private readonly id: string;
  private readonly announced: object;

  /** `announced` replaces fields of its discovery message. */
  constructor(broker: FakeBroker, id: string, announced: object = {}) {
    this.broker = broker;
    this.id = id;
    this.announced = announced;
    this.settings = { platform: "mqtt_climate", discovery_id: id, entity: "climate" };
    const others = broker.onPublish;
    broker.onPublish = (topic, text) =>
      topic.startsWith(`${id}/`) ? this.hear(topic, text) : others(topic, text);
    this.announce();
  }

  get action(): "cooling" | "heating" | "idle" | "off" {
    const { mode, temperature, setpoint } = this;
    if (mode.includes("cool") && temperature > setpoint) return "cooling";
    if (mode.includes("heat") && temperature < setpoint) return "heating";
    return mode === "off" ? "off" : "idle";
  }

  announce(): void {
    const { broker, id } = this;
    const config = {
      "~": id,
      dev: { ids: [id], name: id },
      modes: ["off", "heat_cool", "cool", "heat", "dry", "fan_only"],
      mode_cmd_t: "~/mode/set",
      mode_stat_t: "~/mode",
      temp_cmd_t: "~/setpoint/set",
      temp_stat_t: "~/setpoint",
      curr_temp_t: "~/temperature",
      act_t: "~/action",
      min_temp: 16,
      max_temp: 31,
      temp_step: 0.5,
      ...this.announced,
    };
    broker.publish(`${broker.prefix}/climate/${id}/climate/config`, config, "retained");
    this.report();
  }

  remote(choice: { readonly mode?: string; readonly setpoint?: number }): void {
    Object.assign(this, choice);
    this.report();
  }

  /** Sets the temperature at its air intake. */
  measure(degC: number): void {
    this.temperature = degC;
    this.report();
  }

  private hear(topic: string, text: string): void {
    this.commands.push(text);
    this.broker.publish(topic, text);
    if (this.isDeaf) return;
    this.remote(topic.endsWith("/mode/set") ? { mode: text } : { setpoint: Number(text) });
  }

  private report(): void {
    const { mode, setpoint, temperature, action } = this;
    for (const [name, value] of Object.entries({ mode, setpoint, temperature, action })) {
      this.broker.publish(`${this.id}/${name}`, value, "retained");
    }
  }
}
