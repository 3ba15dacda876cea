import type { InputMistake, MistakeType } from "#base/settings/mistake";
import { mappingOf, secretHint } from "#base/settings/values";
import { RULE_DAYS } from "#config/shared/advice-rule";
import type { ReadingKind } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";
import { type SettingsPhrases, settingsEnglish } from "../texts/settings-english.ts";
import { settingsPortuguese } from "../texts/settings-portuguese.ts";
import { controlFor, type FormSchema, isYes, kindOfSetting } from "./form-schema.ts";

/** The phrases, and texts for what the schema describes. */
export interface SettingsTexts extends SettingsPhrases {
  /** A setting that has no text yet shows its name and description in the schema. */
  field(
    path: string,
    description: string | undefined,
  ): { readonly title: string; readonly help: string };
  /** The text for a mistake that a node found. */
  mistake(mistake: InputMistake): string;
  word(word: unknown): string;
  /** A value as people read it. "" if there is none. */
  value(schema: FormSchema, path: string, value: unknown): string;
}

export function settingsTexts({ settings, texts, format }: Locale): SettingsTexts {
  const phrases = settings.language === "pt" ? settingsPortuguese : settingsEnglish;
  const field: SettingsTexts["field"] = (path, description = "") => {
    const key = path.replace(/^(advice|announce)\.[^.]+/, "$1");
    const name = (key.split(".").at(-1) ?? "").replaceAll("_", " ");
    const title = phrases.titles[key] ?? name.charAt(0).toUpperCase() + name.slice(1);
    return { title, help: phrases.helps[key] ?? description.replaceAll("`", "") };
  };
  const mistake = ({ type = "", figures = {}, detail }: InputMistake) => {
    const { mistakeTexts } = phrases;
    const text = Object.hasOwn(mistakeTexts, type) && mistakeTexts[type as MistakeType];
    if (text) return text.replace(/\{(\w+)\}/g, (_, name) => figures[name] ?? "");
    return figures.allowed === undefined ? detail : phrases.allowed(figures.allowed);
  };
  const word = (one: unknown) => {
    const text = String(one);
    const day = (RULE_DAYS as readonly string[]).indexOf(text);
    // 1 January 2024 was a Monday.
    if (day >= 0)
      return new Date(2024, 0, 1 + day).toLocaleString(settings.language, { weekday: "short" });
    return phrases.words[text] ?? texts.kinds[text as ReadingKind] ?? text;
  };
  const valueText: SettingsTexts["value"] = (schema, path, value) => {
    const name = path.split(".").at(-1) ?? "";
    if (value === undefined || value === null) return "";
    if (Array.isArray(value)) return value.map(word).join("; ") || phrases.none;
    if (typeof value === "object") {
      const parts = Object.entries(schema.properties ?? {}).map(([key, inner]) =>
        valueText(inner, `${path}.${key}`, mappingOf(value)[key]),
      );
      return parts.filter(Boolean).join(" · ");
    }
    const kind = kindOfSetting(path);
    if (kind && typeof value === "number") return format.mean(kind, format.toUserUnit(kind, value));
    switch (controlFor(schema, name, value)) {
      case "switch":
        return isYes(value) ? phrases.yes : phrases.no;
      case "secret":
        return phrases.secretSet(secretHint(value) ?? "");
      case "span":
        return String(value).replace(/([a-z]+)$/, "\u00a0$1");
      default:
        return word(value);
    }
  };
  return { ...phrases, field, mistake, word, value: valueText };
}
