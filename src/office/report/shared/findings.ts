// The findings of a report in sentences, for the page, the command and the weekly summary.

import { type Degrees, fromCelsius } from "#base/language/degrees";
import type { Formats } from "#base/language/formats";
import { textsIn } from "#base/language/translate";
import { localDate } from "#base/time/week";

export const FINDING_TYPES = [
  "gaps",
  "bad-air",
  "too-warm",
  "too-cold",
  "heated-empty",
  "cooled-empty",
  "heated-unused",
  "cooled-unused",
  "booked-empty",
  "little-use",
  "most-use",
] as const;
export type FindingType = (typeof FINDING_TYPES)[number];

/** The fields of a finding's document that its sentence depends on. */
interface Found {
  readonly type: FindingType;
  readonly unit: "h" | "share";
  readonly rooms: readonly { readonly name: string; readonly value: number }[];
  readonly other_rooms: number;
}

/** Such as "It was too cold in Lab (12 h) and 2 other rooms." */
function findingSentence(found: Found, formats: Formats): string {
  const t = textsIn(formats.language, "findings");
  const rooms = found.rooms.map(({ name, value }) => {
    const hours = formats.number(value, value < 10 ? 1 : 0);
    return `${name} (${found.unit === "h" ? `${hours} h` : `${Math.round(100 * value)} %`})`;
  });
  const count = found.other_rooms;
  if (count > 0) rooms.push(t("otherRooms", { count }));
  const list = new Intl.ListFormat(formats.wordsLocale).format(rooms);
  return t(found.type, { rooms: list });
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
export function findingSentences({ office, findings }: Report, formats: Formats): string[] {
  const t = textsIn(formats.language, "findings");
  if (!office.data) return [t("noData")];
  return findings.length > 0
    ? findings.map((one) => findingSentence(one, formats))
    : [t("nothing")];
}

/** A heading with the dates of a report, then a line for each finding. */
export function reportSummary(report: DatedReport, formats: Formats): string {
  const dateOf = (wallMs: number) => formats.date(localDate(report.time_zone, wallMs), "digits");
  const fromMs = Date.parse(report.from);
  const first = dateOf(fromMs);
  const last = dateOf(Math.max(fromMs, Date.parse(report.until) - 1));

  const heading = textsIn(formats.language, "findings")("summary", { first, last });
  return [heading, ...findingSentences(report, formats)].join("\n");
}

/** Chat services cut long messages, so a large office gets this many rooms of each extreme. */
const EXTREME_ROOMS = 8;

type RoomTemperatures = { readonly name: string } & Readonly<
  Record<`temperature_${"min" | "mean" | "max"}_degc`, number | null>
>;

/** A heading, then a line for each room, the warmest first. Empty without any temperature. */
export function temperatureLines(
  rooms: readonly RoomTemperatures[],
  formats: Formats,
  degrees: Degrees,
): string[] {
  const t = textsIn(formats.language, "findings");
  const text = (degC: number) => formats.fixed(fromCelsius(degC, degrees), 1);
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
    lines.splice(EXTREME_ROOMS, between, `… ${t("otherRooms", { count: between })} …`);
  return lines.length > 0 ? [t("temperatures"), ...lines] : [];
}
