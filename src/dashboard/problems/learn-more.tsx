// The "Learn more" link after an alert's description. It opens the manual's section about that type
// of problem.

import { apiUrl, wasOnline } from "../connection/serving-pi.ts";
import { problemHelpHref } from "../parts/help-pages.ts";
import { useTexts } from "../texts/locale.ts";

export function LearnMore({ type }: { readonly type: string }) {
  const t = useTexts("common");
  const path = problemHelpHref(type);
  // If the Pi that served this page is offline, open the manual on the Pi that we use now.
  const href = wasOnline(location.origin) ? path : apiUrl(path);
  return (
    <a class="learn-more" href={href} target="_blank" rel="noreferrer">
      {t("help.learnMore")}
    </a>
  );
}
