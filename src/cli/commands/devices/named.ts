import * as v from "valibot";
import { deviceToEdit } from "#api/client/edits";
import { EXIT, ExitError } from "#base/exit";
import { nearest } from "#base/text/nearest";
import { allDeviceSettingsSchema, deviceSchema } from "#office/devices/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import type { Cli } from "../../cli.ts";

export interface Named {
  readonly id: string;
  readonly name: string;
}

export const pisOf = (cli: Cli) => cli.api.get("/v1/nodes", v.array(nodeSchema));
export const devicesOf = (cli: Cli) => cli.api.get("/v1/devices", v.array(deviceSchema));
export const settingsOf = (cli: Cli) => cli.api.get("/v1/device-settings", allDeviceSettingsSchema);

/** The item with this id, else the one with this name. Throws an ExitError with a guess. */
export function named<T extends Named>(all: readonly T[], wanted: string, what: string): T {
  const same = all.filter(({ name }) => name.toLowerCase() === wanted.toLowerCase());
  const found = all.find(({ id }) => id === wanted) ?? (same.length === 1 ? same[0] : undefined);
  if (found !== undefined) return found;
  const ids = same.map(({ id }) => id).join(" or ");
  if (ids !== "") throw new ExitError(EXIT.failed, `"${wanted}" is not unique: use ${ids}`);
  const names = all.flatMap(({ id, name }) => [id, name.toLowerCase()]);
  throw new ExitError(
    EXIT.failed,
    unknown(what, wanted, [...new Set(names.filter((one) => !one.startsWith("did:")))]),
  );
}

/** Says that a name is unknown, with a guess or with some of the known ones. */
export function unknown(what: string, wanted: string, names: readonly string[]): string {
  const near = nearest(wanted, names);
  const some = `choose from ${names.slice(0, 10).join(", ")}${names.length > 10 ? ", ..." : ""}`;
  const hint = near ? `did you mean "${near}"?` : names.length > 0 ? some : "there is none at all";
  return `there is no ${what} "${wanted}": ${hint}`;
}

/** The device with this id or name, and its settings as an administrator has signed them. */
export async function deviceOf(cli: Cli, wanted: string) {
  const { id, settings: listed } = await listedDevice(cli, wanted);
  const { value: settings, builtOn } = await deviceToEdit(await cli.api.session(), id, listed);
  // The Pi could have given the name to another device.
  return named([{ id, name: settings.name, settings, builtOn }], wanted, "device");
}

async function listedDevice(cli: Cli, wanted: string) {
  const all = Object.entries(await settingsOf(cli));
  return named(
    all.map(([id, settings]) => ({ id, name: settings.name, settings })),
    wanted,
    "device",
  );
}

/** The name of a Pi. Its id, if it was removed or another one has that name too. */
export function piName(pis: readonly Named[], id: string): string {
  const name = pis.find((one) => one.id === id)?.name;
  return name !== undefined && pis.every((one) => one.name !== name || one.id === id) ? name : id;
}
