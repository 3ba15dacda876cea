// Reads the mode, setpoints and other values of a discovered climate entity. The MQTT drivers for
// valves and air conditioners share this code.
//
// A "channel" is one value of the entity, and its "role", such as "mode", says what it means.

import { HOUR_MS } from "#base/time/time";
import type { DiscoveryDeps } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import type { DiscoveredLink } from "./link.ts";

/** When a Zigbee thermostat's report becomes stale. It sends its temperature at least hourly. */
const REPORT_MS_MAX = 2 * HOUR_MS;
/** The presets in which a device follows its own schedule. */
export const SCHEDULES = ["schedule", "auto", "program", "programming"];

/** Looks up one entity's channels and their values by role. */
export class ClimateParts {
  private readonly link: DiscoveredLink;
  private readonly entity: string;
  private readonly clock: DiscoveryDeps["clock"];

  constructor(link: DiscoveredLink, entity: string, clock: DiscoveryDeps["clock"]) {
    this.link = link;
    this.entity = entity;
    this.clock = clock;
  }

  channel(role: Channel["role"]): Channel | undefined {
    return this.link.device?.withRole(role).find(({ entity }) => entity === this.entity);
  }

  /**
   * Returns the last reported text, or undefined if there is none.
   *
   * Zigbee2MQTT keeps repeating the state of a dead device. A Zigbee device's report is therefore
   * ignored if it is stale, or if it came from a cache, so that its age is unknown
   * (`report.isOld`). The reports of other devices count at any age.
   */
  text(role: Channel["role"]): string | undefined {
    const { device } = this.link;
    const channel = this.channel(role);
    const report = channel && device?.reports.get(channel);
    const isOld =
      report && (report.isOld || this.clock.monotonicMs() > report.atMs + REPORT_MS_MAX);
    if (isOld && device?.isZigbee) return undefined;

    return report?.text || undefined;
  }

  /** Returns a reported temperature in °C, or undefined if it is missing, stale or not a number. */
  degC(role: Channel["role"]): number | undefined {
    const value = this.link.device?.valueOf(this.channel(role));
    return this.text(role) !== undefined && Number.isFinite(value) ? value : undefined;
  }
}
