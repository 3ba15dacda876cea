import { errorText, type FailedRequest } from "../connection/requests.ts";
import { refreshUser } from "../connection/user.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

/** Says why a dialog's lists could not be loaded, and offers to load them again. */
export function MissingLists({ failed }: { readonly failed: FailedRequest }) {
  const tCommon = useTexts("common");
  const t = useTexts("access");
  return (
    <p role="alert">
      {t("listsMissing")} {errorText(failed, tCommon)}{" "}
      <SmallButton onClick={refreshUser}>{t("tryAgain")}</SmallButton>
    </p>
  );
}
