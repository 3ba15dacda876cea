import { useLocale } from "../texts/locale.ts";
import { peopleEnglish } from "../texts/people-english.ts";
import { peoplePortuguese } from "../texts/people-portuguese.ts";

export function usePeopleTexts() {
  return useLocale().settings.language === "pt" ? peoplePortuguese : peopleEnglish;
}
