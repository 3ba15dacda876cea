// The Network page's list of reporters, which are the routers and access points that tell us which
// hosts they see. The list is collapsed unless a reporter has gone silent.

import type { ReporterDocument } from "#office/network/schemas";
import { send } from "../connection/requests.ts";
import { may, useUser } from "../connection/user.ts";
import { Form } from "../forms/forms.tsx";
import { compareNames } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

export function Reporters({ reporters }: { reporters: readonly ReporterDocument[] }) {
  const t = useTexts("network");
  const { format } = useLocale();
  const isAdministrator = may(useUser(), "administer");
  if (reporters.length === 0) return null;

  const sorted = [...reporters].sort((left, right) => compareNames(left.name, right.name));
  return (
    <details class="reporters" open={sorted.some(({ state }) => state === "silent")}>
      <summary>{t("reporters", { count: sorted.length })}</summary>
      <ul>
        {sorted.map(({ reporter, name, state, hosts, last_report }) => (
          <li key={reporter}>
            <b>{name}</b>
            <span class={state === "silent" ? "tone-warning" : undefined}>
              {t(`reporterStates.${state}`, { hosts, time: format.pastTime(last_report) })}
            </span>
            {isAdministrator && (
              <Form
                button={t("removeReporter")}
                question={t("confirmRemovingReporter", { name })}
                submit={() => send("DELETE", `/v1/reporters/${reporter}`)}
              />
            )}
          </li>
        ))}
      </ul>
    </details>
  );
}
