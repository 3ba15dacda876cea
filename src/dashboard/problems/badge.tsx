// The badge in the navigation that counts the warnings and critical alerts. It has the colour of
// the most severe alert.

import { useLocale } from "../texts/locale.ts";
import { titleOf, useProblems } from "./reader-problems.ts";
import { isSerious } from "./room-look.ts";

export function ProblemBadge() {
  const locale = useLocale();
  const alerts = useProblems().all.filter(isSerious);
  // The list has the most severe alert first.
  const [worst] = alerts;
  if (worst === undefined) return null;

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
