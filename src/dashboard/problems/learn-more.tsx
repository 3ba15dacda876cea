import { apiUrl, wasOnline } from "../connection/serving-pi.ts";
import { problemHelpHref } from "../parts/help-pages.ts";
import { useTexts } from "../texts/locale.ts";

/** Follows the description of an alert, and opens the manual's section about its type. */
export function LearnMore({ type }: { readonly type: string }) {
  const t = useTexts("common");
  const path = problemHelpHref(type);
  // The problem may be that the Pi which served this page is offline.
  const href = wasOnline(location.origin) ? path : apiUrl(path);
  return (
    <a class="learn-more" href={href} target="_blank" rel="noreferrer">
      {t("help.learnMore")}
    </a>
  );
}
