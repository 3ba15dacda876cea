import "./problems.css";
import { groupBy } from "#base/group-by";
import type { Problem } from "#base/problems/problem";
import { rulesOf } from "#base/problems/problem-types";
import { problemSentence } from "#base/problems/sentence";
import { deviceHref, networkHref, piHref, roomHref, setupHref } from "../browser/route.ts";
import { may, useUser } from "../connection/user.ts";
import { Icon } from "../parts/icon.tsx";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale, useTexts } from "../texts/locale.ts";
import { type ProblemList, titleOf, useProblems } from "./reader-problems.ts";

/** All problems of this reader, the worst first. */
export function ProblemsView() {
  const t = useTexts("common");
  const { all } = useProblems();
  const isAdministrator = may(useUser(), "administer");
  return (
    <>
      <div class="title">
        <h2>{all.length > 0 ? t("needsAttention") : t("noProblems")}</h2>
      </div>
      {all.length > 0 && <Rows problems={all} />}
      {!isAdministrator && <p class="muted">{t("choresAfterSignIn")}</p>}
    </>
  );
}

/** One row for each cause, with its effects below it. */
export function Rows({ problems }: { problems: ProblemList }) {
  const locale = useLocale();
  const ids = new Set(problems.map(({ id }) => id));
  const groups = groupBy(problems, ({ id, cause }) => (ids.has(cause) ? cause : id));
  return (
    <ul class="panel problems">
      {[...groups].map(([cause, some]) => {
        const root = some.find(({ id }) => id === cause);
        const effects = some.filter((one) => one !== root);
        return (
          <li key={cause} class={`is-${some[0]?.severity}`}>
            <Icon name="problem" />
            {root && <Entry problem={root} />}
            {effects.length > 0 && (
              <ul aria-label={locale.t("effects")}>
                {effects.map((one) => (
                  <li key={one.id}>
                    <Entry problem={one} />
                  </li>
                ))}
              </ul>
            )}
          </li>
        );
      })}
    </ul>
  );
}

function Entry({ problem }: { problem: Problem }) {
  const locale = useLocale();
  const { subject, room, reported_by: pis = [] } = problem;
  const isInRoom = room !== "" && subject.id !== room;
  return (
    <div>
      <a href={hrefOf(problem)}>{titleOf(problem, locale)}</a>{" "}
      <small class="muted">{isInRoom ? roomName(room) : pisText(pis)}</small>
      <p>{sentenceOf(problem, locale)}</p>
    </div>
  );
}

export function Sentences({ problems }: { problems: ProblemList }) {
  const locale = useLocale();
  return (
    <>
      {problems.map((one) => (
        <p key={one.id} class="problem">
          {sentenceOf(one, locale)}
        </p>
      ))}
    </>
  );
}

/** It is not changed to a capital letter: it may begin with a name. The style does that. */
export function sentenceOf(problem: Problem, { settings, format }: Locale): string {
  return problemSentence(problem, settings.language, {
    formats: format.formats,
    degrees: format.temperature,
  });
}

/** More Pis with the same problem are only counted. */
const PIS_MAX = 3;

export function pisText(names: readonly string[]): string {
  const more = names.length > PIS_MAX ? ` +${names.length - PIS_MAX}` : "";
  return names.slice(0, PIS_MAX).join(", ") + more;
}

/** The view in which somebody can repair the problem, or learn more. */
function hrefOf(problem: Problem): string {
  const { kind, id, name } = problem.subject;
  const { setupPage } = rulesOf(problem.type);
  if (setupPage !== undefined) return setupHref(setupPage);
  if (kind === "pi") return piHref(id);
  if (kind === "device") return deviceHref(id);
  if (kind === "host") return networkHref("all", name);
  return kind === "office" ? "#/pis" : roomHref(id);
}
