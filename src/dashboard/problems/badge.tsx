import { PROBLEMS_HREF } from "../browser/route.ts";
import { Icon } from "../parts/icon.tsx";
import { useLocale } from "../texts/locale.ts";
import { titleOf, useProblems } from "./reader-problems.ts";

/** The number of problems, in the colour of the worst. It leads to the list. */
export function ProblemBadge() {
  const locale = useLocale();
  const { all } = useProblems();
  const [worst] = all;
  if (worst === undefined) return null;
  return (
    <a
      class={`problem-badge is-${worst.severity}`}
      href={PROBLEMS_HREF}
      aria-label={locale.t("problemCount", { count: all.length })}
      title={titleOf(worst, locale)}
    >
      <Icon name="problem" /> {all.length}
    </a>
  );
}
