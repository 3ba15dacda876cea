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

/** The platform `mqtt_valve`: the climate entity of a discovered device. */
export class MqttValve implements ValveDriver {
  private readonly link: DiscoveredLink;

  constructor(
    private readonly config: { readonly discovery_id: string; readonly entity: string },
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
    const [degC = 0, own] = [numberOf(channel), numberOf(this.part("own-temperature"))];
    const action = this.textOf(this.part("action"));
    const isColder = own === undefined ? undefined : own < degC;
    return {
      setpoint: degC >= SETPOINT.min && degC <= SETPOINT.max ? rounded(degC, 2) : undefined,
      mode: this.mode(),
      isHeating: action?.startsWith("heat") ?? (this.mode() !== "off" && isColder),
      battery: device?.firstValue("battery"),
      nearest: (wanted) => rounded(channel.convert?.(allowed(channel, wanted)) ?? wanted, 2),
    };
  }

  async set(degC: number): Promise<void> {
    const channel = await this.link.channel("setpoint", this.config.entity);
    const mode = this.part("mode");
    if (mode && this.textOf(mode) !== heatMode(mode)) await this.link.command(mode, heatMode(mode));
    await this.link.command(channel, String(allowed(channel, degC)));
  }

  async close(): Promise<void> {
    this.link.close();
  }

  private mode(): ValveStatus["mode"] {
    const mode = this.part("mode");
    if (mode?.topic === undefined || this.textOf(mode) === heatMode(mode)) return "heat";
    return this.textOf(mode) === "off" ? "off" : "other";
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

/** Some valves have only "off" and "auto". */
function heatMode({ modes = [] }: Channel): string {
  return modes.includes("auto") && !modes.includes("heat") ? "auto" : "heat";
}

/** The closest setpoint that the valve takes, in its unit. The defaults are Home Assistant's. */
function allowed({ unit, min, max, step }: Channel, degC: number): number {
  const inUnit = (value: number) => (unit === "F" ? value * 1.8 + 32 : value);
  const stepped = Math.round(inUnit(degC) / (step || 1)) * (step || 1);
  return rounded(Math.min(Math.max(stepped, min ?? inUnit(7)), max ?? inUnit(35)), 2);
}
