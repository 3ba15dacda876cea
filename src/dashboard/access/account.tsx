// Shows the sign-in dialog on top of any view, and a notice when a session, an API token or a share
// link wasn't accepted.

import { useShared } from "../browser/shared.ts";
import { askToSignIn, forgetCredential, refused, signInRequest } from "../connection/credential.ts";
import { hasUnsuitableLink } from "../connection/credential-checks.ts";
import { unencryptedSession } from "../connection/requests.ts";
import { SmallButton } from "../parts/controls.tsx";
import { lazy } from "../parts/lazy.tsx";
import { useTexts } from "../texts/locale.ts";
import { refusalText } from "../texts/refusal-text.ts";

const SignInDialog = lazy(async () => (await import("./sign-in.tsx")).SignInDialog);

export function AccessOverlays() {
  const request = useShared(signInRequest);
  return (
    <>
      {request !== undefined && <SignInDialog setupCode={request.setupCode} />}
      <RefusalNotice />
      <UnencryptedNotice />
    </>
  );
}

function UnencryptedNotice() {
  const t = useTexts("common");
  const failed = useShared(unencryptedSession);
  if (failed === undefined) return null;

  return (
    <p class="panel refused" role="alert">
      {refusalText(failed, t)}{" "}
      <SmallButton onClick={() => unencryptedSession.set(undefined)}>{t("close")}</SmallButton>
    </p>
  );
}

function RefusalNotice() {
  const t = useTexts("common");
  // `refused` lists the stored sessions and tokens that a Pi has rejected. A link is "unsuitable"
  // if its token has a type or role that a share link may not have.
  const [firstRefused] = useShared(refused);
  const reason = useShared(hasUnsuitableLink) ? "unsuitable" : firstRefused?.kind;
  if (reason === undefined) return null;

  const close = () => {
    if (reason === "unsuitable") hasUnsuitableLink.set(false);
    else if (firstRefused !== undefined) forgetCredential(firstRefused);
  };
  const signIn = () => {
    close();
    void askToSignIn();
  };

  return (
    <p class="panel refused" role="alert">
      {t(`refused.${reason}`)}{" "}
      {reason === "session" && <SmallButton onClick={signIn}>{t("signIn")}</SmallButton>}{" "}
      <SmallButton onClick={close}>{t("close")}</SmallButton>
    </p>
  );
}
