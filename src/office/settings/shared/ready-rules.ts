// The rules that the page offers, as people write them. Each office begins with `stuffy`.

import { LANGUAGE_CODES, type LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";

const ADVICE = ["stuffy", "warm", "ac", "dry", "humid", "window"] as const;
const english = textsIn("en", "rule-messages");

/** The limits are usual advice for offices. The times are guesses. */
export const READY_RULES = {
  stuffy: { kind: "co2", above: 1_000, for: "5min", hysteresis: 100, say: english("stuffy") },
  warm: { kind: "temperature", above: 26, for: "15min", hysteresis: 1, say: english("warm") },
  ac: {
    kind: "temperature",
    above: 25,
    for: "5min",
    hysteresis: 1,
    needs: "cooling",
    say: english("ac"),
  },
  dry: { kind: "humidity", below: 30, for: "1h", hysteresis: 3, say: english("dry") },
  humid: { kind: "humidity", above: 65, for: "1h", hysteresis: 3, say: english("humid") },
  window: { window: "open", for: "30min", say: english("window") },
  light: { while: "occupied", switch: "light" },
  fan: { kind: "co2", above: 900, hysteresis: 200, switch: "ventilation" },
} as const;

/** This rule applies until an administrator stores another one for its key, or null. */
export const FIRST_RULE_KEY = "rules.stuffy";

/** Translates the advice of a ready rule. Other texts stay as people wrote them. */
export function messageIn(language: LanguageCode | undefined, text: string): string {
  if (language === undefined) return text;

  const ready = ADVICE.find((name) =>
    LANGUAGE_CODES.some((code) => textsIn(code, "rule-messages")(name) === text),
  );
  return ready === undefined ? text : textsIn(language, "rule-messages")(ready);
}
