import * as v from "valibot";
import { type AuthoredChange, changeSentences } from "#office/access/shared/sentence";
import { deviceSchema } from "#office/devices/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import { kindOfSetting, SettingNames } from "#office/settings/shared/setting-names";
import { selfSchema } from "#office/status/schemas";
import type { Cli } from "./cli.ts";
import { quantity, terminalFormats } from "./format.ts";
import { roomNames } from "./room-names.ts";

/** The changes that have a sentence, each with it. */
export async function withSentences<C extends AuthoredChange>(cli: Cli, changes: readonly C[]) {
  const [{ degrees }, room, pis, devices] = await Promise.all([
    cli.api.get("/v1/node", selfSchema),
    roomNames(cli),
    cli.api.get("/v1/nodes", v.array(nodeSchema)),
    cli.api.get("/v1/devices", v.array(deviceSchema)),
  ]);
  const formats = terminalFormats("LC_NUMERIC");
  const names = new SettingNames(formats, degrees);
  const sentences = changeSentences(changes, {
    language: "en",
    locale: formats.locale,
    degrees,
    room,
    pi: (id) => pis.find((one) => one.id === id)?.name,
    device: (id) => devices.find((one) => one.id === id)?.name,
    setting: (key) => names.fullTitle(key),
    settingValue: (key, value) =>
      kindOfSetting(key) && typeof value === "number"
        ? quantity(value, "degC", degrees)
        : valueText(value),
  });
  return changes
    .map((change, at) => ({ ...change, sentence: sentences[at] ?? "" }))
    .filter(({ sentence }) => sentence !== "");
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.map(valueText).join(", ");
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .map(([name, inner]) => `${name}: ${valueText(inner)}`)
    .join(", ");
}
