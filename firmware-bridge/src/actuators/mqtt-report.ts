// Reads the on/off state from the messages of a manually configured MQTT actuator. We don't know
// the device's format, so we infer it from its configured commands and from common conventions.

import type { Switched } from "#base/readings/actuator";
import { mappingOf } from "#base/settings/values";
import { parseJson } from "#base/text/json";
import { parseOnOff } from "./driver.ts";

/** The fields in which Zigbee2MQTT, Tasmota and Shelly report the state. */
const USUAL_FIELDS = ["state", "POWER", "output"];
/**
 * Fields that could be mistaken for the state. Zigbee2MQTT's `update` contains the `state` of a
 * firmware update, and Shelly's `id` only numbers the commands.
 */
const IGNORED_FIELDS = ["update", "id"];

/**
 * Parses a message that is either a single word or a JSON object. The words in the device's
 * `commands` take priority over common words such as "on". Returns "other" for a state that is
 * neither on nor off, and undefined for an object that contains no state.
 */
export function parseReportedState(
  text: string,
  commands: Readonly<Record<Switched, string>>,
): Switched | "other" | undefined {
  if (!text.trimStart().startsWith("{")) return parseStateWord(text, commands);
  if (parseJson(text) === undefined) return "other";

  const report = flattenFields(text);
  const on = flattenFields(commands.on);
  const off = flattenFields(commands.off);

  // A field that differs between the on and off commands probably holds the state.
  const differing = [...on.keys()].filter(
    (name) => off.has(name) && off.get(name) !== on.get(name),
  );
  const differingAndUsual = differing.filter((name) => USUAL_FIELDS.includes(name));
  const field = [...differingAndUsual, ...differing, ...USUAL_FIELDS].find((name) =>
    report.has(name),
  );
  if (field === undefined) return undefined;

  const words = { on: on.get(field) ?? commands.on, off: off.get(field) ?? commands.off };
  return parseStateWord(report.get(field) ?? "", words);
}

function parseStateWord(
  word: string,
  deviceWords: Readonly<Record<Switched, string>>,
): Switched | "other" {
  const normalise = (text: string) => text.trim().toLowerCase();
  const isOn = normalise(word) === normalise(deviceWords.on);
  const isOff = normalise(word) === normalise(deviceWords.off);

  // If the word matches neither or both of the device's words, try the common words.
  if (isOn === isOff) return parseOnOff(normalise(word)) ?? "other";
  return isOn ? "on" : "off";
}

/** Returns a JSON object's values at any depth, by name. If a name repeats, the outermost wins. */
function flattenFields(text: string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const objects = [parseJson(text)];

  // Nested objects are appended to the list, so this loop visits them after their parents.
  for (const object of objects) {
    for (const [name, value] of Object.entries(mappingOf(object))) {
      if (IGNORED_FIELDS.includes(name)) continue;
      if (typeof value === "object" && value !== null) objects.push(value);
      else if (!fields.has(name)) fields.set(name, String(value));
    }
  }
  return fields;
}
