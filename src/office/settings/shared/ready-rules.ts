// The rules that the page offers, as people write them. Each office begins with `stuffy`.

/** The advice of the ready rules, in each language. */
const ADVICE = {
  stuffy: { en: "Open a window.", pt: "Abra uma janela." },
  warm: { en: "Close the blinds.", pt: "Feche os estores." },
  ac: { en: "You might want to turn the AC on.", pt: "Talvez queira ligar o ar condicionado." },
  dry: { en: "The air is dry.", pt: "O ar está seco." },
  humid: { en: "The air is humid.", pt: "O ar está húmido." },
  window: { en: "Close the window.", pt: "Feche a janela." },
} as const;

/** The limits are usual advice for offices. The times are guesses. */
export const READY_RULES = {
  stuffy: { kind: "co2", above: 1_000, for: "5min", hysteresis: 100, say: ADVICE.stuffy.en },
  warm: { kind: "temperature", above: 26, for: "15min", hysteresis: 1, say: ADVICE.warm.en },
  ac: {
    kind: "temperature",
    above: 25,
    for: "5min",
    hysteresis: 1,
    needs: "cooling",
    say: ADVICE.ac.en,
  },
  dry: { kind: "humidity", below: 30, for: "1h", hysteresis: 3, say: ADVICE.dry.en },
  humid: { kind: "humidity", above: 65, for: "1h", hysteresis: 3, say: ADVICE.humid.en },
  window: { window: "open", for: "30min", say: ADVICE.window.en },
  light: { while: "occupied", switch: "light" },
  fan: { kind: "co2", above: 900, hysteresis: 200, switch: "ventilation" },
} as const;

/** This rule applies until an administrator stores another one for its key, or null. */
export const FIRST_RULE_KEY = "advice.stuffy";

/** Translates the advice of a ready rule. Other texts stay as people wrote them. */
export function adviceIn(language: "en" | "pt" | undefined, text: string): string {
  const ready = Object.values(ADVICE).find(({ en, pt }) => text === en || text === pt);
  return (language && ready?.[language]) ?? text;
}
