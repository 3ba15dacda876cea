import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../time/time.ts";
import type { Fault } from "./fault.ts";
import { isProblemType } from "./problem-types.ts";

const celsius = (degC: number) => `${Number(degC.toFixed(1))} °C`;

/**
 * Says what is wrong and what to do, without the subject's name: "lost contact: check its power
 * and network". `degrees` writes a temperature, for example in °F.
 */
export function problemSentence(
  { type, figures, text }: Fault,
  language: LanguageCode,
  degrees: (degC: number) => string = celsius,
): string {
  if (!isProblemType(type)) return text ?? type;

  const written = (name: string, figure: string | number) => {
    if (typeof figure === "string") return figure;
    if (name.endsWith("_c")) return degrees(figure);
    return name.endsWith("_s") ? span(figure) : String(figure);
  };
  // Another Pi names the figures. Outside of `replace`, one called "lng" would be an option.
  const replace = Object.fromEntries(
    Object.entries(figures).map(([name, figure]) => [name, written(name, figure)]),
  );

  const t = textsIn(language, "problems");
  const sentence = t(`sentences.${type}`, {
    replace,
    // Without a count, i18next finds no form of a plural.
    count: typeof figures.count === "number" ? figures.count : Number.NaN,
    missingInterpolationHandler: () => "?",
  });
  return figures.may_be_on === 1 ? t("mayBeOn", { sentence }) : sentence;
}

/** "40 s", "90 min", "3 h". */
function span(seconds: number): string {
  const spanMs = seconds * SECOND_MS;
  if (spanMs >= 2 * HOUR_MS) return `${Math.floor(spanMs / HOUR_MS)} h`;
  if (spanMs >= MINUTE_MS) return `${Math.round(spanMs / MINUTE_MS)} min`;
  return `${Math.round(seconds)} s`;
}
