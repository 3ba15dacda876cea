// The driver for the `mqtt_switch` platform, which switches one relay of a discovered device, such
// as a Zigbee plug.

import type { Switched } from "#base/readings/actuator";
import { MINUTE_MS, type Millis } from "#base/time/time";
import type { ActuatorDriver, ActuatorStatus } from "../actuators/driver.ts";
import type { DiscoveryDeps } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import { DiscoveredLink } from "./link.ts";
import type { ChannelReport } from "./mqtt-device.ts";

/** After this much silence, we request a plug's state to find out whether it is still alive. */
const REPORT_MS_MAX = 5 * MINUTE_MS;
/** Zigbee2MQTT polls some meters once a minute, so a load can be reported after switching off. */
const METER_LAG_MS = 2 * MINUTE_MS;
/** Power below this level doesn't count as a load. */
const LOAD_WATTS_MIN = 20;

export class MqttSwitch implements ActuatorDriver {
  /** We don't use the device's timer, because many Zigbee plugs ignore or misread `on_time`. */
  readonly hasTimer = false;
  /** Whether the last `read` found the relay in a state that is neither on nor off. */
  hasOtherState = false;
  /** The MQTT connection to the device, whose relays and meters are each called a "channel". */
  private readonly link: DiscoveredLink;
  /**
   * The report that preceded our last change of state. `read` ignores it until a new one arrives.
   */
  private outdatedReport: ChannelReport | undefined;
  /** Tracks the power of a Zigbee plug for as long as it is reported to be off. */
  private whileOff: { readonly sinceMs: Millis; watts: number; isDrawing: boolean } | undefined;

  constructor(
    private readonly config: { readonly discovery_id: string; readonly entity: string },
    private readonly deps: DiscoveryDeps,
  ) {
    this.link = new DiscoveredLink(deps, config.discovery_id);
  }

  async read(): Promise<ActuatorStatus | undefined> {
    const relay = await this.link.channel("relay", this.config.entity);
    const report = await this.link.report(relay, REPORT_MS_MAX);
    const { device } = this.link;

    // The value is 1 for on, 0 for off, and NaN for any other state.
    const value = report && device?.valueOf(relay);
    this.hasOtherState = report !== this.outdatedReport && Number.isNaN(value);
    if (report === this.outdatedReport || (value !== 0 && value !== 1)) return undefined;

    const [watts, energyKwh] = (["power", "energy"] as const).map((role) => {
      const measured = device?.valueOf(device.meterOf(relay, role));
      return Number.isFinite(measured) ? measured : undefined;
    });

    if (value === 1) this.whileOff = undefined;
    const needsPowerEstimate = value === 0 && device?.isZigbee && watts !== undefined;
    const powerW = needsPowerEstimate ? await this.estimatePowerWhileOff(relay, watts) : watts;
    return { state: value === 1 ? "on" : "off", powerW, energyKwh };
  }

  async switch(state: Switched): Promise<void> {
    const relay = await this.link.channel("relay", this.config.entity);
    const value = state === "on" ? 1 : 0;
    const { device } = this.link;
    if (device?.valueOf(relay) !== value) this.outdatedReport = device?.reports.get(relay);
    await this.link.command(relay, relay.commands?.[value] ?? "");
  }

  async close(): Promise<void> {
    this.link.close();
  }

  /**
   * Returns the power of a plug that is reported to be off. A load in that state means that the
   * relay is stuck, but Zigbee2MQTT also repeats the last power for minutes after switching off. So
   * we return 0 W until the power rises more than `METER_LAG_MS` after the plug went off, and the
   * reported power from then on.
   *
   * Any rise can also mean that the plug's "on" report was lost, so we then request its state.
   */
  private async estimatePowerWhileOff(relay: Channel, watts: number): Promise<number> {
    const nowMs = this.deps.clock.monotonicMs();
    this.whileOff ??= { sinceMs: nowMs, watts, isDrawing: false };
    const { whileOff } = this;
    const hasRisen = watts > Math.max(whileOff.watts, LOAD_WATTS_MIN);
    whileOff.watts = watts;

    if (hasRisen) await this.link.ask(relay);
    if (hasRisen && nowMs - whileOff.sinceMs > METER_LAG_MS) whileOff.isDrawing = true;
    return whileOff.isDrawing ? watts : 0;
  }
}
