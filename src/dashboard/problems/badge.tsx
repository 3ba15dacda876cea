// The badge in the navigation that appears while there is a warning or a critical alert. It counts
// everything that the Alerts page lists, and has the colour of the most severe alert.

import { useLocale } from "../texts/locale.ts";
import { titleOf, useProblems } from "./reader-problems.ts";
import { isSerious } from "./room-look.ts";

export function ProblemBadge() {
  const locale = useLocale();
  const alerts = useProblems().all;
  // The list has the most severe alert first.
  const [worst] = alerts;
  if (worst === undefined || !isSerious(worst)) return null;

  return (
    <b
      class={`problem-badge is-${worst.severity}`}
      role="img"
      aria-label={locale.t("problemCount", { count: alerts.length })}
      title={titleOf(worst, locale)}
    >
      {alerts.length}
    </b>
  );
}
