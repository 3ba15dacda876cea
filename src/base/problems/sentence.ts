import type { Formats } from "../language/formats.ts";
import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { isBooleanKind, isKind, KINDS, type Kind, UNITS } from "../readings/kind.ts";
import { kindName } from "../readings/kind-name.ts";
import { ageText } from "../time/duration.ts";
import { SECOND_MS } from "../time/time.ts";
import { diagnosisIn } from "./diagnoses.ts";
import type { Fault } from "./fault.ts";
import type { Severity } from "./order.ts";
import { type Figures, isProblemType } from "./problem-types.ts";
import { messageIn } from "./rule-message.ts";

/** Pis tell each other days and times like "2027-01-04" and "2027-01-04 09:00 UTC". */
const DATE_FIGURES = ["day", "time", "office_time"];
const DATE = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d) UTC)?$/;

interface ProblemReader {
  readonly formats: Formats;
  /** Writes a temperature, for example in °F. */
  degrees(degC: number): string;
}

/** A fault, or a problem. Only a problem knows the name of its subject. */
type Described = Fault & {
  readonly subject?: { readonly name: string } | undefined;
  readonly severity?: Severity;
};

const celsius = (degC: number) => `${Number(degC.toFixed(1))} °C`;

/**
 * Says what is wrong and what to do, in complete sentences. Without a `reader`, it uses °C and ISO
 * dates, as the API does. Without a `subject`, an offline Pi is called "The Pi".
 */
export function problemSentence(
  { type, figures, text, subject, severity }: Described,
  language: LanguageCode,
  reader?: ProblemReader,
): string {
  if (!isProblemType(type)) return text ?? type;
  if (type === "rule") return ruleSentence(figures, severity, language, reader);

  const degrees = (degC: number) => reader?.degrees(degC) ?? celsius(degC);
  const written = (name: string, figure: string | number) => {
    if (reader && DATE_FIGURES.includes(name)) return dateText(String(figure), reader.formats);
    if (name === "kind" && Object.hasOwn(KINDS, figure)) return kindName(figure as Kind, language);
    if (name === "detail" || name === "reason") return diagnosisIn(language, String(figure));
    if (typeof figure === "string") return figure;
    if (name.endsWith("_c")) return degrees(figure);
    return name.endsWith("_s") ? ageText(figure * SECOND_MS) : String(figure);
  };
  // Another Pi names the figures. Outside of `replace`, one called "lng" would be an option.
  const replace = Object.fromEntries(
    Object.entries(figures).map(([name, figure]) => [name, written(name, figure)]),
  );

  const t = textsIn(language, "problems");
  const count = figures.count ?? figures.others;
  const sentence = t(`sentences.${type}`, {
    replace: { ...replace, name: subject?.name ?? t("unnamedPi") },
    // Without a count, i18next finds no form of a plural.
    count: typeof count === "number" ? count : Number.NaN,
    missingInterpolationHandler: () => "?",
  });
  return figures.may_be_on === 1 ? t("mayBeOn", { sentence: withoutFullStop(sentence) }) : sentence;
}

/** A warning or a critical alert adds the reading to its rule's message. */
function ruleSentence(
  { say, kind, value, sensor_name: sensor, stale }: Figures,
  severity: Severity | undefined,
  language: LanguageCode,
  reader: ProblemReader | undefined,
): string {
  const t = textsIn(language, "problems");
  const message = t("sentences.rule", { say: messageIn(language, String(say)) });
  if (severity === "info" || typeof kind !== "string" || !isKind(kind)) return message;

  const sentences = [/[.!?]$/.test(message) ? message : `${message}.`];
  if (!isBooleanKind(kind)) {
    const reading = writeReading(kind, Number(value), reader);
    sentences.push(t(sensor ? "rule.sensorMeasured" : "rule.roomMeasured", { sensor, reading }));
  } else if (sensor) {
    sentences.push(t("rule.sensorReported", { sensor }));
  }

  if (stale === 1) sentences.push(t("rule.stale"));
  return sentences.join(" ");
}

function writeReading(kind: Kind, value: number, reader: ProblemReader | undefined): string {
  const { unit, decimals } = KINDS[kind];
  if (unit === "degC") return reader?.degrees(value) ?? celsius(value);

  const number = reader?.formats.fixed(value, decimals) ?? value.toFixed(decimals);
  return unit === "percent" ? `${number}%` : `${number} ${UNITS[unit].symbol}`.trim();
}

/** For texts that add their own full stop, because a driver's error message may not have one. */
export function withoutFullStop(sentence: string): string {
  return sentence.replace(/\.$/, "");
}

function dateText(figure: string, formats: Formats): string {
  const [, day, time] = DATE.exec(figure) ?? [];
  const at = new Date(`${day}T${time ?? "00:00"}Z`);
  if (day === undefined || Number.isNaN(at.getTime())) return figure;

  const date = formats.date(at, "dayAndYear");
  return time === undefined ? date : `${date} ${formats.time(at)} UTC`;
}
