// Finds the device, Pi or other item that the user has referred to by its name or its ID.

import { EXIT, ExitError } from "#base/exit";
import { nearest, unknownName } from "#base/text/nearest";
import { isCalled } from "#base/text/readable-id";
import { allDeviceSettingsSchema, deviceSchema } from "#office/devices/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import { roomSchema } from "#office/rooms/schemas";
import type { Cli } from "../../cli.ts";
import { emptyIfFailed } from "../../client.ts";

interface Named {
  readonly id: string;
  readonly name: string;
}

export const fetchPis = (cli: Cli) => cli.api.list("/v1/nodes", nodeSchema);
export const fetchDevices = (cli: Cli) => cli.api.list("/v1/devices", deviceSchema);
export const fetchDeviceSettings = (cli: Cli) =>
  cli.api.get("/v1/device-settings", allDeviceSettingsSchema);

/**
 * Returns the item with this ID, or else the only one with this name. Otherwise, it throws an
 * `ExitError` with suggestions, in which `what` names the type of item.
 */
export function findByNameOrId<T extends Named>(
  items: readonly T[],
  wanted: string,
  what: string,
): T {
  const nameMatches = items.filter(({ name }) => isCalled(name, wanted));
  const found =
    items.find(({ id }) => id === wanted) ??
    (nameMatches.length === 1 ? nameMatches[0] : undefined);
  if (found !== undefined) return found;

  const ids = nameMatches.map(({ id }) => id).join(" or ");
  if (ids !== "")
    throw new ExitError(
      EXIT.failed,
      `There is more than one match for "${wanted}". Use an ID instead: ${ids}.`,
    );

  // Only suggest an ID if the user seems to have mistyped one.
  const names = [...new Set(items.map(({ name }) => name.toLowerCase()))];
  const nearId = nearest(
    wanted,
    items.map(({ id }) => id),
  );
  throw new ExitError(EXIT.failed, unknownName(what, wanted, nearId ? [...names, nearId] : names));
}

/** Finds a device by its ID or name. The result has its settings, so it needs an administrator. */
export async function deviceOf(cli: Cli, wanted: string) {
  const entries = Object.entries(await fetchDeviceSettings(cli));
  const devices = entries.map(([id, settings]) => ({ id, name: settings.name, settings }));
  return findByNameOrId(devices, wanted, "device");
}

/**
 * Returns the ID of the device with this name. Any other text is returned unchanged, because it may
 * be the ID of a removed device that still has a history.
 */
export async function recordedDeviceId(cli: Cli, wanted: string): Promise<string> {
  const devices = await fetchDevices(cli);
  return devices.some(({ name }) => isCalled(name, wanted))
    ? findByNameOrId(devices, wanted, "device").id
    : wanted;
}

/** Returns a function that looks up a device's name. A removed device only has its ID left. */
export async function deviceNames(cli: Cli): Promise<(id: string) => string> {
  const devices = await fetchDevices(cli).catch(emptyIfFailed);
  return (wanted) => devices.find(({ id }) => id === wanted)?.name ?? wanted;
}

/** Returns the keys of all rooms, including those that have a device but no readings yet. */
export async function roomsInUse(cli: Cli): Promise<ReadonlySet<string>> {
  const rooms = await cli.api.list("/v1/rooms", roomSchema);
  return new Set([...rooms, ...(await fetchDevices(cli))].map(({ room }) => room));
}
