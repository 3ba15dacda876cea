import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import type { Problem } from "#base/problems/problem";
import { isProblemType } from "#base/problems/problem-types";

/** Names a problem in a few words, such as "hall-pi is offline". */
export function problemTitle(
  { type, subject, text }: Pick<Problem, "type" | "subject" | "text">,
  language: LanguageCode,
): string {
  if (!isProblemType(type)) return `${subject.name}: ${text}`;
  return textsIn(language, "problem-titles")(type, { name: subject.name });
}
