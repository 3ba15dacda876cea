// Tells the user what a removal, a move or a replacement affects, before they confirm it. The
// "dependents" of a device, a room or a Pi are the rules and other settings that need it.

import "./dependents.css";
import type { DependentDocument } from "#office/references/schemas";
import { describeDependent } from "#office/references/shared/describe-dependent";
import { ReadFailure } from "../connection/read-status.tsx";
import { type Read, useRead } from "../connection/use-read.ts";
import { Loading } from "../parts/layout.tsx";
import { useLocale } from "../texts/locale.ts";

export type DependentsRead = Read<readonly DependentDocument[]>;

/**
 * Returns the path that previews a change to a resource, such as `/v1/rooms/lab`. Without a `plan`,
 * the change is its removal. An empty value in the plan is kept, because it clears a field.
 */
export function dependentsPath(
  resource: string,
  plan: Readonly<Record<string, string | undefined>> = {},
): string {
  const given = Object.entries(plan).flatMap(([key, value]) =>
    value === undefined ? [] : [[key === "successor" ? key : `to_${key}`, value]],
  );
  const query = String(new URLSearchParams(given));
  return query === "" ? `${resource}/dependents` : `${resource}/dependents?${query}`;
}

export function useDependents(path: string): DependentsRead {
  return useRead(path);
}

/** Whether the preview has neither arrived nor failed. Nothing should be confirmed until it has. */
export function isChecking({ data, failure }: DependentsRead): boolean {
  return data === undefined && failure === undefined;
}

/** Lists what is affected. It only says that nothing is affected once the Pi has confirmed that. */
export function Dependents({ read }: { readonly read: DependentsRead }) {
  const { t, settings } = useLocale();
  const { data: dependents = [], failure } = read;
  const isUnaffected = read.data?.length === 0 && failure === undefined;
  return (
    <div class="dependents" aria-live="polite">
      {isChecking(read) && <Loading text={t("dependents.checking")} />}
      <ReadFailure read={read} what="dependents" />
      {isUnaffected && <p class="muted">{t("dependents.none")}</p>}
      {dependents.length > 0 && (
        <>
          <b>{t("dependents.title")}</b>
          <ul>
            {dependents.map((dependent) => (
              <li key={`${dependent.type}/${dependent.id}/${dependent.effect}`}>
                {describeDependent(dependent, settings.language)}
              </li>
            ))}
          </ul>
        </>
      )}
    </div>
  );
}
