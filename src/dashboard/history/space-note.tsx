import type { HistorySpaceDocument } from "#office/history/schemas";
import { usePolled } from "../connection/use-polled.ts";
import { useLocale } from "../texts/locale.ts";

/** The Pi measures its space once an hour. */
const REFRESH_MS = 600_000;

/** The page loads these texts only with a chart. */
const TEXTS = {
  en: {
    empty: "This Pi has no history yet.",
    since: (date: string) => `The history on this Pi goes back to ${date}.`,
    minutes: (date: string) => `Before ${date}, it has one value an hour.`,
    unknown: "It is not known yet how long its space will last.",
    enough: "At the present rate, its space will not run out.",
    full: "Its space is full, so old readings are deleted early.",
    filling: (days: number) =>
      days < 2
        ? "Its space will be full within two days."
        : `Its space lasts about ${days} more days.`,
  },
  pt: {
    empty: "Este Pi ainda não tem histórico.",
    since: (date: string) => `O histórico neste Pi começa a ${date}.`,
    minutes: (date: string) => `Antes de ${date}, tem um valor por hora.`,
    unknown: "Ainda não se sabe quanto tempo o espaço vai durar.",
    enough: "Ao ritmo atual, o espaço não se esgota.",
    full: "O espaço está cheio, e as leituras antigas são apagadas mais cedo.",
    filling: (days: number) =>
      days < 2
        ? "O espaço fica cheio dentro de dois dias."
        : `O espaço dura mais cerca de ${days} dias.`,
  },
} as const;

/** How far back this Pi's history reaches, and how long its space will last. */
export function SpaceNote() {
  const { language } = useLocale().settings;
  const [space] = usePolled<HistorySpaceDocument | null>("/v1/history/space", REFRESH_MS, null);
  if (space === null) return null;

  const texts = TEXTS[language];
  const dateOf = (at: string) => new Date(at).toLocaleDateString(language, { dateStyle: "long" });
  const { since, minutes_since: minutes, outlook } = space;
  const sentences = [
    since === null ? texts.empty : texts.since(dateOf(since)),
    minutes === null || minutes === since ? [] : texts.minutes(dateOf(minutes)),
    outlook === "filling" ? texts.filling(space.days_left ?? 0) : texts[outlook],
  ];
  return <p class="note">{sentences.flat().join(" ")}</p>;
}
