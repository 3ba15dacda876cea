// Puts into words the rule, destination or other thing that depends on a device or a room.

import type { LanguageCode } from "../language/languages.ts";
import { optionalText } from "../language/optional-text.ts";
import { textsIn } from "../language/translate.ts";
import type { Figures } from "./problem-types.ts";
import { messageIn } from "./rule-message.ts";

interface Named {
  readonly type: string;
  readonly name: string;
  readonly switches?: string | undefined;
}

/** Returns a phrase for use within a sentence, such as: the rule “Too warm”. */
export function nameDependent({ type, name, switches }: Named, language: LanguageCode): string {
  const t = textsIn(language, "references");
  if (switches) {
    return optionalText(t, "rulesForKinds", switches) ?? t("ruleForDevice", { name: switches });
  }

  const shown = type === "rule" ? messageIn(language, name).replace(/\.$/, "") : name;
  return optionalText(t, "dependents", type, { name: shown }) ?? name;
}

/** Splits the figure `user` of a `reference-broken` alert, such as `rule/too-warm`. */
export function userOfAlert({ user, user_name, switches }: Figures): Named & { id: string } {
  const [type = "", id = ""] = String(user).split("/");
  return { type, id, name: String(user_name), switches: String(switches ?? "") };
}

/** Says which user can't work. This is the alert's title, and the start of its text. */
export function describeBrokenUser(figures: Figures, language: LanguageCode): string {
  return withCapital(nameDependent(userOfAlert(figures), language));
}

/** Says why a user can't work, and what to do. `figures` have already been formatted. */
export function explainBrokenUser(figures: Figures, language: LanguageCode): string {
  const t = textsIn(language, "references");
  const { type } = userOfAlert(figures);
  const reason = optionalText(t, "reasons", String(figures.why), figures);
  const advice =
    optionalText(t, "advice", `${type}-${figures.why}`) ?? optionalText(t, "advice", type);
  return [reason, advice].filter(Boolean).join(" ");
}

export function withCapital(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}
