// Makes Zigbee2MQTT retain a device's state on the broker, which it doesn't do by default. A leak
// or contact sensor reports each change only once, so a Pi that was offline at that moment can only
// learn of the change from a retained message.
//
// Zigbee2MQTT publishes its whole configuration on `BASE/bridge/info`. We only send a request while
// that configuration lacks the option, because each request makes it publish all its devices again.

import type { BrokerText } from "#base/device-broker";
import { parseJson } from "#base/text/json";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { type DiscoveryMessage, fieldsOf } from "./discovery-message.ts";

/** A request is repeated after this time, because Zigbee2MQTT may have been stopped. */
const ASK_AGAIN_MS = 5 * MINUTE_MS;

/** Returns Zigbee2MQTT's configuration, or undefined if the message is about something else. */
export function readBridgeConfig({ topic, text }: BrokerText): unknown {
  return topic.endsWith("/bridge/info") ? fieldsOf(parseJson(text)).config : undefined;
}

/** Turns on the option `retain` of one Zigbee device. */
export class RetainOption {
  private askedMs: Millis = Number.NEGATIVE_INFINITY;
  private readonly address: string;
  private readonly bridgeTopic: string;

  /** Returns undefined unless the announcement is about a device of Zigbee2MQTT. */
  static of({ id, availability }: DiscoveryMessage): RetainOption | undefined {
    const address = /^zigbee2mqtt_(0x[0-9a-f]{16})$/.exec(id)?.[1];
    const bridgeState = availability.find(({ topic }) => topic?.endsWith("/bridge/state"))?.topic;
    if (address === undefined || bridgeState === undefined) return undefined;
    return new RetainOption(address, bridgeState.replace(/\/state$/, ""));
  }

  private constructor(address: string, bridgeTopic: string) {
    this.address = address;
    this.bridgeTopic = bridgeTopic;
  }

  get infoTopic(): string {
    return `${this.bridgeTopic}/info`;
  }

  /**
   * Returns the request that turns the option on, if one should be sent now. `config` is the result
   * of `readBridgeConfig` for the last message on `infoTopic`.
   */
  takeRequest(config: unknown, nowMs: Millis): Pick<BrokerText, "topic" | "text"> | undefined {
    if (config === undefined || nowMs - this.askedMs < ASK_AGAIN_MS) return undefined;

    // A device's own option overrides the one for all devices.
    const { devices, device_options } = fieldsOf(config);
    const own = fieldsOf(fieldsOf(devices)[this.address]);
    if ((own.retain ?? fieldsOf(device_options).retain) === true) return undefined;

    this.askedMs = nowMs;
    return {
      topic: `${this.bridgeTopic}/request/device/options`,
      text: JSON.stringify({ id: this.address, options: { retain: true } }),
    };
  }
}
