import { useLocale } from "../texts/locale.ts";
import { networkEnglish } from "../texts/network-english.ts";
import { networkPortuguese } from "../texts/network-portuguese.ts";

export function useNetworkTexts() {
  return useLocale().settings.language === "pt" ? networkPortuguese : networkEnglish;
}
