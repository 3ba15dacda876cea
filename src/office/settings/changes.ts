// Builds the changes of settings that an administrator signs. The page and the commands share it.

import type { Change } from "#base/change";
import { isMapping, mappingOf, type Values, valueAt } from "#base/settings/values";
import type { SettingsDocument } from "./schemas.ts";
import { hostFor } from "./secrets.ts";
import { FIRST_RULE_KEY } from "./shared/ready-rules.ts";

/** The keys of settings have up to three parts, as in `chat.slack.channel`. */
const KEY_PARTS_MAX = 3;

type Stored = Pick<SettingsDocument, "values" | "refused"> & {
  readonly signed?: ReadonlyMap<string, unknown>;
  /** The settings that the person saw, if not `values`. A secret is bound to a URL among these. */
  readonly seen?: Values;
};

/**
 * The changes that apply a JSON Merge Patch (RFC 7396) to the settings, one for each key that gets
 * another value. A list for `advice` or `announce` replaces all items; `newName` starts the names
 * of new ones. `signed` has the values of `mergedKeys` whose signatures a client has checked.
 */
export function settingChanges(
  { values, refused, signed, seen = values }: Stored,
  patch: Values,
  newName: string,
): Change[] {
  const shown = new Map(leavesOf(values));
  const stored = [...shown.keys(), ...refused.map(({ key }) => key)];
  const next = new Map<string, unknown>();
  for (const [key, given] of leavesOf(patch)) {
    const isList = Array.isArray(given) && (key === "advice" || key === "announce");
    if (given === null || isList) {
      const inside = stored.filter((one) => `${one}.`.startsWith(`${key}.`));
      for (const one of inside) next.set(one, undefined);
      const items = isList ? named(given, mappingOf(values[key]), newName) : {};
      for (const [one, value] of leavesOf(items, `${key}.`)) next.set(one, merged({}, value));
    } else next.set(key, merged((signed ?? shown).get(key), given));
  }
  const before = new Map(leavesOf(seen));
  const settingAt = (key: string) => (next.has(key) ? next : before).get(key);
  return [...next].flatMap(([key, value]): Change | [] => {
    if (value === undefined && key === FIRST_RULE_KEY && stored.includes(key)) {
      return { key: `setting/${key}`, value: { value: null } };
    }
    if (value === undefined) return stored.includes(key) ? { key: `setting/${key}` } : [];
    if (JSON.stringify(value) === JSON.stringify(shown.get(key))) return [];
    return { key: `setting/${key}`, value: { value, host: hostFor(key, settingAt) || undefined } };
  });
}

/** The keys whose new value keeps the fields that a patch leaves out, such as those of rules. */
export function mergedKeys(values: Values, patch: Values): string[] {
  const shown = new Map(leavesOf(values));
  return leavesOf(patch).flatMap(([key, given]) => (isMapping(given) && shown.has(key) ? key : []));
}

/** Adds a rule, or replaces the one with this name. */
export function ruleChange(name: string, rule: object): Change {
  return { key: `setting/advice.${name}`, value: { value: rule } };
}

/** Each value with its whole key. A rule is one value, because its fields only work together. */
function leavesOf(values: Values, prefix = ""): [key: string, value: unknown][] {
  return Object.entries(values).flatMap(([name, value]): [string, unknown][] => {
    const key = prefix + name;
    const isLeaf = key.startsWith("advice.") || key.split(".").length >= KEY_PARTS_MAX;
    return isMapping(value) && !isLeaf ? leavesOf(value, `${key}.`) : [[key, value]];
  });
}

function merged(old: unknown, given: unknown): unknown {
  if (!isMapping(given)) return given ?? undefined;
  const fields = Object.entries({ ...mappingOf(old), ...given });
  return Object.fromEntries(fields.filter(([, value]) => value !== null));
}

/** Equal items keep their names. The others take the names that become free, then new ones. */
function named(items: readonly unknown[], old: Values, newName: string): Values {
  const free = new Map(Object.entries(old).map(([name, item]) => [name, JSON.stringify(item)]));
  const kept = items.map((item) => {
    const json = JSON.stringify(item);
    const [same] = [...free].find(([, one]) => one === json) ?? [];
    return same !== undefined && free.delete(same) ? same : undefined;
  });
  const names = [...free.keys()].filter((name) => `advice.${name}` !== FIRST_RULE_KEY).sort();
  const nameAt = (at: number) =>
    kept[at] ?? names.shift() ?? `${newName}-${String(at).padStart(3, "0")}`;
  return Object.fromEntries(items.map((item, at) => [nameAt(at), item]));
}

/**
 * Whether writes without a signature count, by the value of each setting. MQTT writes as a visitor,
 * and readers can't tell the two apart.
 */
export function visitorRights(settingAt: (key: string) => unknown) {
  const phones = (settingAt("access.visitors") ?? "use") === "use";
  const hasBroker = Boolean(settingAt("mqtt.url"));
  const targets = phones || (hasBroker && settingAt("mqtt.targets") !== "read");
  return { phones, targets, outputs: hasBroker && settingAt("mqtt.outputs") === "write" };
}

/** The rights of `visitorRights` that these changes take away. `values`: the settings before. */
export function endingVisitorRights(changes: readonly Change[], values: Values) {
  const old = (key: string) => valueAt(values, key.split("."));
  const before = visitorRights(old);
  const after = visitorRights((key) => {
    const change = changes.find((one) => one.key === `setting/${key}`);
    return change === undefined ? old(key) : mappingOf(change.value).value;
  });

  return (["phones", "targets"] as const).filter((right) => before[right] && !after[right]);
}
