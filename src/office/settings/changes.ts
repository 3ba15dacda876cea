// Turns a patch of the settings into changes of their rows.

import type { Change } from "#base/change";
import { groupBy } from "#base/group-by";
import type { Random } from "#base/random";
import { mappingOf, mergePatch, type Values } from "#base/settings/values";
import { newId } from "#base/text/readable-id";
import type { SettingsDocument } from "./schemas.ts";
import { hostFor } from "./secrets.ts";
import { itemNoun } from "./shared/item-id.ts";
import { leavesOf } from "./shared/leaves.ts";
import { DEFAULT_RULES, PROTECTIVE_RULES } from "./shared/ready-rules.ts";
import { settingsTable } from "./tables.ts";

/**
 * Returns the changes that apply a JSON Merge Patch (RFC 7396) to the settings, with one change for
 * each key whose value differs. An array for `rules` or `notifications` replaces all existing
 * items, except for the `PROTECTIVE_RULES`.
 */
export function settingChanges(
  { values, refused }: Pick<SettingsDocument, "values" | "refused">,
  patch: Values,
  random: Random,
): Change[] {
  const shown = new Map(leavesOf(values));
  const stored = [...shown.keys(), ...refused.map(({ key }) => key)];

  const next = new Map<string, unknown>();
  for (const [key, given] of leavesOf(patch)) {
    const isList = Array.isArray(given) && (key === "rules" || key === "notifications");
    if (given === null || isList) {
      const inside = stored.filter((storedKey) => `${storedKey}.`.startsWith(`${key}.`));
      const spared = isList ? PROTECTIVE_RULES.map((name) => `rules.${name}`) : [];
      for (const storedKey of inside)
        if (!spared.includes(storedKey)) next.set(storedKey, undefined);

      const items = isList ? assignIds(given, mappingOf(values[key]), random) : {};
      for (const [itemKey, value] of leavesOf(items, `${key}.`))
        next.set(itemKey, merged({}, value));
    } else next.set(key, merged(shown.get(key), given));
  }

  const settingAt = (key: string) => (next.has(key) ? next : shown).get(key);
  return [...next].flatMap(([key, value]): Change | [] => {
    if (value === undefined) return stored.includes(key) ? settingRemoval(key) : [];
    if (JSON.stringify(value) === JSON.stringify(shown.get(key))) return [];
    return settingsTable.change(key, { value, host: hostFor(key, settingAt) || undefined });
  });
}

/** Adds a rule, or replaces the one with this name. */
export function ruleChange(name: string, rule: object): Change {
  return settingsTable.change(`rules.${name}`, { value: rule });
}

/** Deletes a setting or a rule. A default rule exists without a row, so it is set to null. */
export function settingRemoval(key: string): Change {
  return settingsTable.change(key, DEFAULT_RULES.has(key) ? { value: null } : undefined);
}

function merged(old: unknown, given: unknown): unknown {
  return mergePatch(old, given) ?? undefined;
}

/**
 * Gives IDs to the items of a list. An unchanged item keeps its ID. The others count as edits of
 * the remaining items of their type, in the order of the IDs. Importing a list again therefore
 * changes nothing, even though its secrets can't be compared here.
 */
function assignIds(items: readonly unknown[], old: Values, random: Random): Values {
  const free = new Map(Object.entries(old).map(([name, item]) => [name, JSON.stringify(item)]));
  const kept = items.map((item) => {
    const json = JSON.stringify(item);
    const [same] = [...free].find(([, oldJson]) => oldJson === json) ?? [];
    return same !== undefined && free.delete(same) ? same : undefined;
  });

  const result = Object.fromEntries(
    kept.flatMap((name, index) => (name ? [[name, items[index]]] : [])),
  );
  const changed = items.filter((_, index) => kept[index] === undefined);
  const freeNames = [...free.keys()].filter((name) => !DEFAULT_RULES.has(`rules.${name}`));
  for (const [noun, alike] of groupBy(changed, itemNoun)) {
    const names = freeNames.filter((name) => itemNoun(old[name]) === noun).sort();
    const isTaken = (id: string) => id in old || names.includes(id);
    const reusedCount = names.length;
    while (names.length < alike.length) names.push(newId(noun, random, isTaken));

    const ordered = [...names.slice(0, reusedCount), ...names.slice(reusedCount).sort()];
    for (const [index, item] of alike.entries()) result[ordered[index] as string] = item;
  }
  return result;
}
