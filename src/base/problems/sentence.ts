import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../time/time.ts";
import type { Fault } from "./fault.ts";
import { isProblemType } from "./problem-types.ts";
import { ENGLISH_SENTENCES } from "./sentences-english.ts";
import { PORTUGUESE_SENTENCES } from "./sentences-portuguese.ts";

const LANGUAGES = { en: ENGLISH_SENTENCES, pt: PORTUGUESE_SENTENCES };
const MAY_BE_ON = { en: "; it may still be on", pt: "; pode continuar ligado" };

const celsius = (degC: number) => `${Number(degC.toFixed(1))} °C`;

/**
 * Says what is wrong and what to do, without the subject's name: "lost contact: check its power
 * and network". `degrees` writes a temperature, for example in °F.
 */
export function problemSentence(
  { type, figures, text }: Fault,
  language: keyof typeof LANGUAGES,
  degrees: (degC: number) => string = celsius,
): string {
  if (!isProblemType(type)) return text ?? type;

  const ending = figures.may_be_on === 1 ? MAY_BE_ON[language] : "";
  return (LANGUAGES[language][type] + ending).replace(/\{(\w+)\}/g, (_, name: string) => {
    const figure = figures[name] ?? "?";
    if (typeof figure === "string") return figure;
    if (name.endsWith("_c")) return degrees(figure);
    return name.endsWith("_s") ? span(figure) : String(figure);
  });
}

/** "40 s", "90 min", "3 h". Both languages write these alike. */
function span(seconds: number): string {
  const spanMs = seconds * SECOND_MS;
  if (spanMs >= 2 * HOUR_MS) return `${Math.floor(spanMs / HOUR_MS)} h`;
  if (spanMs >= MINUTE_MS) return `${Math.round(spanMs / MINUTE_MS)} min`;
  return `${Math.round(seconds)} s`;
}
