// Explains why the page is at another address, after the Pi that served it has been removed.

import { askToSignIn, isSignedIn } from "../connection/credential.ts";
import { arrival } from "../connection/page-move.ts";
import { SmallButton } from "../parts/controls.tsx";
import { MANUAL_HREF } from "../parts/help-pages.ts";
import { useTexts } from "../texts/locale.ts";

const STOLEN_HREF = `${MANUAL_HREF}security.html#respond-to-a-lost-or-stolen-pi`;

export function MoveNotice({ wasSignedIn }: { readonly wasSignedIn: boolean }) {
  const t = useTexts("access");
  const tCommon = useTexts("common");
  const needsSignIn = wasSignedIn && !isSignedIn();

  return (
    <p class="panel refused" role="status">
      {t("moved.why", { address: location.host })} {needsSignIn && t("moved.signIn")}{" "}
      {wasSignedIn && (
        <a href={STOLEN_HREF} target="_blank" rel="noreferrer">
          {t("moved.ifStolen")}
        </a>
      )}{" "}
      {needsSignIn && <SmallButton onClick={askToSignIn}>{tCommon("signIn")}</SmallButton>}{" "}
      <SmallButton onClick={() => arrival.set(undefined)}>{tCommon("close")}</SmallButton>
    </p>
  );
}
