import type { Switched } from "../../../src/base/readings/output.ts";
import { MINUTE_MS } from "../../../src/base/time/time.ts";
import type { OutputDriver, OutputStatus } from "../outputs/driver.ts";
import type { ChannelReport } from "./discovered-device.ts";
import type { DiscoveryDeps } from "./discovery.ts";
import { DiscoveredLink } from "./link.ts";

/** A plug that has been silent for this long is asked, so that a dead one is noticed. A guess. */
const REPORT_MS_MAX = 5 * MINUTE_MS;

/** The platform `mqtt_switch`: a relay of a discovered device. */
export class MqttSwitch implements OutputDriver {
  /** Many Zigbee plugs ignore or misread `on_time`. */
  readonly hasTimer = false;
  private readonly link: DiscoveredLink;
  /** The last report from before a command that should have changed it. */
  private outdated: ChannelReport | undefined;

  constructor(
    private readonly config: { readonly discovery_id: string; readonly entity: string },
    deps: DiscoveryDeps,
  ) {
    this.link = new DiscoveredLink(deps, config.discovery_id);
  }

  async read(): Promise<OutputStatus | undefined> {
    const relay = await this.link.channel("relay", this.config.entity);
    const report = await this.link.report(relay, REPORT_MS_MAX);
    const { device } = this.link;
    const value = report && device?.valueOf(relay);
    if (report === this.outdated || (value !== 0 && value !== 1)) return undefined;
    const [watts, energyKwh] = (["power", "energy"] as const).map((role) => {
      const measured = device?.valueOf(device.meterOf(relay, role));
      return Number.isFinite(measured) ? measured : undefined;
    });
    // Zigbee2MQTT repeats the last power for minutes. It would look like a relay that sticks.
    const powerW = value === 0 && device?.isZigbee ? watts && 0 : watts;
    return { state: value === 1 ? "on" : "off", powerW, energyKwh };
  }

  async switch(state: Switched): Promise<void> {
    const relay = await this.link.channel("relay", this.config.entity);
    const value = state === "on" ? 1 : 0;
    const { device } = this.link;
    if (device?.valueOf(relay) !== value) this.outdated = device?.reports.get(relay);
    await this.link.command(relay, relay.commands?.[value] ?? "");
  }

  async close(): Promise<void> {
    this.link.close();
  }
}
