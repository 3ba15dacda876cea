// Explains a refused value in the words of the forms.
//
// A Pi's own message is written for scripts and commands, so it names the setting by its key, such
// as "platform". The dashboard never shows that message. It builds its own from the "mistake" that
// comes with it, which says what is wrong without saying where.

import type { Formats } from "#base/language/formats";
import { optionalText } from "#base/language/optional-text";
import { textsIn } from "#base/language/translate";
import { refusalIn } from "#base/problems/refusals";
import type { InputMistake } from "#base/settings/mistake";
import { settingWord } from "#office/settings/shared/setting-names";

/** Matches a detail that only makes sense after its key, or that was written by Valibot. */
const NEEDS_KEY = /^(?:[a-z]|Invalid )/;

/** Prefers the forms' own wording, then the allowed values, and then the mistake's own text. */
export function mistakeText(mistake: InputMistake, formats: Formats): string {
  const { type = "", figures = {}, detail } = mistake;
  const t = textsIn(formats.language, "settings");

  const text = optionalText(t, "mistakeTexts", type, figuresInWords(mistake, formats));
  if (text !== undefined) return text;
  if (figures.allowed !== undefined) return t("allowed", { values: figures.allowed });
  if (NEEDS_KEY.test(detail)) return t("mistakeTexts.invalid");
  return refusalIn(formats.language, { code: type, values: figures, text: detail });
}

/** Writes durations and choices as the forms show them, such as "5 minutes" for "5min". */
function figuresInWords({ type, figures = {} }: InputMistake, formats: Formats) {
  const { min = "", max = "", words = "", chat = "" } = figures;
  const inWords = (choice: string) => settingWord(choice, formats).replaceAll("_", " ");

  if (type === "time-range") return { min: formats.duration(min), max: formats.duration(max) };
  if (type === "one-of") return { words: words.split(", ").map(inWords).join(", ") };
  return type === "no-chat" ? { chat: inWords(chat) } : figures;
}
