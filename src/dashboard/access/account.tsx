import { useShared } from "../browser/shared.ts";
import {
  askToSignIn,
  forgetLink,
  refusedKey,
  signInRequest,
  signOut,
} from "../connection/own-key.ts";
import { useUser } from "../connection/user.ts";
import { SmallButton } from "../parts/controls.tsx";
import { lazy } from "../parts/lazy.tsx";
import { authorName } from "../texts/author-name.ts";
import { useTexts } from "../texts/locale.ts";

const SignInDialog = lazy(async () => (await import("./sign-in.tsx")).SignInDialog);

/** The button that signs in or out. */
export function Account() {
  const t = useTexts("common");
  const you = useUser()?.you;
  const isIn = you?.kind === "administrator";
  return (
    <p class="account">
      {isIn && (
        <span>
          <span class="muted">{t("signedIn")} </span>
          <b>{authorName(you.name ?? "", t)}</b>
        </span>
      )}
      <SmallButton onClick={isIn ? signOut : askToSignIn}>
        {isIn ? t("signOut") : t("signIn")}
      </SmallButton>
    </p>
  );
}

/** Lies over the page: the dialog that signs in, and the news that a key no longer counts. */
export function AccessOverlays() {
  const t = useTexts("common");
  const request = useShared(signInRequest);
  const refused = useShared(refusedKey);
  const close = () => {
    if (refused === "link") forgetLink();
    refusedKey.set(undefined);
  };
  return (
    <>
      {request !== undefined && <SignInDialog setupCode={request.setupCode} />}
      {refused !== undefined && (
        <p class="panel refused" role="alert">
          {t(`refusedKey.${refused}`)} <SmallButton onClick={close}>{t("close")}</SmallButton>
        </p>
      )}
    </>
  );
}
