import { type Fault, fault } from "../../../src/base/problems/fault.ts";
import { HOUR_MS } from "../../../src/base/time/time.ts";
import type { ValveDriver, ValveStatus } from "../outputs/driver.ts";
import { rounded } from "../sensors/filters/filter-stages.ts";
import type { DiscoveryDeps } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import { DiscoveredLink } from "./link.ts";

/** A Zigbee valve reports its temperature at least every hour. */
const REPORT_MS_MAX = 2 * HOUR_MS;
/** Anything else is not a setpoint, in °C. */
const SETPOINT = { min: 1, max: 50 };
/**
 * A valve regulates in one of these modes, and its discovery message does not say in which. The
 * other one is its own schedule for some models, and "fully open" for others.
 */
const MODES = ["heat", "auto"];
/** The presets in which a valve follows its own schedule, and the one in which it stays open. */
const SCHEDULES = ["schedule", "auto", "program", "programming"];
const OPEN = "on";
/** This preset opens the valve too, but ends by itself. */
const BOOST = "boost";

interface MqttValveConfig {
  readonly discovery_id: string;
  readonly entity: string;
  readonly regulates_in?: string | undefined;
}

/** The platform `mqtt_valve`: the climate entity of a discovered device. */
export class MqttValve implements ValveDriver {
  private readonly link: DiscoveredLink;

  constructor(
    private readonly config: MqttValveConfig,
    private readonly deps: DiscoveryDeps,
  ) {
    this.link = new DiscoveredLink(deps, config.discovery_id);
  }

  async read(): Promise<ValveStatus> {
    const channel = await this.link.channel("setpoint", this.config.entity);
    const { device } = this.link;
    const numberOf = (one: Channel | undefined) => {
      const value = this.textOf(one) === undefined ? undefined : device?.valueOf(one);
      return Number.isFinite(value) ? value : undefined;
    };
    const degC = numberOf(channel) ?? 0;
    const own = numberOf(this.part("own-temperature"));
    const action = this.textOf(this.part("action"));
    const isColder = own === undefined ? undefined : own < degC;
    const mode = this.mode();
    const preset = this.textOf(this.part("preset")) ?? "";
    const isScheduled = SCHEDULES.includes(preset) || this.isAutoInDoubt(preset);
    const isCommanded = mode !== "wrong" && numberOf(this.part("commanded")) === degC;
    return {
      setpoint: degC >= SETPOINT.min && degC <= SETPOINT.max ? rounded(degC, 2) : undefined,
      mode: mode === "regulating" && [OPEN, BOOST].includes(preset) ? "unknown" : mode,
      isByProgram: mode !== "off" && (isScheduled || isCommanded),
      warning: this.warning(mode, preset),
      temperature: own,
      isHeating: action?.startsWith("heat") ?? (mode !== "off" && isColder),
      battery: device?.firstValue("battery"),
      nearest: (wanted) => rounded(channel.convert?.(allowed(channel, wanted)) ?? wanted, 2),
    };
  }

  async set(degC: number): Promise<void> {
    const channel = await this.link.channel("setpoint", this.config.entity);
    const mode = this.part("mode");
    const right = this.rightMode();
    if (mode && right && this.modeText() !== right) await this.link.command(mode, right);
    await this.link.command(channel, String(allowed(channel, degC)));
  }

  async close(): Promise<void> {
    this.link.close();
  }

  /** The mode in which it regulates. Undefined: it has two, and nobody has said which. */
  private rightMode(): string | undefined {
    const offered = MODES.filter((mode) => this.part("mode")?.modes?.includes(mode));
    return offered.length === 1 ? offered[0] : this.config.regulates_in;
  }

  /** A valve with only one mode need not report it. */
  private modeText(): string | undefined {
    const channel = this.part("mode");
    return this.textOf(channel) ?? (channel?.modes?.length === 1 ? channel.modes[0] : undefined);
  }

  private mode(): ValveStatus["mode"] {
    const channel = this.part("mode");
    const text = this.modeText();
    const right = this.rightMode();
    if (channel === undefined) return "regulating";
    if (text === "off") return "off";

    // The setting is a person's word for a mode that can't be read.
    const isUnreadable = channel.topic === undefined && text === undefined;
    if (isUnreadable) return this.config.regulates_in ? "regulating" : "unknown";
    if (right === undefined) return MODES.includes(text ?? "") ? "regulating" : "unknown";
    if (text === right) return "regulating";
    return channel.command === undefined ? "unknown" : "wrong";
  }

  private isAutoInDoubt(preset: string): boolean {
    const isAuto = this.modeText() === "auto";
    return isAuto && this.rightMode() === undefined && preset !== "manual";
  }

  /** Says what a person has to set, so that the valve surely follows its setpoint. */
  private warning(mode: ValveStatus["mode"], preset: string): Fault | undefined {
    const canSetMode = this.part("mode")?.command !== undefined && this.rightMode() !== undefined;
    if (mode === "off") return canSetMode ? undefined : fault("valve-off");
    if (mode === "wrong") return undefined;
    if (mode === "unknown") return fault("valve-mode-unknown");
    if (SCHEDULES.includes(preset) || preset === OPEN) return fault("valve-preset", { preset });
    return this.isAutoInDoubt(preset) ? fault("valve-mode-auto") : undefined;
  }

  private part(role: Channel["role"]): Channel | undefined {
    return this.link.device?.withRole(role).find(({ entity }) => entity === this.config.entity);
  }

  /** Other devices retain their state, but Zigbee2MQTT also repeats that of a dead valve. */
  private textOf(channel: Channel | undefined): string | undefined {
    const { device } = this.link;
    const report = channel && device?.reports.get(channel);
    const isOld =
      report && (report.isOld || this.deps.clock.monotonicMs() > report.atMs + REPORT_MS_MAX);
    return (!(isOld && device?.isZigbee) && report?.text) || undefined;
  }
}

/** The closest setpoint that the valve takes, in its unit. The defaults are Home Assistant's. */
function allowed({ unit, min, max, step }: Channel, degC: number): number {
  const inUnit = (value: number) => (unit === "F" ? value * 1.8 + 32 : value);
  const stepped = Math.round(inUnit(degC) / (step || 1)) * (step || 1);
  return rounded(Math.min(Math.max(stepped, min ?? inUnit(7)), max ?? inUnit(35)), 2);
}
