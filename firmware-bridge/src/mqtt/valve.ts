// The driver for the `mqtt_valve` platform, which controls a discovered radiator valve. A valve
// only follows its setpoint, or "regulates", in certain modes and presets, and these differ between
// models. We select the right ones if we know them. Otherwise, the status includes a warning.

import { type Fault, fault } from "#base/problems/fault";
import type { ValveDriver, ValveStatus } from "../actuators/driver.ts";
import { allowedSetpoint, nearestSetpoint, reportedSetpoint } from "../actuators/setpoint-scale.ts";
import { ClimateParts, SCHEDULES } from "./climate-parts.ts";
import type { DiscoveryDeps } from "./discovery.ts";
import { DiscoveredLink } from "./link.ts";
import { regulatingModeOf } from "./valve-models.ts";

/**
 * A valve regulates in one of these modes, but its discovery message doesn't say which. Depending
 * on the model, the other mode either follows the valve's own schedule or opens it fully.
 */
const MODES = ["heat", "auto"];
/** The preset in which a valve stays open. */
const OPEN_PRESET = "on";
/** This preset opens the valve too, but ends by itself. */
const BOOST_PRESET = "boost";
/** The names of the preset in which a valve holds a set temperature. */
const MANUAL_PRESETS = ["manual", "hold"];

interface MqttValveConfig {
  readonly discovery_id: string;
  readonly entity: string;
  /** The user's setting for the mode in which the valve regulates, if that can't be detected. */
  readonly regulates_in?: string | undefined;
}

export class MqttValve implements ValveDriver {
  private readonly link: DiscoveredLink;
  /**
   * Looks up the valve's channels and their latest values by role, such as "mode". A channel is
   * read from its `topic`, and set through its `command` topic. Either can be missing.
   */
  private readonly parts: ClimateParts;
  private readonly config: MqttValveConfig;

  constructor(config: MqttValveConfig, deps: DiscoveryDeps) {
    this.config = config;
    this.link = new DiscoveredLink(deps, config.discovery_id);
    this.parts = new ClimateParts(this.link, config.entity, deps.clock);
  }

  async read(): Promise<ValveStatus> {
    const channel = await this.link.channel("setpoint", this.config.entity);
    const { device } = this.link;
    const degC = this.parts.degC("setpoint") ?? 0;
    const temperature = this.parts.degC("own-temperature");
    const action = this.parts.text("action");
    const isBelowSetpoint = temperature === undefined ? undefined : temperature < degC;

    const mode = this.classifyMode();
    const preset = this.parts.text("preset") ?? "";
    const isScheduled = SCHEDULES.includes(preset) || this.isAutoInDoubt(preset);
    // "commanded" is the last setpoint that anyone has sent to the valve over MQTT.
    const isCommanded = mode !== "wrong" && this.parts.degC("commanded") === degC;

    return {
      setpoint: reportedSetpoint(degC),
      mode:
        mode === "regulating" && [OPEN_PRESET, BOOST_PRESET].includes(preset) ? "unknown" : mode,
      // This is true if the setpoint may come from a schedule or a command, rather than from the
      // knob.
      isByProgram: mode !== "off" && (isScheduled || isCommanded),
      warning: this.findWarning(mode, preset),
      temperature,
      isHeating: action?.startsWith("heat") ?? (mode !== "off" && isBelowSetpoint),
      battery: device?.firstValue("battery"),
      nearestSetpoint: (wanted) => nearestSetpoint(channel, wanted),
    };
  }

  async set(degC: number): Promise<void> {
    const channel = await this.link.channel("setpoint", this.config.entity);
    const mode = this.parts.channel("mode");
    const required = this.regulatingMode();
    if (mode && required && this.modeText() !== required) await this.link.command(mode, required);

    const preset = this.parts.channel("preset");
    const manual = this.neededPreset();
    if (preset && manual) await this.link.command(preset, manual);

    await this.link.command(channel, String(allowedSetpoint(channel, degC)));
  }

  async close(): Promise<void> {
    this.link.close();
  }

  /** Returns the mode in which the valve regulates, or undefined if that needs `regulates_in`. */
  private regulatingMode(): string | undefined {
    const offered = MODES.filter((mode) => this.parts.channel("mode")?.modes?.includes(mode));
    if (offered.length === 1) return offered[0];

    const { device } = this.link;
    const hasKnownModel = device?.isZigbee && offered.length > 0;
    return (
      this.config.regulates_in ?? (hasKnownModel ? regulatingModeOf(device.about.model) : undefined)
    );
  }

  /** Returns the preset to select, if the current one keeps the valve from holding a setpoint. */
  private neededPreset(): string | undefined {
    const { command, modes = [] } = this.parts.channel("preset") ?? {};
    const isWrong = [...SCHEDULES, OPEN_PRESET].includes(this.parts.text("preset") ?? "");
    if (!isWrong || command === undefined) return undefined;
    return MANUAL_PRESETS.find((preset) => modes.includes(preset));
  }

  /** Returns the current mode. A valve that only has one mode doesn't have to report it. */
  private modeText(): string | undefined {
    const channel = this.parts.channel("mode");
    return this.parts.text("mode") ?? (channel?.modes?.length === 1 ? channel.modes[0] : undefined);
  }

  /**
   * Tells whether the valve follows its setpoint in its current mode. "wrong" is a mode that `set`
   * will correct, and "unknown" is a mode that a person has to check.
   */
  private classifyMode(): ValveStatus["mode"] {
    const channel = this.parts.channel("mode");
    const text = this.modeText();
    const required = this.regulatingMode();
    if (text === "off") return "off";
    if (this.neededPreset() !== undefined) return "wrong";
    if (channel === undefined) return "regulating";

    // If the mode can't be read, `regulates_in` counts as the user's confirmation that it is right.
    const isUnreadable = channel.topic === undefined && text === undefined;
    if (isUnreadable) return this.config.regulates_in ? "regulating" : "unknown";
    if (required === undefined) return MODES.includes(text ?? "") ? "regulating" : "unknown";
    if (text === required) return "regulating";
    return channel.command === undefined ? "unknown" : "wrong";
  }

  /** Whether the valve is in "auto" mode, and we can't tell if that means its own schedule. */
  private isAutoInDoubt(preset: string): boolean {
    const isAuto = this.modeText() === "auto";
    return isAuto && this.regulatingMode() === undefined && preset !== "manual";
  }

  /** Returns a warning if someone has to change a setting to make the valve follow its setpoint. */
  private findWarning(mode: ValveStatus["mode"], preset: string): Fault | undefined {
    const canSetMode =
      this.parts.channel("mode")?.command !== undefined && this.regulatingMode() !== undefined;
    if (mode === "off") return canSetMode ? undefined : fault("valve-off");
    if (mode === "wrong") return undefined;
    if (mode === "unknown") return fault("valve-mode-unknown");
    if (SCHEDULES.includes(preset) || preset === OPEN_PRESET)
      return fault("valve-preset", { preset });
    return this.isAutoInDoubt(preset) ? fault("valve-mode-unknown") : undefined;
  }
}
