// The findings of a report in sentences, for the page, the command and the weekly summary.

import { localTime } from "#base/time/week";

export const FINDING_TYPES = [
  "gaps",
  "bad-air",
  "too-warm",
  "too-cold",
  "heated-empty",
  "cooled-empty",
  "booked-empty",
  "little-use",
  "most-use",
] as const;
export type FindingType = (typeof FINDING_TYPES)[number];

const ENGLISH = {
  gaps: "Data covers only a part of the time in {rooms}. Check the sensors, unless they are new.",
  "bad-air": "The air was bad in {rooms}. Ventilate more often.",
  "too-warm": "It was too warm in {rooms}.",
  "too-cold": "It was too cold in {rooms}.",
  "heated-empty": "The heating ran with nobody there in {rooms}. Check the schedule.",
  "cooled-empty": "The cooling ran with nobody there in {rooms}. Check the schedule.",
  "booked-empty": "Booked time went unused in {rooms}.",
  "little-use": "Hardly anybody used {rooms} during working hours.",
  "most-use": "Use during working hours was highest in {rooms}.",
  summary: "The office from {first} to {last}:",
  temperatures: "Lowest / mean / highest temperature:",
  nothing: "Nothing stood out.",
  noData: "There are no readings from this period. A report fills up as sensors measure.",
  one: "1 other room",
  many: "{count} other rooms",
};

const PORTUGUESE: typeof ENGLISH = {
  gaps: "Só há dados de parte do tempo em {rooms}. Verifique os sensores, se não forem novos.",
  "bad-air": "O ar esteve viciado em {rooms}. Areje mais vezes.",
  "too-warm": "Esteve demasiado calor em {rooms}.",
  "too-cold": "Esteve demasiado frio em {rooms}.",
  "heated-empty": "O aquecimento esteve ligado sem ninguém em {rooms}. Verifique o horário.",
  "cooled-empty": "O arrefecimento esteve ligado sem ninguém em {rooms}. Verifique o horário.",
  "booked-empty": "Houve tempo reservado sem ninguém em {rooms}.",
  "little-use": "Quase ninguém usou {rooms} no horário de trabalho.",
  "most-use": "A utilização no horário de trabalho foi maior em {rooms}.",
  summary: "O escritório de {first} a {last}:",
  temperatures: "Temperatura mínima / média / máxima:",
  nothing: "Nada a assinalar.",
  noData: "Não há medições deste período. O relatório enche-se à medida que os sensores medem.",
  one: "mais 1 sala",
  many: "mais {count} salas",
};
const LANGUAGES = { en: ENGLISH, pt: PORTUGUESE };
type Language = keyof typeof LANGUAGES;

/** The fields of a finding's document that its sentence depends on. */
interface Found {
  readonly type: FindingType;
  readonly unit: "h" | "share";
  readonly rooms: readonly { readonly name: string; readonly value: number }[];
  readonly other_rooms: number;
}

/** Such as "It was too cold in Lab (12 h) and 2 other rooms." */
function findingSentence(found: Found, language: Language): string {
  const words = LANGUAGES[language];
  const rooms = found.rooms.map(({ name, value }) => {
    const hours = value.toLocaleString(language, { maximumFractionDigits: value < 10 ? 1 : 0 });
    return `${name} (${found.unit === "h" ? `${hours} h` : `${Math.round(100 * value)} %`})`;
  });
  const count = found.other_rooms;
  if (count > 0) rooms.push(count === 1 ? words.one : words.many.replace("{count}", `${count}`));
  const list = new Intl.ListFormat(language === "en" ? "en-GB" : language).format(rooms);
  // A function, because `$` in a name would have a meaning in a text.
  return words[found.type].replace("{rooms}", () => list);
}

/** The fields of a report's document that its sentences depend on. */
interface Report {
  readonly office: { readonly data: number | null };
  readonly findings: readonly Found[];
}

interface DatedReport extends Report {
  readonly time_zone: string;
  readonly from: string;
  readonly until: string;
}

/** At least one. Without any readings, as in a new office, no sensor is blamed. */
export function findingSentences({ office, findings }: Report, language: Language): string[] {
  const { noData, nothing } = LANGUAGES[language];
  if (!office.data) return [noData];
  return findings.length > 0 ? findings.map((one) => findingSentence(one, language)) : [nothing];
}

/** A heading with the dates of a report, then a line for each finding. */
export function reportSummary(report: DatedReport, language: Language): string {
  const dateOf = (wallMs: number) => localTime(report.time_zone, wallMs).date;
  const fromMs = Date.parse(report.from);
  const first = dateOf(fromMs);
  const last = dateOf(Math.max(fromMs, Date.parse(report.until) - 1));

  const heading = LANGUAGES[language].summary.replace("{first}", first).replace("{last}", last);
  return [heading, ...findingSentences(report, language)].join("\n");
}

/** Chat services cut long messages, so a large office gets this many rooms of each extreme. */
const EXTREME_ROOMS = 8;

type RoomTemperatures = { readonly name: string } & Readonly<
  Record<`temperature_${"min" | "mean" | "max"}_degc`, number | null>
>;

/** A heading, then a line for each room, the warmest first. Empty without any temperature. */
export function temperatureLines(
  rooms: readonly RoomTemperatures[],
  language: Language,
  degrees: "C" | "F",
): string[] {
  const words = LANGUAGES[language];
  const digits = { minimumFractionDigits: 1, maximumFractionDigits: 1 };
  const { format } = new Intl.NumberFormat(language, digits);
  const text = (degC: number) => format(degrees === "F" ? degC * 1.8 + 32 : degC);
  const lines = [...rooms]
    .sort((one, other) => (other.temperature_mean_degc ?? 0) - (one.temperature_mean_degc ?? 0))
    .flatMap((room) => {
      const all = [
        room.temperature_min_degc,
        room.temperature_mean_degc,
        room.temperature_max_degc,
      ];
      return all.every((one) => one !== null)
        ? `${room.name}: ${all.map(text).join(" / ")} °${degrees}`
        : [];
    });

  const between = lines.length - 2 * EXTREME_ROOMS;
  if (between > 1)
    lines.splice(EXTREME_ROOMS, between, `… ${words.many.replace("{count}", `${between}`)} …`);
  return lines.length > 0 ? [words.temperatures, ...lines] : [];
}
