// Shows that a view's data is loading or couldn't be loaded, so that neither looks like an empty
// list.

import { useState } from "preact/hooks";
import type { Catalogues } from "#base/language/catalogues";
import { useShared } from "../browser/shared.ts";
import { SmallButton } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { Loading } from "../parts/layout.tsx";
import { useTexts } from "../texts/locale.ts";
import { isOfficeLost } from "./office.ts";
import { errorText } from "./requests.ts";
import type { Read } from "./use-read.ts";

interface Props {
  readonly read: Read<unknown>;
  /** Selects the sentence that says what couldn't be loaded. */
  readonly what: keyof Catalogues["common"]["loadFailures"];
}

/**
 * Shows a placeholder while a read is loading, its failure if it has one, and otherwise nothing.
 */
export function ReadStatus({ read, what }: Props) {
  if (read.data === undefined && read.failure === undefined) return <Loading />;

  return <ReadFailure read={read} what={what} />;
}

/** Shows only a failure. Use it for content that is often absent, and so needs no placeholder. */
export function ReadFailure({ read: { data, failure, reload }, what }: Props) {
  const t = useTexts("common");
  const [isBusy, setBusy] = useState(false);
  const isLost = useShared(isOfficeLost);
  const hasData = data !== undefined;
  // While no Pi responds, the top of the page already says that everything is outdated.
  if (failure === undefined || (isLost && hasData)) return null;

  const tryAgain = async () => {
    setBusy(true);
    await reload();
    setBusy(false);
  };

  return (
    <div class="control-row read-failure" role="alert">
      <Icon name="problem" />
      <span>
        <b>{t(`loadFailures.${what}`)}</b> {errorText(failure, t)} {hasData && t("mayBeOutdated")}
      </span>
      <SmallButton aria-busy={isBusy} onClick={tryAgain}>
        {t("tryAgain")}
      </SmallButton>
    </div>
  );
}
