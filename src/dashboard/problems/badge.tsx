import { useLocale } from "../texts/locale.ts";
import { titleOf, useProblems } from "./reader-problems.ts";
import { isSerious } from "./room-look.ts";

/** The number of warnings and critical alerts, in the colour of the worst. */
export function ProblemBadge() {
  const locale = useLocale();
  const all = useProblems().all.filter(isSerious);
  const [worst] = all;
  if (worst === undefined) return null;

  return (
    <b
      class={`problem-badge is-${worst.severity}`}
      role="img"
      aria-label={locale.t("problemCount", { count: all.length })}
      title={titleOf(worst, locale)}
    >
      {all.length}
    </b>
  );
}
