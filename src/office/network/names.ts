// Helpers for the names that hosts get automatically, either from a lookup on the network or
// because the host is one of the office's devices.

import { parseMac } from "#base/mac";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { ofTables } from "#mesh/tables/cached";
import { DEVICE_SOURCES, officeDevices } from "../devices/devices.ts";

/** The metric that counts the host names that `isPlainLabel` has rejected. */
export const REJECTED_NAMES = "watercooler_host_names_rejected_total";

/** Whether an untrusted name is a single plain DNS label. Other names aren't stored or shown. */
export function isPlainLabel(text: string): boolean {
  return /^[a-z\d][\w-]{0,62}$/i.test(text);
}

/**
 * Returns the names of the office's devices by MAC address, or by IP address if no MAC address is
 * configured. If a host provides several devices, the device with the lowest ID names it. The
 * result is cached until the devices change.
 */
export const deviceNames = ofTables(DEVICE_SOURCES, (replica): ReadonlyMap<string, string> => {
  const devices = [...officeDevices(replica).values()];
  devices.sort((left, right) => compareTexts(left.id, right.id));

  const names = new Map<string, string>();
  for (const { config, name } of devices) {
    const mac = "mac" in config ? parseMac(config.mac ?? "") : undefined;

    // Remove the port from an address such as `192.168.1.20:8080`.
    const address = "address" in config ? `${config.address}`.replace(/:\d+$/, "") : undefined;
    const key = mac ?? address;
    if (key !== undefined && !names.has(key)) names.set(key, name);
  }
  return names;
});
