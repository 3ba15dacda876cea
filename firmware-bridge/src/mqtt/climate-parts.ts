import { HOUR_MS } from "#base/time/time";
import type { DiscoveryDeps } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import type { DiscoveredLink } from "./link.ts";

/** A Zigbee thermostat reports its temperature at least every hour. */
const REPORT_MS_MAX = 2 * HOUR_MS;
/** The presets in which a device follows its own schedule. */
export const SCHEDULES = ["schedule", "auto", "program", "programming"];

/** The channels of one climate entity, and their values. Undefined: it has none, or an old one. */
export class ClimateParts {
  constructor(
    private readonly link: DiscoveredLink,
    private readonly entity: string,
    private readonly clock: DiscoveryDeps["clock"],
  ) {}

  channel(role: Channel["role"]): Channel | undefined {
    return this.link.device?.withRole(role).find(({ entity }) => entity === this.entity);
  }

  /** Other devices retain their state, but Zigbee2MQTT also repeats that of a dead device. */
  text(role: Channel["role"]): string | undefined {
    const { device } = this.link;
    const channel = this.channel(role);
    const report = channel && device?.reports.get(channel);
    const isOld =
      report && (report.isOld || this.clock.monotonicMs() > report.atMs + REPORT_MS_MAX);
    return (!(isOld && device?.isZigbee) && report?.text) || undefined;
  }

  degC(role: Channel["role"]): number | undefined {
    const value = this.link.device?.valueOf(this.channel(role));
    return this.text(role) !== undefined && Number.isFinite(value) ? value : undefined;
  }
}
