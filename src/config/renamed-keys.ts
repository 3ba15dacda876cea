// Translates the keys in the settings files of versions 0.3.0 to 0.5.0. People keep these files in
// Git or deploy them with Ansible, so a file can be much older than the Pi that imports it.

import { isMapping, type Values } from "#base/settings/values";

/**
 * The keys that older versions exported, each with the new name of its last part. A `*` stands for
 * every item of a list or a mapping. The entries apply from top to bottom, so a key inside a
 * renamed section comes after that section and uses its new name.
 */
const RENAMED_KEYS = {
  advice: "rules",
  announce: "notifications",
  "notifications.*.gets": "events",
  "office.degrees": "temperature_unit",
  "office.quiet": "quiet_hours",
  "neighbours.probe": "allow_scans",
  "mqtt.outputs": "actuators",
  "thermostat.usual": "comfort",
  "thermostat.usual_cooling": "comfort_cooling",
  "thermostat.saving": "eco",
  "thermostat.saving_cooling": "eco_cooling",
  "thermostat.head_start": "early_start",
  "thermostat.head_start_max": "early_start_max",
  "rooms.*.thermostat.usual": "comfort",
  "rooms.*.thermostat.usual_cooling": "comfort_cooling",
  "devices.*.longest_run": "max_run_time",
  "devices.*.shortest_run": "min_run_time",
  "devices.*.shortest_pause": "min_off_time",
  "devices.*.pi": "node",
} as const;

const RENAMES = Object.entries(RENAMED_KEYS).map(([key, newName]) => {
  const parts = key.split(".");
  return { parents: parts.slice(0, -1), oldName: parts.at(-1) ?? "", newName };
});

/**
 * Returns a copy of a file with the new keys. If the file has a setting under both names, the old
 * key stays and is reported as unknown, because only its writer knows which value is the right one.
 */
export function withCurrentKeys(original: Values): Values {
  const file = structuredClone(original);
  for (const { parents, oldName, newName } of RENAMES) {
    for (const mapping of mappingsAt(file, parents)) {
      if (!Object.hasOwn(mapping, oldName) || Object.hasOwn(mapping, newName)) continue;

      mapping[newName] = mapping[oldName];
      delete mapping[oldName];
    }
  }
  return file;
}

/**
 * Converts a path of keys to the names that the file uses. The Pi reports mistakes under the new
 * keys, but their line numbers can only be found under the keys that are in the file.
 */
export function keysAsWritten(file: unknown, keys: readonly string[]): readonly string[] {
  const written: string[] = [];
  // `Object()` turns a missing or plain value into an object, so that `in` never throws.
  let current: Record<string, unknown> = Object(file);

  for (const key of keys) {
    const renamed = RENAMES.find(({ oldName, newName }) => newName === key && oldName in current);
    const name = renamed === undefined || key in current ? key : renamed.oldName;
    written.push(name);
    current = Object(current[name]);
  }
  return written;
}

/**
 * Finds the mappings at a path of keys, in which `*` matches any key. Values that aren't mappings
 * are skipped here, and reported later when the file is validated.
 */
function mappingsAt(value: unknown, path: readonly string[]): Record<string, unknown>[] {
  const [part, ...rest] = path;
  if (part === undefined) return isMapping(value) ? [value] : [];
  if (typeof value !== "object" || value === null) return [];

  return Object.entries(value)
    .filter(([key]) => part === "*" || key === part)
    .flatMap(([, inner]) => mappingsAt(inner, rest));
}
