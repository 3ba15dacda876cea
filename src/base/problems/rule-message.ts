// An office stores the message of each rule as plain text. If that text is one of the ready-made
// messages, in any language, each reader can still see it in their own language.

import type { Catalogues } from "../language/catalogues.ts";
import { LANGUAGE_CODES, type LanguageCode } from "../language/languages.ts";
import { englishCatalogue, textsIn } from "../language/translate.ts";

type MessageName = keyof Catalogues["rule-messages"];
const NAMES = Object.keys(englishCatalogue("rule-messages") ?? {}) as MessageName[];

const NAMES_BY_TEXT = new Map(
  LANGUAGE_CODES.flatMap((language) =>
    NAMES.map((name) => [textsIn(language, "rule-messages")(name), name] as const),
  ),
);

/** Translates the message of a ready-made rule. Other messages stay as people wrote them. */
export function messageIn(language: LanguageCode | undefined, text: string): string {
  const name = NAMES_BY_TEXT.get(text);
  return language && name ? textsIn(language, "rule-messages")(name) : text;
}
