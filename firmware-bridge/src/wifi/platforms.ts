// The catalogue entries for Wi-Fi sensors, and the address settings that they share with Wi-Fi
// actuators.

import * as v from "valibot";
import { parseMac } from "#base/mac";
import { suchAs } from "#base/settings/mistake";
import { withDefault } from "#base/settings/schema-values";
import { discoveredMac, lanAddress, macDigits } from "../discoverable.ts";
import { channels, mountedOn, platform } from "../sensors/platform.ts";

const ADDRESS_ERROR = suchAs("a host name or address without http://,", "192.168.1.50");
const MAC_ERROR = suchAs("a MAC address", "a8:03:2a:be:54:dc");

export const lanSettings = {
  address: v.pipe(
    v.string(ADDRESS_ERROR),
    v.regex(/^(?:\[[0-9a-fA-F:.]+\]|[\w.-]+)(?::\d{1,5})?$/, ADDRESS_ERROR),
    v.description(
      "The device's IP address or host name. If its IP address changes, the Pis find the " +
        "new address automatically.",
    ),
    v.examples(["192.168.1.50"]),
  ),
  mac: v.pipe(
    v.string(MAC_ERROR),
    v.check((value) => parseMac(value) !== undefined, MAC_ERROR),
    v.description("The device's MAC address."),
    v.examples(["a8:03:2a:be:54:dc"]),
  ),
};

/** The settings of a discovered Wi-Fi device, whose address must be on a private network. */
export const discoveredInLan = { mac: discoveredMac, address: lanAddress };

/**
 * `reach: "network"` means that one Pi connects to the device. `discoverable` defines the settings
 * and the ID with which a device is offered when a Pi finds it on the network.
 */
export const WIFI_SENSORS = {
  esphome: platform({
    description: "A sensor that runs ESPHome.",
    reach: "network",
    settings: { ...lanSettings, mounted_on: mountedOn, channels },
    discoverable: { settings: discoveredInLan, id: ({ mac }) => `esphome-${macDigits(mac)}` },
    create: async (config, deps) => (await import("./esphome.ts")).esphomeSensor(config, deps),
  }),
  shelly_sensor: platform({
    description: "A Shelly device that measures something.",
    reach: "network",
    settings: {
      ...lanSettings,
      username: withDefault(v.string(), "admin", "The username, if the device requires a login."),
      channels,
    },
    discoverable: {
      settings: discoveredInLan,
      id: ({ mac }) => `shelly-${macDigits(mac)}-sensors`,
    },
    create: async (config, deps) => (await import("./shelly-sensor.ts")).shellySensor(config, deps),
  }),
  airgradient: platform({
    description: "An AirGradient air quality monitor.",
    reach: "network",
    settings: lanSettings,
    discoverable: { settings: discoveredInLan, id: ({ mac }) => `airgradient-${macDigits(mac)}` },
    create: async (config, deps) => (await import("./airgradient.ts")).airGradient(config, deps),
  }),
};
