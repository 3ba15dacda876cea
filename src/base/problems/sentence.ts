import type { Formats } from "../language/formats.ts";
import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../time/time.ts";
import type { Fault } from "./fault.ts";
import { isProblemType } from "./problem-types.ts";

/** Pis tell each other days and times like "2027-01-04" and "2027-01-04 09:00 UTC". */
const DATE_FIGURES = ["day", "time", "office_time"];
const DATE = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d) UTC)?$/;

interface ProblemReader {
  readonly formats: Formats;
  /** Writes a temperature, for example in °F. */
  degrees(degC: number): string;
}

const celsius = (degC: number) => `${Number(degC.toFixed(1))} °C`;

/**
 * Says what is wrong and what to do, without the subject's name: "lost contact: check its power
 * and network". Without a `reader`, it has °C and ISO dates, as in the API.
 */
export function problemSentence(
  { type, figures, text }: Fault,
  language: LanguageCode,
  reader?: ProblemReader,
): string {
  if (!isProblemType(type)) return text ?? type;

  const written = (name: string, figure: string | number) => {
    if (reader && DATE_FIGURES.includes(name)) return dateText(String(figure), reader.formats);
    if (typeof figure === "string") return figure;
    if (name.endsWith("_c")) return reader?.degrees(figure) ?? celsius(figure);
    return name.endsWith("_s") ? span(figure) : String(figure);
  };
  // Another Pi names the figures. Outside of `replace`, one called "lng" would be an option.
  const replace = Object.fromEntries(
    Object.entries(figures).map(([name, figure]) => [name, written(name, figure)]),
  );

  const t = textsIn(language, "problems");
  const count = figures.count ?? figures.others;
  const sentence = t(`sentences.${type}`, {
    replace,
    // Without a count, i18next finds no form of a plural.
    count: typeof count === "number" ? count : Number.NaN,
    missingInterpolationHandler: () => "?",
  });
  return figures.may_be_on === 1 ? t("mayBeOn", { sentence }) : sentence;
}

function dateText(figure: string, formats: Formats): string {
  const [, day, time] = DATE.exec(figure) ?? [];
  const at = new Date(`${day}T${time ?? "00:00"}Z`);
  if (day === undefined || Number.isNaN(at.getTime())) return figure;

  const date = formats.date(at, "dayAndYear");
  return time === undefined ? date : `${date} ${formats.time(at)} UTC`;
}

/** "40 s", "90 min", "3 h". */
function span(seconds: number): string {
  const spanMs = seconds * SECOND_MS;
  if (spanMs >= 2 * HOUR_MS) return `${Math.floor(spanMs / HOUR_MS)} h`;
  if (spanMs >= MINUTE_MS) return `${Math.round(spanMs / MINUTE_MS)} min`;
  return `${Math.round(seconds)} s`;
}
