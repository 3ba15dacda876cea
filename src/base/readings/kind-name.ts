import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import type { Kind } from "./kind.ts";

/** The name of a kind within a sentence: "air pressure". */
export function kindName(kind: Kind, language: LanguageCode): string {
  return textsIn(language, "kinds")(`${kind}.name`);
}
