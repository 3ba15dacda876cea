// Formats the values of settings for views that don't have their schema, such as the audit log.

import { optionalText } from "#base/language/optional-text";
import { roomName } from "../texts/format.ts";
import type { SettingsTexts } from "./settings-texts.ts";

/** Formats any stored value. `key` is the setting's full key, such as `mqtt.url`. */
export function valueText(key: string, value: unknown, texts: SettingsTexts): string {
  if (typeof value === "boolean") return value ? texts.t("yes") : texts.t("no");
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    // `{}` stands in for the unknown schema. Any text that isn't a duration stays unchanged.
    return texts.duration(texts.value({}, key, value));
  }

  const parts = Object.entries(value).map(([name, inner]) => {
    const text = name === "room" ? roomName(`${inner}`) : valueText(`${key}.${name}`, inner, texts);
    const title = optionalText(texts.t, "words", name) ?? texts.field(`${key}.${name}`, "").title;
    return `${title}: ${text}`;
  });
  return parts.join(" · ");
}
