// The `mqtt_climate` platform, for air conditioners that are discovered over MQTT. This file only
// transports the values, and `actuators/air-conditioner.ts` interprets them.
//
// Each value of a device is a "channel", with a role such as "mode". A channel's `command` is the
// topic that sets it. `parts` looks up this unit's channels and their last values by role.

import { fault } from "#base/problems/fault";
import {
  airConditioner,
  type ClimateEntity,
  type ClimateLink,
  type UnitCommand,
} from "../actuators/air-conditioner.ts";
import type { ValveDriver } from "../actuators/driver.ts";
import { ClimateParts, SCHEDULES } from "./climate-parts.ts";
import type { DiscoveryDeps } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import { DiscoveredLink } from "./link.ts";
import type { ChannelReport } from "./mqtt-device.ts";

const SETTABLE_ROLES = ["mode", "cooling-setpoint", "heating-setpoint"] as const;

interface MqttClimateConfig {
  readonly discovery_id: string;
  readonly entity: string;
  readonly may_heat?: boolean;
}

export function mqttClimate(config: MqttClimateConfig, deps: DiscoveryDeps): ValveDriver {
  return airConditioner(config, new MqttClimateLink(config, deps));
}

class MqttClimateLink implements ClimateLink {
  private readonly link: DiscoveredLink;
  private readonly parts: ClimateParts;
  /**
   * The commands that have already taken effect. Each command explains only one change, because
   * someone may later choose the same value with the remote control.
   */
  private readonly obeyed = new WeakSet<ChannelReport>();
  /** The mode and setpoints after the last change, and whether commands caused that change. */
  private lastChange = { texts: [] as readonly (string | undefined)[], isCommanded: false };
  private readonly config: MqttClimateConfig;

  constructor(config: MqttClimateConfig, deps: DiscoveryDeps) {
    this.config = config;
    this.link = new DiscoveredLink(deps, config.discovery_id);
    this.parts = new ClimateParts(this.link, config.entity, deps.clock);
  }

  /** Returns the unit's last reported state, together with a function that sends commands to it. */
  async reach(): Promise<ClimateEntity> {
    const { link, parts } = this;
    // The setpoint's channel also describes which temperatures the unit accepts.
    const scale = await link.channel("cooling-setpoint", this.config.entity);
    const mode = parts.channel("mode");
    if (mode && parts.text("mode") === undefined) await link.ask(mode);

    this.recordCauseOfChange();
    const preset = parts.text("preset") ?? "";
    // In these presets, the unit follows its own schedule, which we warn about.
    const isScheduled = SCHEDULES.includes(preset) && parts.text("mode") !== "off";
    return {
      modes: mode?.modes ?? [],
      scale,
      // Heating and cooling have separate setpoints if different topics set them.
      hasRange: parts.channel("heating-setpoint")?.command !== scale.command,
      mode: parts.text("mode"),
      action: parts.text("action"),
      setpoints: {
        cooling: parts.degC("cooling-setpoint"),
        heating: parts.degC("heating-setpoint"),
      },
      status: {
        temperature: parts.degC("own-temperature"),
        battery: link.device?.firstValue("battery"),
        isByProgram: this.lastChange.isCommanded,
        warning: isScheduled ? fault("valve-preset", { preset }) : undefined,
      },
      send: (command) => this.send(command),
    };
  }

  close(): void {
    this.link.close();
  }

  /** The mode goes first, because many units ignore a setpoint while they are off. */
  private async send({ mode, setpoints }: UnitCommand): Promise<void> {
    const set = async (role: Channel["role"], text: string) =>
      this.link.command(await this.link.channel(role, this.config.entity), text);
    if (mode !== undefined) await set("mode", mode);
    for (const [job, value] of setpoints) await set(`${job}-setpoint`, String(value));
  }

  /**
   * Records whether commands on the broker explain the latest change. If they don't, someone has
   * used the remote control.
   */
  private recordCauseOfChange(): void {
    const texts = SETTABLE_ROLES.map((role) => this.parts.text(role));
    const causes = SETTABLE_ROLES.map((role) => this.findNewlyObeyed(role));
    const changeCauses = causes.filter((_, index) => texts[index] !== this.lastChange.texts[index]);
    if (changeCauses.length > 0)
      this.lastChange = { texts, isCommanded: !changeCauses.includes(undefined) };

    for (const cause of causes) if (cause) this.obeyed.add(cause);
  }

  /** Returns the last command for a role, if the device matches it and it isn't in `obeyed` yet. */
  private findNewlyObeyed(role: Channel["role"]): ChannelReport | undefined {
    const { device } = this.link;
    const topic = this.parts.channel(role)?.command;

    // A "commanded" channel records the commands that anyone sends to the device.
    const channel = device?.withRole("commanded").find((candidate) => candidate.topic === topic);
    const command = channel && device?.reports.get(channel);
    // An old command is one that was only repeated, for example as a retained message.
    if (command === undefined || command.isOld || this.obeyed.has(command)) return undefined;

    const text = this.parts.text(role);
    return text === command.text || Number(text) === Number(command.text) ? command : undefined;
  }
}
