import { useInterval } from "../browser/use-now.ts";
import { askToSignIn, retryStoredLink } from "../connection/own-key.ts";
import type { User } from "../connection/user.ts";
import { useTexts } from "../texts/locale.ts";

/** A Pi refuses links until it knows the time, and nobody reloads a wall screen. */
const RETRY_LINK_MS = 30_000;

/** Stands in for every view while the user may read nothing. */
export function ClosedOffice({ user }: { readonly user: User }) {
  const t = useTexts("common");
  useInterval(RETRY_LINK_MS, retryStoredLink);
  return (
    <div class="closed-office">
      <h1>Watercooler</h1>
      <h2>{t("closedOffice.title")}</h2>
      <p>{t("closedOffice.getLink")}</p>
      {user.you.kind === "stranger" && <p class="muted">{t("closedOffice.otherNetwork")}</p>}
      <button type="button" onClick={askToSignIn}>
        {t("closedOffice.signIn")}
      </button>
    </div>
  );
}
