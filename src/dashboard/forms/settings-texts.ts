// Provides the settings forms with labels, help texts, error messages and formatted values, in the
// user's language and units.

import type { TFunction } from "i18next";
import { LANGUAGE_CODES } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { messageIn } from "#base/problems/rule-message";
import type { InputMistake } from "#base/settings/mistake";
import { mappingOf, secretHint } from "#base/settings/values";
import { kindOfSetting, SettingNames, settingWord } from "#office/settings/shared/setting-names";
import { languageName } from "../texts/language-name.ts";
import type { Locale } from "../texts/locale.ts";
import { mistakeText } from "../texts/mistake-text.ts";
import { controlFor, type FormSchema, isYes } from "./form-schema.ts";

export interface SettingsTexts {
  readonly t: TFunction<"settings">;
  readonly names: SettingNames;
  /**
   * Returns the label and help of the setting at `path`, such as "week.holidays". If the help has
   * no translation, the schema's `description` is used. `type` is a type of destination, such as
   * "mqtt", which may have its own help.
   */
  field(
    path: string,
    description: string | undefined,
    type?: string,
  ): { readonly title: string; readonly help: string };
  /** Translates a validation error that a Pi has reported. */
  mistake(mistake: InputMistake): string;
  /** Translates a choice, such as a weekday or a measurement. Unknown values stay unchanged. */
  word(word: unknown): string;
  /**
   * Translates a schema's example if it is the message of a ready-made alert rule. Other examples
   * stay unchanged.
   */
  example(text: string): string;
  /** Writes a duration such as "15min" in words. Other texts stay unchanged. */
  duration(text: string): string;
  /** Formats a setting's value for display. Returns "" if there is no value. */
  value(schema: FormSchema, path: string, value: unknown): string;
}

export function settingsTexts({ settings, format }: Locale): SettingsTexts {
  const t = textsIn(settings.language, "settings");
  const names = new SettingNames(format.formats, settings.degrees);

  const field: SettingsTexts["field"] = (path, description = "", type) => ({
    title: names.title(path),
    help: names.help(path, type) ?? description.replaceAll("`", ""),
  });

  const mistake = (found: InputMistake) => mistakeText(found, format.formats);

  const duration = (text: string) => format.formats.duration(text);

  const word = (choice: unknown) => {
    const language = LANGUAGE_CODES.find((code) => code === choice);
    return language ? languageName(language) : settingWord(String(choice), format.formats);
  };

  const valueText: SettingsTexts["value"] = (schema, path, value) => {
    const name = path.split(".").at(-1) ?? "";
    if (value === undefined || value === null) return "";
    if (Array.isArray(value)) return value.map(word).join(", ") || t("none");
    if (typeof value === "object") {
      const parts = Object.entries(schema.properties ?? {}).map(([key, inner]) =>
        valueText(inner, `${path}.${key}`, mappingOf(value)[key]),
      );
      return parts.filter(Boolean).join(" · ");
    }

    const kind = kindOfSetting(path);
    if (kind && typeof value === "number") return format.mean(kind, format.toUserUnit(kind, value));
    // This matches a time such as "8:00", or a range such as "22:00-07:00".
    if (/^\d\d?:\d\d(-\d\d?:\d\d)?$/.test(String(value))) return format.hours(String(value));

    switch (controlFor(schema, name, value)) {
      case "switch":
        return isYes(value) ? t("yes") : t("no");
      case "secret":
        return secretHint(value) || t("secretSet");
      case "span":
        return duration(String(value));
      default:
        return word(value);
    }
  };

  const example = (text: string) => messageIn(settings.language, text);
  return { t, names, field, mistake, word, example, duration, value: valueText };
}
