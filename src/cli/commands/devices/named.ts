import * as v from "valibot";
import { EXIT, ExitError } from "#base/exit";
import { unknownName } from "#base/text/nearest";
import { isCalled } from "#base/text/readable-id";
import { allDeviceSettingsSchema, deviceSchema } from "#office/devices/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import { roomSchema } from "#office/rooms/schemas";
import type { Cli } from "../../cli.ts";

interface Named {
  readonly id: string;
  readonly name: string;
}

export const pisOf = (cli: Cli) => cli.api.get("/v1/nodes", v.array(nodeSchema));
export const devicesOf = (cli: Cli) => cli.api.get("/v1/devices", v.array(deviceSchema));
export const settingsOf = (cli: Cli) => cli.api.get("/v1/device-settings", allDeviceSettingsSchema);

/** The item with this id, else the one with this name. Throws an ExitError with a guess. */
export function named<T extends Named>(all: readonly T[], wanted: string, what: string): T {
  const same = all.filter(({ name }) => isCalled(name, wanted));
  const found = all.find(({ id }) => id === wanted) ?? (same.length === 1 ? same[0] : undefined);
  if (found !== undefined) return found;
  const ids = same.map(({ id }) => id).join(" or ");
  if (ids !== "")
    throw new ExitError(
      EXIT.failed,
      `There is more than one match for "${wanted}". Use an ID instead: ${ids}.`,
    );
  const names = all.flatMap(({ id, name }) => [id, name.toLowerCase()]);
  throw new ExitError(
    EXIT.failed,
    unknownName(what, wanted, [...new Set(names.filter((one) => !one.startsWith("did:")))]),
  );
}

/** The device with this id or name, and its settings. Only administrators may read them. */
export async function deviceOf(cli: Cli, wanted: string) {
  const all = Object.entries(await settingsOf(cli));
  const devices = all.map(([id, settings]) => ({ id, name: settings.name, settings }));
  return named(devices, wanted, "device");
}

/** The ID of the device with this name. Any other text may be the ID of a removed device. */
export async function recordedDeviceId(cli: Cli, wanted: string): Promise<string> {
  const all = await devicesOf(cli);
  return all.some(({ name }) => isCalled(name, wanted)) ? named(all, wanted, "device").id : wanted;
}

/** The keys of all rooms, including those that are not listed yet because they have no values. */
export async function roomsInUse(cli: Cli): Promise<ReadonlySet<string>> {
  const rooms = await cli.api.get("/v1/rooms", v.array(roomSchema));
  return new Set([...rooms, ...(await devicesOf(cli))].map(({ room }) => room));
}
