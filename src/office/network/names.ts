// The names that hosts have without anybody typing them.

import { parseMac } from "#base/mac";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { ofTables } from "#mesh/tables/cached";
import { DEVICE_SOURCES, officeDevices } from "../devices/devices.ts";

export const REJECTED_NAMES = "watercooler_host_names_rejected_total";

/** Whether a stranger's text is one plain label of a host name. Nothing else is stored or shown. */
export function isPlainLabel(text: string): boolean {
  return /^[a-z\d][\w-]{0,62}$/i.test(text);
}

/**
 * The names of the office's devices by MAC address, or by IP address for those without one.
 * A host with several devices has the name of the first, by id.
 */
export const deviceNames = ofTables(DEVICE_SOURCES, (replica): ReadonlyMap<string, string> => {
  const devices = [...officeDevices(replica).values()];
  devices.sort((left, right) => compareTexts(left.id, right.id));

  const names = new Map<string, string>();
  for (const { config, name } of devices) {
    const mac = "mac" in config ? parseMac(config.mac ?? "") : undefined;
    const address = "address" in config ? `${config.address}`.replace(/:\d+$/, "") : undefined;
    const key = mac ?? address;
    if (key !== undefined && !names.has(key)) names.set(key, name);
  }
  return names;
});
