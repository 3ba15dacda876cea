// The settings of MQTT devices, and the device ids that are derived from them.
//
// Most devices announce themselves with Home Assistant's discovery messages, in which each part of
// a device, such as one socket of a power strip, is an "entity". A sensor can also be added by its
// topic.

import * as v from "valibot";
import type { ActuatorKind } from "#base/readings/actuator";
import { type InputMistake, reason } from "#base/settings/mistake";
import { text } from "#base/settings/schema-values";
import { mappingOf } from "#base/settings/values";
import { hashOf, roomKey } from "#base/text/room-name";
import type { DiscoveryRules } from "../discoverable.ts";
import { channels, lineSettings } from "../sensors/platform.ts";

/** Only the device's identifier is stored, because its topics come from its announcements. */
export const discoverySettings = {
  discovery_id: v.pipe(
    text(1),
    v.description(
      "The first item under `identifiers` in the device's Home Assistant discovery message.",
    ),
    v.examples(["zigbee2mqtt_0x00124b0012345678"]),
  ),
};

/** Returns a mistake unless a sensor has either a `discovery_id` or the settings for a topic. */
export function checkSensorSource(settings: object): InputMistake | undefined {
  if (!("discovery_id" in settings)) {
    const detail = "enter the topic that the sensor publishes to, or its discovery_id";
    return "topic" in settings ? undefined : { place: ["topic"], detail, ...reason("missing") };
  }

  // `lineSettings` say how to parse a topic's messages, so they only apply together with a topic.
  const extra = ["topic", ...Object.keys(lineSettings)].find((name) => name in settings);
  if (extra === undefined) return undefined;
  return { place: [extra], detail: "it can't be used together with discovery_id" };
}

export const entitySettings = {
  ...discoverySettings,
  entity: v.pipe(
    text(1),
    v.description(
      "The entity to control. This is the part of the discovery topic just before `/config`.",
    ),
    v.examples(["switch", "switch_l2", "climate"]),
  ),
};

/**
 * Derives a device id. A Zigbee address is readable and unique as it is. Other identifiers may lose
 * characters when they are normalised, so we append a hash.
 */
function deriveId({ discovery_id, entity, channels }: Readonly<Record<string, unknown>>): string {
  // Include the channels, because a board's probes can be separate devices in different rooms.
  const part = entity ?? Object.values(mappingOf(channels)).sort().join(" ");
  const name = `mqtt ${discovery_id} ${part}`;
  // `roomKey` turns any text into a lower-case slug.
  const key = roomKey(name.replace("zigbee2mqtt_", ""));
  const isLossless = /^mqtt zigbee2mqtt_0x[0-9a-f]{16} [a-z0-9_]{0,16}$/.test(name);
  return isLossless ? key : `${key.slice(0, 32)}-${hashOf(name)}`;
}

/** Several sensors can share a topic, as long as they read different parts of its messages. */
function deriveSensorId(settings: Readonly<Record<string, unknown>>): string {
  const { topic, field = "", kind = "" } = settings;
  if (topic === undefined) return deriveId(settings);
  return deriveId({ discovery_id: `topic ${topic}`, entity: `${field} ${kind}` });
}

/**
 * The only settings that a discovered sensor may have, and the function that derives its id from
 * them.
 */
export const discoverableSensor: DiscoveryRules = {
  settings: { ...discoverySettings, mounted_on: v.optional(v.literal("window")), channels },
  id: deriveSensorId,
};

/** Returns the discovery rules for an actuator that is one entity of an MQTT device. */
export function discoverableEntity(kind: ActuatorKind): DiscoveryRules {
  return { settings: { ...entitySettings, kind: v.literal(kind) }, id: deriveId };
}
